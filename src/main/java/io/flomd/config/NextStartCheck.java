package io.flomd.config;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports files that would prevent the next start, while whoever changed them still remembers. The health status stays
 * UP, because a restart is the worst reaction. Thread-safe.
 */
final class NextStartCheck implements HealthIndicator, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NextStartCheck.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** A rehearsal without a known change finds new files. It is rare, because an idle server should stay idle. */
    private static final long ROUNDS_WHILE_VALID = Duration.ofHours(1).dividedBy(INTERVAL);

    private static final long ROUNDS_WHILE_BLOCKED = Duration.ofMinutes(1).dividedBy(INTERVAL);

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-next-start", true));
    private final StartRehearsal rehearsal;
    private Map<Path, Map<String, Object>> lastSeen;
    private Map<Path, Map<String, Object>> lastValid;
    private long rounds;
    private volatile @Nullable Problem problem;

    /** @param changedFiles the files that have changed since they were all valid */
    private record Problem(String cause, List<String> changedFiles) {}

    /** Whether the files are checked. A pipe can be read only once, and a temporary server never starts again. */
    private final boolean isActive;

    @SuppressWarnings("FutureReturnValueIgnored") // the check reports its failures itself
    NextStartCheck(StartRehearsal rehearsal) {
        this.rehearsal = rehearsal;
        lastSeen = stamps();
        lastValid = lastSeen;
        isActive = !ProcessSettings.isStartedByFlom()
                && rehearsal.files().stream().allMatch(file -> Files.isRegularFile(file) || Files.isDirectory(file));
        if (isActive) {
            timer.scheduleWithFixedDelay(this::check, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
        }
    }

    synchronized void check() {
        Problem before = problem;
        Map<Path, Map<String, Object>> now = stamps();
        rounds++;
        if (now.equals(lastSeen) && rounds < (before == null ? ROUNDS_WHILE_VALID : ROUNDS_WHILE_BLOCKED)) {
            return;
        }
        rounds = 0;
        lastSeen = now;
        String cause = rehearsal.problem();
        if (cause == null) {
            lastValid = now;
            problem = null;
            if (before != null) {
                LOG.info("the files for the next start are valid again");
            }
        } else {
            if (before == null || !before.cause.equals(cause)) {
                LOG.warn("the next start would fail: {}", cause);
            }
            problem = new Problem(cause, changedFiles());
        }
    }

    private List<String> changedFiles() {
        return lastSeen.keySet().stream()
                .filter(file -> !Objects.equals(lastSeen.get(file), lastValid.get(file)))
                .map(Path::toString)
                .sorted()
                .toList();
    }

    private Map<Path, Map<String, Object>> stamps() {
        Map<Path, Map<String, Object>> stamps = new HashMap<>();
        rehearsal.files().forEach(file -> stamps.put(file, stamp(file)));
        return stamps;
    }

    /** Uses the change time where it exists, because it also reveals a new owner or new permissions. */
    private static Map<String, Object> stamp(Path file) {
        boolean isUnix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        try {
            return Files.readAttributes(file, isUnix ? "unix:ctime,size,ino" : "lastModifiedTime,size");
        } catch (IOException missing) {
            return Map.of();
        }
    }

    boolean isBlocked() {
        return problem != null;
    }

    /** Omits the cause, because it quotes settings and the health details need no token. */
    @Override
    public Health health() {
        Problem now = problem;
        return now == null
                ? Health.up()
                        .withDetail("files", isActive ? "valid" : "not checked")
                        .build()
                : Health.up()
                        .withDetail("files", "the next start would fail; the log has the cause")
                        .withDetail("changedFiles", now.changedFiles)
                        .build();
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
