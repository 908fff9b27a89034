package io.flomd.conformance;

import static io.flomd.testing.Answers.GRANTED;

import io.flomd.server.TestClient;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A protocol client that returns answers in a short form. {@code 16/0} is step 16 with return code 0, {@code 24/0 red}
 * is a later grant of the element "red", and {@code end} means that the server closed the connection. An answer about a
 * lease also has the state and the request number, as in {@code 16/0 held 7}.
 */
final class Peer implements AutoCloseable {
    static final String END = "end";
    /** The attributes of an exclusive request that may wait and may create the resource. */
    static final String EX = "mode=5 wait=1 quantity=1 create=1 lifespan=0";

    static final String EX_AT_ONCE = "mode=5 wait=0 quantity=1 create=1 lifespan=0";

    final TestClient client;
    private FlomMessage.@Nullable LockAnswer last;

    Peer(InetSocketAddress address) {
        client = new TestClient(address);
    }

    /** Returns a complete message with this XML body. */
    static String message(int verb, int step, String body) {
        return TestClient.HEADER + "<msg level=\"3\" verb=\"" + verb + "\" step=\"" + step + "\">" + body + "</msg>";
    }

    /** Returns a lock request. The attributes are given without quotes, as in {@code mode=5 wait=1}. */
    static String request(String name, String attributes) {
        return message(
                1,
                8,
                "<session peerid=\"x\"/><resource name=\"" + TestClient.base64(name) + "\"" + quoted(attributes)
                        + "/>");
    }

    static String unlock(String name, boolean rollback) {
        return message(
                2, 8, "<resource name=\"" + TestClient.base64(name) + "\" rollback=\"" + (rollback ? 1 : 0) + "\" />");
    }

    static String shutdown(boolean immediate) {
        return message(5, 8, "<session peerid=\"x\"/><shutdown immediate=\"" + (immediate ? 1 : 0) + "\"/>");
    }

    /** Returns a lease message. The attributes are given without quotes, as in {@code ttl=30000}. */
    static String lease(String secret, String attributes) {
        return message(
                1,
                8,
                "<session peerid=\"x\" lease=\"" + secret + "\"" + quoted(attributes) + "/><resource name=\""
                        + TestClient.base64("are-you-there") + "\" wait=\"0\" create=\"0\" lifespan=\"0\"/>");
    }

    /** Returns the message that releases a lease's lock by its request number. */
    static String unlock(long request, String name) {
        return message(
                2,
                8,
                "<resource name=\"" + TestClient.base64(name) + "\" rollback=\"0\" request=\"" + request + "\" />");
    }

    /** Requests a lock and returns the first answer. */
    String ask(String name, String attributes) {
        return say(request(name, attributes));
    }

    /** Requests an exclusive lock with waiting allowed, and returns the first answer. */
    String lock(String name) {
        return ask(name, EX);
    }

    /** Requests an exclusive lock without waiting, and returns the answer. */
    String tryLock(String name) {
        return ask(name, EX_AT_ONCE);
    }

    /** Releases the lock, and returns when the server has processed the release. */
    void release(String name) {
        release(name, false);
    }

    void release(String name, boolean rollback) {
        client.send(unlock(name, rollback));
        assertNoPendingMessage();
    }

    /** Fails if the server has sent a message that has not been read yet, or has closed the connection. */
    void assertNoPendingMessage() {
        String answer = ask("NoNews", "mode=0 create=1");
        if (!answer.equals(GRANTED)) {
            throw new AssertionError("expected no news but got " + answer);
        }
    }

    /** Half-closes the connection as FLoM's client does, and waits until the server has closed it. */
    void leave() {
        client.tryHalfClose();
        if (!client.isClosedByPeer()) {
            throw new AssertionError("the server sends something instead of closing");
        }
    }

    /** Sends raw text and returns the first answer. */
    String say(String text) {
        client.send(text);
        return next();
    }

    /** Returns the next answer in its short form. */
    String next() {
        String text = client.receive();
        if (text.equals("<EOF>")) {
            return END;
        }
        MessageReader reader = new MessageReader(4096);
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        reader.feed(bytes, 0, bytes.length);
        try {
            FlomMessage message = reader.next();
            if (message instanceof FlomMessage.LockAnswer answer) {
                String element = answer.element() == null ? "" : " " + answer.element();
                return answer.step() + "/" + answer.rc() + element + (answer.lease() == null ? "" : " " + news(answer));
            }
            throw new AssertionError("not an answer to a lock request: " + text);
        } catch (MalformedMessageException e) {
            throw new AssertionError(text, e);
        }
    }

    private String news(FlomMessage.LockAnswer answer) {
        LeaseReplyAttributes news = Objects.requireNonNull(answer.lease());
        last = answer;
        return news.state() + (news.request() == 0 ? "" : " " + news.request());
    }

    /** Returns the last answer that concerned a lease, with all its attributes. */
    FlomMessage.LockAnswer last() {
        return Objects.requireNonNull(last, "no answer was about a lease");
    }

    /** Returns the lease attributes of the last answer that concerned a lease. */
    LeaseReplyAttributes lastLeaseReply() {
        return Objects.requireNonNull(last().lease());
    }

    private static String quoted(String attributes) {
        StringBuilder quoted = new StringBuilder();
        for (String attribute : attributes.isEmpty() ? new String[0] : attributes.split(" ")) {
            int equals = attribute.indexOf('=');
            quoted.append(' ').append(attribute, 0, equals + 1);
            quoted.append('"').append(attribute.substring(equals + 1)).append('"');
        }
        return quoted.toString();
    }

    @Override
    public void close() {
        client.close();
    }
}
