package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import io.flomd.testing.TestsAgain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the recorded conversations and the socket tests again with io_uring instead of epoll. The protocol tests do not
 * depend on the transport, but {@code -Dio_uring=true} runs any test with io_uring.
 */
@Tag("slow")
class IoUringTest {
    /**
     * The minimum number of tests that must run. If fewer run, the pattern that selects the test classes probably
     * misses one of them.
     */
    private static final int MIN_TESTS = 150;

    @Test
    void socketTestsAlsoPassWithIoUring() {
        SystemRequirements.requireIoUring();
        TestsAgain again = new TestsAgain(
                "io_uring",
                "TranscriptReplayTest|FlomServerTest|TlsServerTest|ServerAccessTest|DrainTest"
                        + "|ShutdownOnlyConnectionTest|AcceptFailuresTest|ServerWithFaultyEngineTest|SocketFileTest");
        again.run("true");
        assertThat(again.failures()).isEmpty();
        assertThat(again.tests()).isGreaterThanOrEqualTo(MIN_TESTS);
    }
}
