package io.flomd.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.testing.Transcript;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that whenever the fast parser accepts an input, the general parser produces the same message and the same end
 * position.
 */
class FastRequestParserFuzzTest extends FuzzHarness {
    private static final String END = "</msg>";
    private static final List<FlomMessage> LEASE_MESSAGES = List.of(
            new FlomMessage.Unlock("a", false, 7),
            new FlomMessage.Unlock("a", false, 7, true),
            new FlomMessage.LockRequest(
                    "peer",
                    "a",
                    5,
                    true,
                    0,
                    true,
                    0,
                    true,
                    null,
                    null,
                    new LeaseRequestAttributes(null, null, 7, 500, 0, 0, false, null, null),
                    "task",
                    null));

    @Override
    protected void check(byte[] input) throws Exception {
        FastRequestParser usual = new FastRequestParser();
        for (int from = 0; from < input.length; from++) {
            if (input[from] == '<') {
                check(usual, input, from, input.length);
            }
        }
    }

    private void check(FastRequestParser usual, byte[] input, int from, int to) throws MalformedMessageException {
        FlomMessage message = usual.read(input, from, to);
        if (message == null) {
            return;
        }
        int end = usual.end();
        String text = new String(input, from, to - from, StandardCharsets.ISO_8859_1);
        assertThat(end).isEqualTo(from + text.indexOf(END) + END.length());
        assertThat(MessageReader.parse(input, from, end)).isEqualTo(message);
        assertThat(usual.read(input, from, end - 1))
                .as("the same without its end")
                .isNull();
    }

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        LEASE_MESSAGES.forEach(message -> seeds.add(MessageWriter.encode(message)));
        for (Transcript transcript : Transcript.all()) {
            String all = String.join("", transcript.texts(Transcript.Direction.CLIENT_TO_SERVER));
            seeds.add(RecordedMessages.bytes(all));
        }
        for (String message : RecordedMessages.distinct()) {
            seeds.add(RecordedMessages.bytes(message));
            seeds.add(RecordedMessages.bytes(message.replace("lifespan=\"0\"/>", "lifespan=\"0\" token=\"1\"/>")));
        }
        return seeds;
    }

    @Test
    void parsesAllRequestsRecordedFromOriginalFlomUnlessQuantityIsNegative() throws Exception {
        List<String> unusual = new ArrayList<>();
        for (String text : RecordedMessages.distinct()) {
            byte[] bytes = RecordedMessages.bytes(text);
            FlomMessage message = RecordedMessages.read(text);
            boolean isRequest = message instanceof FlomMessage.LockRequest || message instanceof FlomMessage.Unlock;
            if (isRequest
                    && !text.contains("quantity=\"-")
                    && new FastRequestParser().read(bytes, 0, bytes.length) == null) {
                unusual.add(text);
            }
        }
        assertThat(unusual).isEmpty();
    }

    @Test
    void acceptsRequestAndReleaseOfLease() {
        for (FlomMessage message : LEASE_MESSAGES) {
            byte[] bytes = MessageWriter.encode(message);
            assertThat(new FastRequestParser().read(bytes, 0, bytes.length)).isEqualTo(message);
        }
    }
}
