package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import io.flomd.testing.TestsAgain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs recorded conversations and the tests of sockets again, with io_uring instead of epoll. The rules of the protocol
 * do not depend on it; {@code -Dio_uring=true} tries any test with it.
 */
@Tag("slow")
class IoUringTest {
    /** Fewer would mean that a class is no longer found. */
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
