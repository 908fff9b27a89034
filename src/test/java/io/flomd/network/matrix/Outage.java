package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.network.ClusterNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The time in which the only server cannot serve. Nobody but its service manager helps it to come back. */
final class Outage {
    static final Duration DISK_PAUSE = Duration.ofSeconds(10);
    private static final Duration REBOOT = Duration.ofMinutes(3);

    /** The package manager unpacks all packages of an upgrade before it starts their services again. */
    private static final Duration UNPACKING = Duration.ofSeconds(30);

    private static final Duration FULL_DISK = Duration.ofSeconds(30);
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    /** Far more locks than fit into the space that the log has reserved. */
    private static final int MAX_LOCKS = 50_000;

    private final Deployment site;
    private final ClusterNodes nodes;
    private final String server;

    Outage(Deployment site) {
        this.site = site;
        nodes = site.nodes;
        server = site.holderNode;
    }

    /** Fills the disk, and takes locks until the server needs more space. */
    void fillDisk() throws IOException {
        site.disk().fill();
        try (FlomClient client = new FlomClient(ClientSettings.builder(new ServerAddress.Unix(nodes.socket(server)))
                .reconnectTimeout(Duration.ZERO)
                .build())) {
            LockRequest request = LockRequest.of("r".repeat(1_000));
            client.tryAcquireUninterruptibly(request).orElseThrow().release();
            assertThatThrownBy(() -> {
                        for (int lock = 0; lock < MAX_LOCKS; lock++) {
                            client.tryAcquireUninterruptibly(request).ifPresent(held -> held.release());
                        }
                    })
                    .isInstanceOf(FlomException.class);
        }
    }

    /** Returns for how many milliseconds the servers must stay stopped before {@link #end} is called. */
    static long downtime(Fault fault) {
        return switch (fault) {
            case NODES_STOPPED_IN_TURN, NODES_STOPPED_TOGETHER -> 2 * Timers.SESSION;
            case UPGRADE -> UNPACKING.toMillis();
            case REBOOT -> REBOOT.toMillis();
            default -> 0;
        };
    }

    /**
     * Removes the cause of the outage, after a disk fault has lasted for its time. Returns whether the server then
     * serves again.
     *
     * @param began when the fault struck, in epoch milliseconds
     */
    boolean end(Fault fault, long began) throws IOException {
        switch (fault) {
            case SERVER_CRASHES, RESTART -> {}
            case NODES_STOPPED_IN_TURN, NODES_STOPPED_TOGETHER -> nodes.names().forEach(nodes::start);
            case PATCH_DAY_JOBS_FIRST, PATCH_DAY_SERVER_FIRST, PATCH_DAY_TOGETHER -> site.rebootHolderNode();
            case UPGRADE -> site.removeClassArchive();
            case REBOOT -> nodes.reconnect(nodes.host(server));
            case DISK_PAUSES -> {
                Pause.until(began + DISK_PAUSE.toMillis());
                site.resume();
            }
            case DISK_FILLS -> {
                Pause.until(began + FULL_DISK.toMillis(), () -> !nodes.isRunning(server));
                site.disk().fill();
                startIfDown(() -> nodes.log(server).contains(" is up after "));
                Pause.until(began + FULL_DISK.toMillis());
                site.disk().free();
            }
            default -> throw new IllegalArgumentException(fault + " is not an outage of the only server");
        }
        startIfDown(() -> site.isReady(server));
        return site.isReady(server);
    }

    /** Starts the server unless it is running, and waits until it has started or has exited. */
    private void startIfDown(BooleanSupplier hasStarted) {
        if (!nodes.isRunning(server)) {
            nodes.start(server);
        }
        Pause.until(
                System.currentTimeMillis() + START_LIMIT.toMillis(),
                () -> !nodes.isRunning(server) || hasStarted.getAsBoolean());
    }
}
