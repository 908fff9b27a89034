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
 * Provides unused ports for programs that need a port number before they start. A port stays free even while its
 * program is down, because it is outside the ephemeral range and is never given to another test.
 */
public final class FreePorts {
    /** The number of test JVMs that run at the same time (see pom.xml). Each JVM has its own port range. */
    private static final int FORKS = 4;

    private static final int RANGE = 4_500;
    /** First port of this process. All ranges are below flomd's default ports, which a running service may use. */
    private static final int FIRST = 10_000 + Integer.getInteger("test.fork", 0) % FORKS * RANGE;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE));

    private FreePorts() {}

    /** Returns a port that is currently free. */
    public static int one() {
        IOException last = null;
        for (int tries = 0; tries < 1000; tries++) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), RANGE);
            // Probe the port by binding without listening. A process that another thread is starting may briefly
            // inherit the socket, and a listening socket would keep the port busy.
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
