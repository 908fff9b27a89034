package io.flomd.wire;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.testing.Transcript;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.zip.CRC32;

/**
 * Checks that the parsed messages and the failure do not depend on how the input is split, and that parsed messages
 * survive a round trip. The chunk sizes and the size limit are derived from the input, so that similar inputs are split
 * differently.
 */
class MessageReaderFuzzTest extends FuzzHarness {
    private static final int[] MAX_BYTES = {64, 4096, 4096};
    private static final int[] MAX_PIECES = {1, 7, 64, 1024};

    @Override
    protected void check(byte[] input) throws Exception {
        CRC32 crc = new CRC32();
        crc.update(input);
        SplittableRandom cuts = new SplittableRandom(crc.getValue());
        int maxBytes = MAX_BYTES[cuts.nextInt(MAX_BYTES.length)];
        int longestPiece = MAX_PIECES[cuts.nextInt(MAX_PIECES.length)];
        Outcome whole = read(input, maxBytes, () -> input.length);
        requireEqual(read(input, maxBytes, () -> cuts.nextInt(1, longestPiece + 1)), whole);
        for (FlomMessage message : whole.messages()) {
            requireWritable(message);
        }
    }

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        RecordedMessages.distinct().forEach(message -> seeds.add(RecordedMessages.bytes(message)));
        for (Transcript transcript : Transcript.all()) {
            String all = String.join("", transcript.texts(Transcript.Direction.CLIENT_TO_SERVER));
            seeds.add(RecordedMessages.bytes(all));
        }
        seeds.add(MessageWriter.encode(new FlomMessage.LockRequest(
                "p",
                "a.b",
                0,
                true,
                2,
                true,
                0,
                false,
                null,
                null,
                null,
                null,
                new OptionAttributes(9, "g", "a", "why"))));
        seeds.add(MessageWriter.encode(new FlomMessage.LockAnswer(16, "p", 0, "a b", 1L, "h", null, 1, "w")));
        return seeds;
    }

    /** The parsed messages and the failure, which is empty if there was none. */
    private record Outcome(List<FlomMessage> messages, String failure, boolean insideMessage) {}

    private static Outcome read(byte[] input, int maxBytes, IntSupplier pieceBytes) {
        MessageReader reader = new MessageReader(maxBytes);
        List<FlomMessage> messages = new ArrayList<>();
        int at = 0;
        while (at < input.length) {
            // Feed a copy and overwrite it afterwards, to check that the reader keeps no reference to the array.
            byte[] piece = Arrays.copyOfRange(input, at, Math.min(input.length, at + pieceBytes.getAsInt()));
            at += piece.length;
            reader.feed(piece, 0, piece.length);
            Arrays.fill(piece, (byte) '<');
            try {
                for (FlomMessage next = reader.next(); next != null; next = reader.next()) {
                    messages.add(next);
                }
            } catch (MalformedMessageException e) {
                return new Outcome(messages, e.reason() + " " + e.getMessage(), false);
            }
        }
        return new Outcome(messages, "", reader.isInsideMessage());
    }

    private static void requireWritable(FlomMessage message) throws MalformedMessageException {
        byte[] written = MessageWriter.encode(message);
        FlomMessage again = MessageReader.readDatagram(written, 0, written.length, Integer.MAX_VALUE);
        // The writer omits attributes that the resource type does not use, so the first round trip may change a lock
        // request. Later round trips must not.
        FlomMessage expected = message instanceof FlomMessage.LockRequest ? again : message;
        requireEqual(MessageWriter.encode(again), written);
        requireEqual(again, expected);
    }
}
