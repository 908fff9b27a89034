package io.flomd.table;

import java.util.zip.CRC32;

/**
 * One part of a snapshot. A segment consists of the length of its body, the CRC-32 of its body, and the body itself.
 * The length and the CRC are four-byte big-endian numbers. The body begins with the number of the segment, so that
 * missing or swapped segments are detected.
 */
public final class Segment {
    public static final int HEADER_BYTES = 8;

    private Segment() {}

    /**
     * Returns the length of the whole segment, in bytes.
     *
     * @throws IllegalArgumentException if the header is too short or invalid
     */
    public static int lengthOf(byte[] header) {
        if (header.length < HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "the snapshot is truncated: " + header.length + " bytes are too short for a segment");
        }
        int body = readInt(header, 0);
        if (body < 0 || body > Integer.MAX_VALUE - HEADER_BYTES) {
            throw new IllegalArgumentException("the snapshot is damaged: invalid segment length of " + body + " bytes");
        }
        return HEADER_BYTES + body;
    }

    public static byte[] of(SnapshotWriter body) {
        byte[] bytes = body.toBytes();
        byte[] segment = new byte[HEADER_BYTES + bytes.length];
        writeInt(segment, 0, bytes.length);
        writeInt(segment, 4, checksum(bytes, 0));
        System.arraycopy(bytes, 0, segment, HEADER_BYTES, bytes.length);
        return segment;
    }

    /**
     * Returns the body after the segment number.
     *
     * @throws IllegalArgumentException if the segment is damaged or does not have the expected number
     */
    public static SnapshotReader body(byte[] segment, long number, int version) {
        if (lengthOf(segment) != segment.length || readInt(segment, 4) != checksum(segment, HEADER_BYTES)) {
            throw new IllegalArgumentException("the snapshot is truncated or damaged in segment " + number);
        }
        byte[] body = new byte[segment.length - HEADER_BYTES];
        System.arraycopy(segment, HEADER_BYTES, body, 0, body.length);
        SnapshotReader in = new SnapshotReader(body, version);
        long found = in.readLong();
        if (found != number) {
            throw new IllegalArgumentException("the snapshot lacks segment " + number + ": found segment " + found);
        }
        return in;
    }

    private static int checksum(byte[] bytes, int from) {
        CRC32 crc = new CRC32();
        crc.update(bytes, from, bytes.length - from);
        return (int) crc.getValue();
    }

    private static void writeInt(byte[] bytes, int at, int value) {
        for (int i = 0; i < 4; i++) {
            bytes[at + i] = (byte) (value >>> (24 - 8 * i));
        }
    }

    private static int readInt(byte[] bytes, int at) {
        int value = 0;
        for (int i = 0; i < 4; i++) {
            value = value << 8 | (bytes[at + i] & 0xff);
        }
        return value;
    }
}
