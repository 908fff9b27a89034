package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.flomd.client.connection.Connection;
import io.flomd.client.connection.ConnectionPool;
import io.flomd.client.connection.Heartbeat;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.SleepDetector;
import io.flomd.client.transport.TcpTransport;
import io.flomd.testing.MostlyWaits;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client's background threads, including its recovery after a thread could not be created. */
@MostlyWaits
class ClientThreadsTest extends ClientFixture {
    /**
     * A thread in which every attempt to create another thread fails, as if the operating system's thread limit had
     * been reached.
     */
    private static final class LimitedThread extends Thread {
        LimitedThread(ThreadGroup group, Runnable work) {
            super(group, work);
        }

        /**
         * Throws the error that {@link Thread#start} throws at the thread limit. This works because the client calls
         * this method whenever it creates a thread.
         */
        @Override
        public ClassLoader getContextClassLoader() {
            throw new OutOfMemoryError("unable to create native thread");
        }
    }

    private static <T> T atLimit(String group, Callable<T> work) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        new LimitedThread(new ThreadGroup(group), () -> {
                    try {
                        result.complete(work.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        return result.get(60, TimeUnit.SECONDS);
    }

    private static void assertFailsAtLimit(Callable<?> work) throws Exception {
        assertThat(atLimit("", () -> catchThrowable(work::call))).isInstanceOf(OutOfMemoryError.class);
    }

    @Test
    void recoversAfterThreadCreationFails() throws Exception {
        FlomClient client = client(true);
        assertFailsAtLimit(() -> client.acquire(LockRequest.of("r")));
        client.acquire(LockRequest.of("r").waitingAtMost(Duration.ofSeconds(30)))
                .release();
    }

    @Test
    void heartbeatStaysStoppedWhenThreadCreationFails() throws Exception {
        ClientSettings settings =
                ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1)).build();
        ConnectionPool pool = new ConnectionPool(1, 1, new Failover(settings));
        Heartbeat heartbeat = new Heartbeat(pool, settings, new SleepDetector(System::currentTimeMillis));
        assertFailsAtLimit(() -> {
            heartbeat.watch();
            return null;
        });
        assertThat(heartbeat.isRunning()).isFalse();
        heartbeat.close();
    }

    @Test
    void runsLockLossListenersOnCallingThreadWhenNoThreadCanBeStarted() throws Exception {
        List<String> calls = new ArrayList<>();
        Runnable failing = () -> {
            throw new IllegalStateException("a listener that fails");
        };
        atLimit("", () -> {
            new ListenerCalls().run(List.of(() -> calls.add("first"), failing, () -> calls.add("last")));
            return null;
        });
        assertThat(calls).containsExactly("first", "last");
    }

    @Test
    void closesSocketWhenReaderThreadCannotBeCreated() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", server.address().getPort())) {
            TcpTransport transport = new TcpTransport(socket, socket, "server", null);
            assertFailsAtLimit(() -> Connection.start(transport, 1, ClientObserver.NONE));
            assertThat(socket.isClosed()).isTrue();
        }
    }

    /**
     * The client recognizes a virtual thread by the name of its thread group. Such a thread's writes are delegated to a
     * platform thread.
     */
    @Test
    void propagatesWriteFailureToVirtualThread() throws Exception {
        try (Socket socket = new Socket() {
            @Override
            public OutputStream getOutputStream() {
                return new OutputStream() {
                    @Override
                    public void write(int next) {
                        throw new IllegalStateException("a stream that fails");
                    }
                };
            }
        }) {
            TcpTransport transport = new TcpTransport(socket, socket, "server", null);
            Throwable failure = atLimit("VirtualThreads", () -> catchThrowable(() -> transport.write(new byte[1])));
            assertThat(failure).hasMessage("a stream that fails");
        }
    }

    /**
     * If the client's threads inherited thread-local values, the first caller's user or trace context would stay in
     * memory until the client is closed.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientThreadsDoNotInheritThreadLocals(boolean hasLease) throws Exception {
        AtomicInteger heirs = new AtomicInteger();
        InheritableThreadLocal<String> user = new InheritableThreadLocal<>() {
            @Override
            protected String childValue(String name) {
                heirs.incrementAndGet();
                return name;
            }
        };
        FlomClient client = client(hasLease);
        // Use a plain thread. A pool might create a replacement thread, which would inherit the value.
        Thread caller = new Thread(() -> {
            user.set("anna");
            client.acquireUninterruptibly(LockRequest.of("r")).release();
        });
        caller.start();
        caller.join();
        assertThat(heirs).hasValue(0);
    }
}
