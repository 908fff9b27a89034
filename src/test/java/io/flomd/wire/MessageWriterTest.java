package io.flomd.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.wire.FlomMessage.DiscoverAnswer;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.FlomMessage.LockRequest;
import io.flomd.wire.FlomMessage.Ping;
import io.flomd.wire.FlomMessage.Shutdown;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the recordings do not cover: extensions, escaping and omitted attributes. */
class MessageWriterTest {
    private static final String HEADER = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?>";

    @ParameterizedTest
    @CsvSource({
        "a, ' mode=\"5\" wait=\"1\" create=\"0\" lifespan=\"70\"'",
        "/a, ' mode=\"5\" wait=\"1\" create=\"0\" lifespan=\"70\"'",
        "not a name, ' mode=\"5\" wait=\"1\" create=\"0\" lifespan=\"70\"'",
        "a[3], ' wait=\"1\" quantity=\"-12\" create=\"0\" lifespan=\"70\"'",
        "a.b, ' wait=\"1\" create=\"0\" lifespan=\"70\"'",
        "_s_a[1], ' wait=\"1\" create=\"0\" lifespan=\"70\"'",
        "_t_%S[1], ' wait=\"1\" create=\"0\" lifespan=\"70\"'"
    })
    void writesOnlyAttributesThatApplyToResourceType(String name, String attributes) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        LockRequest request = new LockRequest("p", name, 5, true, -12, false, 70, false);
        LockRequest withToken = new LockRequest("p", name, 5, true, -12, false, 70, true);
        String start = HEADER + "<msg level=\"3\" verb=\"1\" step=\"8\"><session peerid=\"p\"/><resource name=\""
                + Base64.getEncoder().encodeToString(bytes) + "\"" + attributes;
        assertThat(encode(request)).isEqualTo(start + "/></msg>");
        assertThat(encode(withToken)).isEqualTo(start + " token=\"1\"/></msg>");
        String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        LockRequest traced =
                new LockRequest("p", name, 5, true, -12, false, 70, true, "anna@web1 a&b[7]", trace, null, null, null);
        assertThat(encode(traced))
                .isEqualTo(
                        start + " token=\"1\" process=\"anna@web1 a&amp;b[7]\" traceparent=\"" + trace + "\"/></msg>");
    }

    @Test
    void marksRequestThatHasOptionsWithPlusSignBeforeResourceName() throws MalformedMessageException {
        String text = "<\"why\">\n'&";
        assertThat(encode(withOptions("a.b", new OptionAttributes(0, null, null, null))))
                .endsWith("<resource name=\"K2EuYg==\" wait=\"1\" quantity=\"2\" create=\"1\" lifespan=\"0\""
                        + " priority=\"0\"/></msg>");
        assertThat(encode(withOptions("a", new OptionAttributes(9, "deploy", "b", "why"))))
                .endsWith(" priority=\"9\" group=\"deploy\" element=\"b\" reason=\"why\"/></msg>");
        for (long priority : new long[] {-1, 0, 9, 10, Long.MAX_VALUE, LeaseRequestAttributes.NO_NUMBER}) {
            LockRequest request = withOptions("a.b", new OptionAttributes(priority, text, text, text, priority));
            assertThat(RecordedMessages.read(encode(request))).isEqualTo(request);
        }
    }

    @ParameterizedTest
    @CsvSource({"+a, ''", "+a, ' quantity=\"2\"'", "a, ' priority=\"9\"'"})
    void decodesNoOptionsUnlessRequestHasBothPlusPrefixAndOptionAttribute(String name, String attributes)
            throws MalformedMessageException {
        String message = encode(new LockRequest("p", name, 5, true, 0, true, 0, false));
        LockRequest read = (LockRequest) RecordedMessages.read(message.replace("/></msg>", attributes + "/></msg>"));
        assertThat(read.name()).isEqualTo(name);
        assertThat(read.options()).isNull();
    }

    @Test
    void encodesQueuePositionAndWarningInLockAnswer() throws MalformedMessageException {
        LockAnswer answer = new LockAnswer(16, "p", -14, null, null, "anna", null, 3, "\"a\"");
        assertThat(encode(answer))
                .endsWith("<answer rc=\"-14\" holder=\"anna\" position=\"3\" warning=\"&quot;a&quot;\"/></msg>");
        assertThat(RecordedMessages.read(encode(answer))).isEqualTo(answer);
    }

    private static LockRequest withOptions(String name, OptionAttributes options) {
        int mode = name.equals("a") ? 5 : 0;
        return new LockRequest("p", name, mode, true, 2, true, 0, false, null, null, null, null, options);
    }

    @Test
    void writesFencingTokenAsLastAttributeOfAnswer() {
        assertThat(encode(new LockAnswer(24, null, 0, "red", Long.MAX_VALUE)))
                .isEqualTo(HEADER + "<msg level=\"3\" verb=\"1\" step=\"24\">"
                        + "<answer rc=\"0\" element=\"red\" token=\"9223372036854775807\"/></msg>");
        assertThat(encode(new LockAnswer(16, "p", 0, null, 9L)))
                .isEqualTo(HEADER + "<msg level=\"3\" verb=\"1\" step=\"16\">"
                        + "<session peerid=\"p\"/><answer rc=\"0\" token=\"9\"/></msg>");
    }

    @Test
    void refusalMessageSaysWhoHoldsTheLock() {
        assertThat(encode(new LockAnswer(16, "p", 4, null, null, "anna@web1 <job>[7]", null, 0, null)))
                .isEqualTo(HEADER + "<msg level=\"3\" verb=\"1\" step=\"16\">"
                        + "<session peerid=\"p\"/><answer rc=\"4\" holder=\"anna@web1 &lt;job&gt;[7]\"/></msg>");
    }

    @Test
    void writesServerIdOnlyInFirstAnswer() {
        for (int step : new int[] {24, 32}) {
            assertThat(encode(new LockAnswer(step, "p", -14, null, null)))
                    .isEqualTo(HEADER + "<msg level=\"3\" verb=\"1\" step=\"" + step + "\"><answer rc=\"-14\"/></msg>");
        }
    }

    @Test
    void escapedTextSurvivesRoundTrip() throws MalformedMessageException {
        String text = "a&b<c>\"d'\t\r\n\u0001\u00e9\ud83d\udd12</msg>";
        String escaped = "a&amp;b&lt;c&gt;&quot;d'&#9;&#13;&#10;&#1;\u00e9\ud83d\udd12&lt;/msg&gt;";
        LockAnswer answer = new LockAnswer(16, text, 0, text, null);
        assertThat(encode(answer))
                .isEqualTo(HEADER + "<msg level=\"3\" verb=\"1\" step=\"16\"><session peerid=\"" + escaped
                        + "\"/><answer rc=\"0\" element=\"" + escaped + "\"/></msg>");
        assertThat(RecordedMessages.read(encode(answer))).isEqualTo(answer);
        DiscoverAnswer discovered = new DiscoverAnswer(text, 65_535);
        assertThat(RecordedMessages.read(encode(discovered))).isEqualTo(discovered);
        DiscoverAnswer extended =
                new DiscoverAnswer(text, 1, new TableIdentity("t", TableIdentity.Kind.SINGLE, "live", true), true);
        assertThat(RecordedMessages.read(encode(extended))).isEqualTo(extended);
        Shutdown shutdown = new Shutdown(text, true);
        assertThat(RecordedMessages.read(encode(shutdown))).isEqualTo(shutdown);
    }

    @Test
    void replacesNulInTextWithQuestionMark() throws MalformedMessageException {
        LockAnswer answer = new LockAnswer(16, "p", 1, null, null, "a\0b", null, 0, null);
        LockAnswer read = (LockAnswer) RecordedMessages.read(encode(answer));
        assertThat(read.holder()).isEqualTo("a?b");
    }

    @Test
    void longTextsSurviveEncodingAndDecoding() throws MalformedMessageException {
        for (int length = 0; length < 1000; length += 7) {
            LockAnswer answer = new LockAnswer(16, "p".repeat(length), 0, "<".repeat(length / 3), 12L);
            assertThat(RecordedMessages.read(encode(answer))).isEqualTo(answer);
        }
    }

    @Test
    void rejectsMessageWithUnknownProtocolStep() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(new LockAnswer(40, null, 0, null, null)))
                .withMessage("step 40 of an answer is not 16, 24 or 32");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(new Ping(24)))
                .withMessage("step 24 of a ping is not 8 or 16");
    }

    private static String encode(FlomMessage message) {
        return new String(MessageWriter.encode(message), StandardCharsets.UTF_8);
    }
}
