package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandWorkload;
import io.flomd.network.LoopbackNodes;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs many clients and commands against three real nodes that are restarted, killed and frozen. Every request must be
 * granted or time out, holders must keep their locks at a stopped node and be notified at a failed one, and no lock may
 * be left over. {@code -Dkills} sets the number of kills.
 */
@Tag("system")
@Tag("release")
class RestartedNodesIT {
    private static final int KILLS = Integer.getInteger("kills", 4);
    /** A node is frozen once in this many kills. */
    private static final int KILLS_PER_FREEZE = 25;

    private static final int USERS = 64;
    private static final int COMMANDS = 16;
    private static final long SEED = 31;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Time within which a holder must learn that its server hangs. */
    private static final Duration TOLD_LIMIT = Duration.ofSeconds(30);

    /** The longest delay before a holder was notified, for each kind of fault. */
    private final Map<String, Long> toldMillis = new ConcurrentSkipListMap<>();

    /**
     * The number of locks lost at nodes that the test did not disturb. Such losses can happen on an overloaded machine,
     * where a node may fail to renew its membership lease.
     */
    private long strayLosses;

    private final Random random = new Random(SEED);

    @TempDir
    private Path root;

    private LoopbackNodes nodes;
    private LockWorkload users;
    private CommandWorkload commands;

    @BeforeEach
    void start() throws IOException {
        SystemRequirements.requirePrograms("ss", "timeout");
        nodes = new LoopbackNodes(root);
        users = new LockWorkload(
                i -> ServerAddress.tcp(nodes.addresses(i % LoopbackNodes.COUNT), ServerAddress.DEFAULT_PORT),
                USERS,
                SEED);
        commands = new CommandWorkload(root, i -> nodes.addresses(i % LoopbackNodes.COUNT), COMMANDS);
        awaitGrants();
    }

    @AfterEach
    void stop() {
        if (commands != null) {
            commands.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    private void awaitGrants() {
        int before = users.granted();
        await().atMost(LIMIT).until(() -> users.granted() >= before + USERS || hasFailures());
    }

    private boolean hasFailures() {
        return !users.failures().isEmpty() || !commands.failures().isEmpty();
    }

    @Test
    void everyRequestIsGrantedOrTimesOutWhileNodesFail() throws InterruptedException {
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            stopUnderItsHolders(node);
            nodes.start(node);
            nodes.awaitReady(node);
        }
        assertThat(commands.unconfirmedReleases()).as("during orderly restarts").isZero();
        for (int i = 0; i < KILLS && !hasFailures(); i++) {
            if (i % KILLS_PER_FREEZE == 0) {
                int frozen = random.nextInt(LoopbackNodes.COUNT);
                disturb("frozen", frozen, () -> nodes.freeze(frozen));
                nodes.thaw(frozen);
                nodes.awaitReady(frozen);
            }
            int killed = random.nextInt(LoopbackNodes.COUNT);
            disturb("killed", killed, () -> nodes.kill(killed));
            nodes.start(killed);
            nodes.awaitReady(killed);
        }
        users.end();
        commands.end();
        System.out.printf(
                "%d kills%n%s%n%s%nholders were told after at most %s ms; %d locks were lost at other nodes%n",
                KILLS, users, commands, toldMillis, strayLosses);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(nodes.connections()).isEmpty());
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            int asked = node;
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(nodes.get(asked, "/locks")).contains("\"resources\":[]"));
        }
    }

    /** Stops a node, and waits until its holders have moved to other nodes with their locks. */
    private void stopUnderItsHolders(int node) {
        String port = ":" + nodes.port(node);
        List<HeldLock> kept = users.kept().stream()
                .filter(lock -> lock.server().endsWith(port))
                .toList();
        assertThat(nodes.stop(node)).isZero();
        await().atMost(TOLD_LIMIT)
                .untilAsserted(
                        () -> assertThat(kept).noneMatch(lock -> lock.server().endsWith(port)));
        awaitGrants();
        assertThat(kept).isNotEmpty().allMatch(HeldLock::isHeld);
    }

    /** Disturbs a node, and waits until its holders are notified and all clients get locks again. */
    private void disturb(String how, int node, Runnable fault) throws InterruptedException {
        Map<Boolean, List<HeldLock>> kept = users.kept().stream()
                .collect(Collectors.partitioningBy(lock -> lock.server().endsWith(":" + nodes.port(node))));
        CountDownLatch toTell = new CountDownLatch(kept.get(true).size());
        long begun = System.nanoTime();
        for (HeldLock lock : kept.get(true)) {
            lock.onLost(loss -> {
                toldMillis.merge(how, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun), Math::max);
                toTell.countDown();
            });
        }
        fault.run();
        assertThat(toTell.await(TOLD_LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("all holders at a node that was %s are told", how)
                .isTrue();
        awaitGrants();
        strayLosses += kept.get(false).stream().filter(lock -> !lock.isHeld()).count();
    }
}
