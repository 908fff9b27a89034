package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseNews;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.LeaseWords;
import io.flomd.wire.MessageWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The deprecated constructors and accessors of wire messages behave as they did in earlier releases. */
@SuppressWarnings("deprecation")
class DeprecatedApiTest {
    private static final byte[] BYTES = {'/', (byte) 0xc3, (byte) 0xa9};
    private static final String NAME = new String(BYTES, StandardCharsets.ISO_8859_1);

    @Test
    void deprecatedAndCurrentConstructorsCreateEqualMessages() {
        assertThat(new FlomMessage.Unlock(BYTES, true)).isEqualTo(new FlomMessage.Unlock(NAME, true));
        assertThat(new FlomMessage.LockRequest("p", BYTES, 5, true, 2, false, 9, true))
                .isEqualTo(new FlomMessage.LockRequest("p", NAME, 5, true, 2, false, 9, true));
        LeaseWords words = new LeaseWords("s", 1L, 2, 3, 4, 5);
        assertThat(new FlomMessage.LockRequest("p", BYTES, 5, true, 1, true, 0, true, null, null, words, null).lease())
                .isEqualTo(new LeaseRequestAttributes("s", 1L, 2, 3, 4, 5));
        assertThat(new FlomMessage.LockAnswer(16, null, 0, null, null, null, new LeaseNews("held", 1, 2, "r")).lease())
                .isEqualTo(new LeaseReplyAttributes("held", 1, 2, "r"));
    }

    @Test
    void deprecatedVerbAndStepGettersReturnValuesSentOnTheWire() {
        assertThat(List.of(
                        new FlomMessage.LockRequest("p", "a", 5, true, 1, true, 0, false),
                        new FlomMessage.LockAnswer(24, null, 0, null, null),
                        new FlomMessage.Unlock("a", false),
                        new FlomMessage.Ping(16),
                        new FlomMessage.DiscoverRequest(),
                        new FlomMessage.DiscoverAnswer("", 1),
                        new FlomMessage.Shutdown(null, true)))
                .allSatisfy(message -> assertThat(new String(MessageWriter.encode(message), StandardCharsets.UTF_8))
                        .contains("verb=\"" + message.verb() + "\"", "step=\"" + message.step() + "\""));
    }
}
