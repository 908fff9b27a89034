package io.flomd.conformance;

import io.flomd.engine.EngineClock;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.TestLimits;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/**
 * A base class that runs one server for all tests of a class. The server's clock advances only when a test advances it.
 * Each test must use its own resource names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ServerUnderTest {
    static final long SECOND = 1_000_000;
    /**
     * The initial time of the server's clock, 2026-01-05 02:52:00 UTC. It precedes every time that a test sets, because
     * a server's time never moves backwards.
     */
    static final long START_MICROS = 1_767_581_520_000_000L;

    final AtomicLong nowMicros = new AtomicLong(START_MICROS);
    private final List<AutoCloseable> open = new ArrayList<>();
    private TestServer server;

    @BeforeAll
    void startServer() {
        server = server(limits(), "UTC");
    }

    @AfterAll
    void stopServer() {
        server.close();
    }

    @AfterEach
    void closeWhatTheTestOpened() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        open.clear();
        server.seen.clear();
    }

    /** Returns the limits of the shared server. */
    LockLimits limits() {
        return LockLimits.INITIAL;
    }

    /** Returns the clock of all servers. */
    EngineClock clock() {
        return nowMicros::get;
    }

    /** Returns the server that tests use unless they start their own. */
    TestServer server() {
        return server;
    }

    /** Connects a client to the shared server. */
    Peer peer() {
        return peer(server());
    }

    /** Connects a client to the given server. The client is closed after the test. */
    Peer peer(TestServer of) {
        return closeAfterTest(new Peer(of.address()));
    }

    /** Starts a separate server with these limits for the current test. */
    TestServer ownServer(LockLimits limits) {
        return closeAfterTest(server(limits, "UTC"));
    }

    /** Starts a separate server in this time zone for the current test. */
    TestServer ownServer(String zone) {
        return closeAfterTest(server(LockLimits.INITIAL, zone));
    }

    <T extends AutoCloseable> T closeAfterTest(T resource) {
        open.add(resource);
        return resource;
    }

    /** Advances the clock, and makes the server process the deadlines that have become due. */
    void pass(TestServer of, long micros) {
        nowMicros.addAndGet(micros);
        of.letTimePass();
    }

    void pass(long micros) {
        pass(server(), micros);
    }

    /** Returns the default limits with these four replaced. */
    static LockLimits limits(int maxResources, int maxWaiters, int maxLocks, int maxOvertakes) {
        return TestLimits.of(
                maxResources,
                maxWaiters,
                maxLocks,
                maxOvertakes,
                LockLimits.INITIAL.get(TableLimit.TIMESTAMP_ELEMENTS));
    }

    private TestServer server(LockLimits limits, String zone) {
        return new TestServer(
                TestServer.settings("127.0.0.1"),
                clock(),
                limits,
                zone.equals("UTC") ? ZoneOffset.UTC : ZoneId.of(zone),
                (command, effects) -> {});
    }
}
