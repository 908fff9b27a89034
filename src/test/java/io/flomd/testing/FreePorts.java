package io.flomd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Unused ports of this host, for programs that need a port number before they start. They stay free while such a
 * program is down: unlike the ports that a system chooses for a listener, neither outgoing connections nor the servers
 * of other tests get them.
 */
public final class FreePorts {
    /** Number of processes that run tests at the same time, each with a range of its own; see pom.xml. */
    private static final int FORKS = 4;

    private static final int RANGE = 4_500;
    /** First port of this process. All ranges are below flomd's default ports, which a running service may use. */
    private static final int FIRST = 10_000 + Integer.getInteger("test.fork", 0) % FORKS * RANGE;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE));

    private FreePorts() {}

    /** One that is free now. */
    public static int one() {
        IOException last = null;
        for (int tries = 0; tries < 1000; tries++) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), RANGE);
            // Does not listen, because a process that another thread is starting keeps the socket for a moment.
            try (Socket free = new Socket()) {
                free.setReuseAddress(true);
                free.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                return port;
            } catch (IOException e) {
                last = e;
            }
        }
        throw new UncheckedIOException("no port is free", last);
    }

    /** Returns this many different ports. */
    public static List<Integer> some(int count) {
        return Stream.generate(FreePorts::one).limit(count).toList();
    }
}
