package io.flomd.raft;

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

/**
 * File of the replicated log: a header, records, and preallocated zeros.
 *
 * @param first index of its first entry
 * @param isOpen whether entries are still appended
 * @param end index of its last entry; -1 for an open file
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

    /** Record in a {@link LogFile}: length as a protobuf varint, content, and the CRC-32C of both. */
    static final class LogRecord {
        static final int CHECKSUM_BYTES = Integer.BYTES;
        static final int MAX_LENGTH_BYTES = 5;
        /** End of a record whose length is unreadable. */
        static final long UNKNOWN = Long.MAX_VALUE;

        private static final int NUMBER_BITS = 7;

        private LogRecord() {}

        /** Returns the end of the record at this offset, or -1 if it is damaged or incomplete. */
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

        /** Returns the end according to the record's length, or {@link #UNKNOWN}. */
        static long declaredEnd(ByteBuffer content, int at) {
            long length = 0;
            for (int i = 0; i < MAX_LENGTH_BYTES && at + i < content.limit(); i++) {
                byte part = content.get(at + i);
                length |= (long) (part & 0x7F) << (NUMBER_BITS * i);
                if (part == 0) {
                    // Records are never empty, and a varint never ends with a zero byte.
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
