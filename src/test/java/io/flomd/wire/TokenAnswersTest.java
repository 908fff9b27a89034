package io.flomd.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.FlomMessage.LockAnswer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenAnswersTest {
    private static final String ID = "0123456789abcdef0123456789abcdef";

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 9, 10, 99, 100, 1_795_524_288_445_889L, Long.MAX_VALUE - 1, Long.MAX_VALUE})
    void encodesGrantToSameBytesAsMessageWriter(long token) {
        for (LockAnswer answer : new LockAnswer[] {
            new LockAnswer(LockAnswer.FIRST, ID, 0, null, token),
            new LockAnswer(LockAnswer.FIRST, ID, 0, "red", token),
            new LockAnswer(LockAnswer.LATER, null, 0, null, token)
        }) {
            assertThat(new TokenAnswers(answer).with(token)).isEqualTo(MessageWriter.encode(answer));
        }
    }
}
