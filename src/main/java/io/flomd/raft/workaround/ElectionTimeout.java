package io.flomd.raft.workaround;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/**
 * Gives each election more time than the last one until a node leads. A vote counts only when it is on disk, and Ratis
 * 3.3.0 repeats an election after a fixed time. With slower disks, no node would ever lead. Not thread-safe.
 */
public final class ElectionTimeout {
    /** Longest election, and longest time for a vote. */
    public static final long MAX_MILLIS = 10_000;
    /** Whether Ratis uses the timeouts of the first election, which can change. */
    private static final Field IS_FIRST = isFirst();

    private final long usualMillis;
    /** Term of the last leader, or of the start. */
    private long lastTerm = -1;

    /** @param usual longest time of the first election after a leader is lost */
    public ElectionTimeout(Duration usual) {
        usualMillis = usual.toMillis();
    }

    private static Field isFirst() {
        try {
            Field field = Class.forName("org.apache.ratis.server.impl.RaftServerImpl")
                    .getDeclaredField("firstElectionSinceStartup");
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this release of Ratis has other timeouts", e);
        }
    }

    /** Called at intervals. */
    public void update(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        if (lastTerm < 0 || info.getLeaderId() != null) {
            lastTerm = info.getCurrentTerm();
        }
        // Elections without a majority do not begin a term.
        long elections = 1 + info.getCurrentTerm() - lastTerm;
        long millis = Math.min(MAX_MILLIS, elections * usualMillis);
        boolean isLonger = millis > usualMillis;
        if (isLonger) {
            RaftProperties settings = division.getRaftServer().getProperties();
            // In this order, because Ratis may read the two in between.
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, time(millis));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, time(millis / 2));
        }
        try {
            ((AtomicBoolean) IS_FIRST.get(division)).set(isLonger);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TimeDuration time(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
