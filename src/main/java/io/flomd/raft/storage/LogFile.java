package io.flomd.raft.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * One segment file of the Raft log, as Ratis writes it: a header, one record for each entry, and preallocated zeros.
 *
 * @param first the index of the file's first entry
 * @param isOpen whether Ratis still appends entries to this file
 * @param end the index of the file's last entry, or -1 if the file is open
 */
record LogFile(Path path, long first, boolean isOpen, long end) {
    static final String HEADER = "RaftLog1";

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    static List<LogFile> all(Path directory) throws IOException {
        List<LogFile> all = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> found = Files.list(directory)) {
                for (Path path : found.toList()) {
                    Matcher name = NAME.matcher(path.getFileName().toString());
                    if (name.matches()) {
                        boolean isOpen = name.group(1) != null;
                        all.add(new LogFile(
                                path,
                                Long.parseLong(name.group(isOpen ? 1 : 2)),
                                isOpen,
                                isOpen ? -1 : Long.parseLong(name.group(3))));
                    }
                }
            }
        }
        all.sort(Comparator.comparingLong(LogFile::first));
        return all;
    }

    /** Returns the index of the last entry; {@code first - 1} if the file is empty. */
    long last() throws IOException {
        if (!isOpen) {
            return end;
        }
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(path));
        long last = first - 1;
        for (int at = LogRecord.end(content, HEADER.length()); at > 0; at = LogRecord.end(content, at)) {
            last++;
        }
        return last;
    }

    /** Returns the intact entries of the file, oldest first. */
    List<LogEntryProto> entries() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(path));
        List<LogEntryProto> entries = new ArrayList<>();
        int at = HEADER.length();
        for (int next = LogRecord.end(content, at); next > 0; next = LogRecord.end(content, at)) {
            entries.add(LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(content.array(), at, next - at)));
            at = next;
        }
        return entries;
    }

    /**
     * Parses the records of a {@link LogFile}. A record consists of its length as a protobuf varint, its content, and
     * the CRC-32C of both.
     */
    static final class LogRecord {
        static final int CHECKSUM_BYTES = Integer.BYTES;
        static final int MAX_LENGTH_BYTES = 5;
        /** The result of {@link #declaredEnd} if the record's length cannot be read. */
        static final long UNKNOWN = Long.MAX_VALUE;

        private static final int NUMBER_BITS = 7;

        private LogRecord() {}

        /**
         * Returns the offset after the record that starts at {@code at}, or -1 if the record is damaged or incomplete.
         */
        static int end(ByteBuffer content, int at) {
            long end = declaredEnd(content, at);
            return end <= content.limit()
                            && content.getInt((int) end - CHECKSUM_BYTES) == checksum(content, at, (int) end)
                    ? (int) end
                    : -1;
        }

        static int checksum(ByteBuffer content, int at, int end) {
            CRC32C sum = new CRC32C();
            sum.update(content.slice(at, end - CHECKSUM_BYTES - at));
            return (int) sum.getValue();
        }

        /** Returns the offset at which the record ends according to its length field, or {@link #UNKNOWN}. */
        static long declaredEnd(ByteBuffer content, int at) {
            long length = 0;
            for (int i = 0; i < MAX_LENGTH_BYTES && at + i < content.limit(); i++) {
                byte part = content.get(at + i);
                length |= (long) (part & 0x7F) << (NUMBER_BITS * i);
                if (part == 0) {
                    // A zero byte cannot be part of a valid length: records are never empty, and a longer varint never
                    // ends with a zero byte.
                    return UNKNOWN;
                }
                if (part > 0) {
                    return at + i + 1 + length + CHECKSUM_BYTES;
                }
            }
            return UNKNOWN;
        }
    }
}
