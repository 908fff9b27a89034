package io.flomd.simulation;

import io.flomd.client.failover.PlayedHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The host of a simulated Java client: its clock, and a network that can hold back, delay and lose its traffic. */
final class ClientHost implements PlayedHost {
    /** The shortest keepalive detection time that leaves clients their whole session timeout. */
    private static final long DETECTION_MICROS = 30_000_000;

    final NodeTime time;
    /** Whether no proxy is in between, so that a server takes a closed connection for the end of its process. */
    final boolean isDirect;
    /** The latest moment at which this host, its connections or any server had a fault. */
    long disturbedMicros;
    /** How much later than usual each answer arrives. */
    long answerDelayMicros;
    /** Whether a fault has occurred after which the guarantees allow a holder without a lease to lose its lock. */
    boolean mayLoseConnections;
    /** Whether a connection is reset just before an answer would arrive on it. */
    boolean losesAnswers;

    private final Scheduler scheduler;
    private final Random random;
    private final ClientSimulation world;
    private final List<Wire> wires = new ArrayList<>();
    private boolean isCutOff;
    private int connections;

    ClientHost(Scheduler scheduler, Random random, ClientSimulation world, boolean isDirect) {
        this.isDirect = isDirect;
        this.scheduler = scheduler;
        this.random = random;
        this.world = world;
        this.time = new NodeTime(scheduler, random);
    }

    @Override
    public long nanos() {
        return time.monotonicNanos();
    }

    @Override
    public void after(long nanos, Runnable action) {
        time.after(nanos / 1_000 + 1, action);
    }

    @Override
    public List<String> addresses() {
        return world.addresses();
    }

    @Override
    public void connect(String address, long timeoutNanos, Socket peer, Consumer<@Nullable Socket> done) {
        ClusterNode node = world.nodeAt(address, connections++);
        if (isCutOff || node.time.isFrozen()) {
            after(timeoutNanos, () -> done.accept(null));
        } else {
            time.arrive(random.nextInt(2_000), () -> done.accept(node.isRunning() ? new Wire(node, peer) : null));
        }
    }

    boolean isHealthy() {
        return !isCutOff && !losesAnswers && !time.isFrozen();
    }

    /** Allows no new connections, and holds back the traffic of the open ones. */
    void cutOff() {
        isCutOff = true;
        strand();
    }

    /** Holds back the answers for this long. When they arrive, no request gets out any more. */
    void cutOffAfterLateAnswers(long micros) {
        isCutOff = true;
        wires.forEach(wire -> wire.in.isShut = true);
        scheduler.after(
                micros,
                () -> wires.forEach(wire -> {
                    wire.out.isShut |= isCutOff;
                    wire.in.open();
                }));
    }

    /** Holds back one or both directions of each open connection, as a firewall that has forgotten it does. */
    void strand() {
        for (Wire wire : wires) {
            int directions = random.nextInt(3);
            wire.out.isShut |= directions != 0;
            wire.in.isShut |= directions != 1;
        }
    }

    /** Ends the fault. What was held back arrives late, even from a connection that the client has closed, or never. */
    void heal() {
        isCutOff = false;
        for (Wire wire : List.copyOf(wires)) {
            if ((wire.out.isShut || wire.in.isShut) && random.nextInt(4) == 0) {
                wire.reset();
            }
            wire.out.open();
            wire.in.open();
        }
        wires.removeIf(wire -> wire.isClosed);
    }

    boolean isStranded() {
        return wires.stream().anyMatch(Wire::isStranded);
    }

    /** Holds all traffic back, and loses none of it. */
    void pause(long micros) {
        for (Wire wire : wires) {
            if (!wire.isStranded()) {
                wire.out.isShut = true;
                wire.in.isShut = true;
                scheduler.after(micros, () -> {
                    if (!isCutOff) {
                        wire.out.open();
                        wire.in.open();
                    }
                });
            }
        }
    }

    /** Resets one connection at both ends. */
    void resetOne() {
        List<Wire> open = wires.stream().filter(wire -> !wire.isClosed).toList();
        if (!open.isEmpty()) {
            open.get(random.nextInt(open.size())).reset();
        }
    }

    /** Closes all connections at both ends in an orderly way, as the kernel of a proxy that dies does. */
    void killProxy() {
        for (Wire wire : wires) {
            world.onClosed(wire, 0);
            wire.isCut = true;
            wire.link.toServer().finish();
            wire.onFinished();
        }
        disturbedMicros = scheduler.nowMicros();
    }

    /** Lets the servers drop the connections on which their keepalive probes have got no answer. */
    void checkKeepalive() {
        for (Wire wire : wires) {
            if ((wire.isStranded() || time.isAsleep())
                    && mayLoseConnections
                    && scheduler.nowMicros() - wire.heardMicros > DETECTION_MICROS) {
                wire.link.timeOut();
            }
        }
    }

    private static final class Gate {
        private final Queue<Runnable> held = new ArrayDeque<>();
        boolean isShut;

        void pass(Runnable traffic) {
            held.add(traffic);
            if (!isShut) {
                open();
            }
        }

        void open() {
            isShut = false;
            while (!held.isEmpty()) {
                held.remove().run();
            }
        }
    }

    private final class Wire implements Socket, SimulatedLink.End {
        final Gate out = new Gate();
        final Gate in = new Gate();
        final SimulatedLink link;
        private final Socket client;
        boolean isClosed;
        boolean isCut;
        long heardMicros = scheduler.nowMicros();

        Wire(ClusterNode node, Socket client) {
            this.client = client;
            this.link = new SimulatedLink(scheduler, random, this, opened -> {
                SimulatedLink.End server = node.accept("client " + random.nextLong(), opened);
                if (server == null) {
                    opened.toClient().finish();
                }
                return server == null ? SimulatedLink.NOBODY : server;
            });
            link.isDirect = isDirect;
            wires.add(this);
        }

        boolean isStranded() {
            return out.isShut || in.isShut;
        }

        void reset() {
            mayLoseConnections = true;
            world.onClosed(this, SimulatedLink.NOTICE_OF_CUT_MICROS);
            disturbedMicros = scheduler.nowMicros();
            link.cut();
        }

        @Override
        public void write(byte[] bytes) {
            if (isClosed) {
                return;
            }
            out.pass(() -> {
                heardMicros = scheduler.nowMicros();
                if (!isCut) {
                    link.toServer().send(bytes);
                }
            });
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                out.pass(link.toServer()::finish);
            }
        }

        @Override
        public void onBytes(byte[] bytes) {
            if (losesAnswers) {
                reset();
            } else if (!isCut) {
                in.pass(() -> time.arrive(answerDelayMicros, () -> client.write(bytes)));
            }
        }

        @Override
        public void onFinished() {
            in.pass(() -> time.arrive(answerDelayMicros, client::close));
        }

        @Override
        public void onCut() {
            onFinished();
        }
    }
}
