package io.flomd.embedded;

import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.DeadlockDetector;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.ZoneTables;
import io.flomd.server.BlockingSocketServer;
import io.flomd.table.LockTable;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock server that runs in the JVM of a test, on a free loopback port. It has the same lock table and deadlock
 * detection as a standalone server, and serves them through a {@link BlockingSocketServer}.
 *
 * <p>Internal: public for technical reasons only. It may change in any release.
 */
public final class EmbeddedServer implements AutoCloseable {
    public static final Duration DEFAULT_MIN_TTL = Duration.ofSeconds(1);
    public static final Duration DEFAULT_MAX_TTL = Duration.ofDays(1);
    public static final Duration DEFAULT_MAX_HOLD = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);
    private static final int MAX_LEASES = 1_000;

    private final DeadlockDetector deadlocks = new DeadlockDetector(DeadlockDetector.Action.END);
    private final LockEngine engine;
    private final BlockingSocketServer server;

    /** Creates a service with the default limits for leases. */
    public EmbeddedServer() {
        this(DEFAULT_MIN_TTL, DEFAULT_MAX_TTL, DEFAULT_MAX_HOLD);
    }

    /** Creates a service with these limits, which mean the same as the settings below {@code flom.lease}. */
    public EmbeddedServer(Duration minTtl, Duration maxTtl, Duration maxHold) {
        EngineClock clock = EngineClock.WALL;
        LockTable table = new LockTable(
                LockLimits.INITIAL.with(TableLimit.LEASES, MAX_LEASES),
                ZoneTables.of(ZoneId.systemDefault()),
                StandaloneEngine.firstToken(clock));
        engine = new StandaloneEngine(
                table,
                clock,
                new DeadlineTimer(clock),
                0,
                deadlocks,
                (where, cause) -> LOG.error("The embedded lock server failed: {}", where, cause));
        server = new BlockingSocketServer(engine, clock, new LeaseBounds(minTtl, maxTtl, maxHold));
        deadlocks.start(engine, new DeadlockLog());
    }

    public int port() {
        return server.port();
    }

    List<JobHistory> jobs() {
        return engine.query(table -> table.jobs().list(EngineClock.WALL.wallMillis()));
    }

    void forget(List<JobHistory> jobs) {
        jobs.forEach(job -> engine.submit(now -> new LockCommand.ForgetJob(job.name(), now)));
    }

    @Override
    public void close() {
        server.close();
        deadlocks.close();
        engine.close();
    }

    private static final class DeadlockLog implements DeadlockDetector.Listener {
        @Override
        public void onEnded(Deadlock deadlock) {
            LOG.debug("The embedded lock server resolved a deadlock: {}", deadlock);
        }

        @Override
        public void onReported(Deadlock deadlock) {
            LOG.warn("The embedded lock server detected a deadlock: {}", deadlock);
        }

        @Override
        public void onTooManySteps() {
            LOG.warn("The embedded lock server has too many waiters to detect all deadlocks");
        }
    }
}
