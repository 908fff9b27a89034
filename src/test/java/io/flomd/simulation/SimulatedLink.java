package io.flomd.simulation;

import java.util.Arrays;
import java.util.Random;
import java.util.function.Function;

/**
 * A simulated TCP connection. Each direction preserves the order of its bytes, but delays them and splits them at
 * random. When the connection is cut, data in transit is lost, and each side notices after its own random delay.
 */
final class SimulatedLink {
    private static final int USUAL_DELAY_MICROS = 2_000;
    private static final int RARE_DELAY_MICROS = 300_000;
    static final int NOTICE_OF_CUT_MICROS = 2_000_000;

    /** The server's end of a rejected connection, which ignores everything. */
    static final End NOBODY = new End() {
        @Override
        public void onBytes(byte[] bytes) {}

        @Override
        public void onFinished() {}

        @Override
        public void onCut() {}
    };

    private final Scheduler scheduler;
    private final Random random;
    private final Direction toServer;
    private final Direction toClient;
    private boolean cut;

    /** Whether the server knows that no proxy is in between. */
    boolean isDirect;

    /** One side of a connection. */
    interface End {
        void onBytes(byte[] bytes);

        /** Called when the other side has closed its output. */
        void onFinished();

        void onCut();

        /** Called on the server's side when its keepalive probes have got no answer. */
        default void onVanished() {
            onCut();
        }
    }

    final class Direction {
        private final End receiver;
        private long lastArrivalMicros;

        private Direction(End receiver) {
            this.receiver = receiver;
        }

        void send(byte[] bytes) {
            int from = 0;
            while (from < bytes.length) {
                int to = random.nextInt(3) == 0 ? from + 1 + random.nextInt(bytes.length - from) : bytes.length;
                byte[] piece = Arrays.copyOfRange(bytes, from, to);
                deliver(() -> receiver.onBytes(piece));
                from = to;
            }
        }

        void finish() {
            deliver(receiver::onFinished);
        }

        private void deliver(Runnable arrival) {
            long earliest = Math.max(lastArrivalMicros, scheduler.nowMicros());
            int delay = random.nextInt(random.nextInt(20) == 0 ? RARE_DELAY_MICROS : USUAL_DELAY_MICROS);
            lastArrivalMicros = earliest + delay;
            scheduler.after(lastArrivalMicros - scheduler.nowMicros(), () -> {
                if (!cut) {
                    arrival.run();
                }
            });
        }
    }

    /** @param accept returns the server's end of this connection */
    SimulatedLink(Scheduler scheduler, Random random, End client, Function<SimulatedLink, End> accept) {
        this.scheduler = scheduler;
        this.random = random;
        this.toClient = new Direction(client);
        this.toServer = new Direction(accept.apply(this));
    }

    Direction toServer() {
        return toServer;
    }

    Direction toClient() {
        return toClient;
    }

    boolean isCut() {
        return cut;
    }

    void cut() {
        cut(toServer.receiver::onCut);
    }

    /** Cuts the connection of a client that has been silent for too long. */
    void timeOut() {
        cut(toServer.receiver::onVanished);
    }

    private void cut(Runnable atServer) {
        if (!cut) {
            cut = true;
            scheduler.after(random.nextInt(NOTICE_OF_CUT_MICROS), atServer);
            scheduler.after(random.nextInt(NOTICE_OF_CUT_MICROS), toClient.receiver::onCut);
        }
    }
}
