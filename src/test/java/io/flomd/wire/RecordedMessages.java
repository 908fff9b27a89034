package io.flomd.wire;

import io.flomd.testing.Transcript;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Provides the distinct messages that FLoM's original client and server sent in the recorded conversations. */
final class RecordedMessages {
    private static final String HEADER = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" ";
    private static final Pattern MESSAGE = Pattern.compile("(?s).*?</msg>");

    private RecordedMessages() {}

    /**
     * Returns each distinct well-formed message of protocol level 3. Fragments can be ignored, because each message
     * that was sent in fragments was also recorded in one piece.
     */
    static List<String> distinct() {
        Set<String> messages = new LinkedHashSet<>();
        for (Transcript transcript : Transcript.all()) {
            for (Transcript.Event event : transcript.events()) {
                MESSAGE.matcher(event.text())
                        .results()
                        .map(match -> match.group().strip())
                        .filter(message -> message.startsWith(HEADER))
                        .forEach(messages::add);
            }
        }
        return List.copyOf(messages);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Feeds the whole text to a new reader at once, and returns all messages that the reader parses. */
    static List<FlomMessage> readAll(String text) throws MalformedMessageException {
        MessageReader reader = new MessageReader(4096);
        byte[] bytes = bytes(text);
        reader.feed(bytes, 0, bytes.length);
        return drain(reader);
    }

    static List<FlomMessage> drain(MessageReader reader) throws MalformedMessageException {
        List<FlomMessage> messages = new ArrayList<>();
        for (FlomMessage message = reader.next(); message != null; message = reader.next()) {
            messages.add(message);
        }
        return messages;
    }

    static FlomMessage read(String text) throws MalformedMessageException {
        List<FlomMessage> messages = readAll(text);
        if (messages.size() != 1) {
            throw new AssertionError(messages.size() + " messages instead of one in " + text);
        }
        return messages.get(0);
    }
}
