package io.flomd.raft.storage;

import io.flomd.raft.storage.LogFile.LogRecord;
import java.nio.ByteBuffer;

/**
 * Distinguishes a torn write from later corruption in the last record of a log file. A power failure during a write
 * leaves unwritten sectors, which read as zeros because the file is preallocated. A flipped bit leaves no such gap.
 */
final class TornRecord {
    private static final int SECTOR_BYTES = 512;

    private final ByteBuffer content;
    private final int at;
    private final int dataEnd;

    private TornRecord(ByteBuffer content, int at, int dataEnd) {
        this.content = content;
        this.at = at;
        this.dataEnd = dataEnd;
    }

    /**
     * Whether the record at offset {@code at} was only partly written. That is the case if it is the last record in the
     * file, and its end or one of its sectors is missing.
     *
     * @param dataEnd offset after the last byte of the file that is not zero
     */
    static boolean isTorn(ByteBuffer content, int at, int dataEnd) {
        return new TornRecord(content, at, dataEnd).isTorn();
    }

    private boolean isTorn() {
        if (hasFlippedLengthBit()) {
            return false;
        }
        long end = LogRecord.declaredEnd(content, at);
        return end == LogRecord.UNKNOWN
                ? isLengthMissing() && !isFollowedByIntactRecord()
                : dataEnd <= end && (isEndMissing(end) || isSectorMissing(end));
    }

    /**
     * Whether flipping one bit of the length field makes the record valid. Such a record is corrupt, although its wrong
     * length can make it look incomplete.
     */
    private boolean hasFlippedLengthBit() {
        ByteBuffer copy = ByteBuffer.allocate(content.limit() - at);
        copy.put(content.slice(at, copy.limit())).flip();
        int bits = Byte.SIZE * Math.min(LogRecord.MAX_LENGTH_BYTES, copy.limit());
        for (int bit = 0; bit < bits; bit++) {
            int index = bit / Byte.SIZE;
            byte before = copy.get(index);
            copy.put(index, (byte) (before ^ (1 << (bit % Byte.SIZE))));
            if (LogRecord.end(copy, 0) > 0) {
                return true;
            }
            copy.put(index, before);
        }
        return false;
    }

    /** Whether part of the record's length field lies in an unwritten sector or beyond the end of the data. */
    private boolean isLengthMissing() {
        int zero = at;
        while (zero < dataEnd && content.get(zero) != 0) {
            zero++;
        }
        return zero >= dataEnd || ((zero == at || zero % SECTOR_BYTES == 0) && isZero(zero, sectorEnd(zero)));
    }

    private boolean isFollowedByIntactRecord() {
        for (int next = at + 1; next < dataEnd; next++) {
            long end = LogRecord.declaredEnd(content, next);
            // A record's checksum may end with zero bytes, so an intact last record can end slightly after dataEnd, the
            // end of the non-zero data.
            if (end >= dataEnd && end < dataEnd + LogRecord.CHECKSUM_BYTES && LogRecord.end(content, next) > 0) {
                return true;
            }
        }
        return false;
    }

    private boolean isEndMissing(long end) {
        long missing = end - dataEnd;
        if (missing <= 0 || missing >= LogRecord.CHECKSUM_BYTES) {
            return missing > 0;
        }
        // The last bytes of the checksum are zero. They may be unwritten, but a complete checksum can end with zeros
        // too. Treat the record as torn only if the other bytes match the expected checksum, and if the mismatch in the
        // zero bytes cannot be explained by a single flipped bit.
        int sumAt = (int) end - LogRecord.CHECKSUM_BYTES;
        int found = 0;
        for (int i = 0; i < LogRecord.CHECKSUM_BYTES; i++) {
            found = (found << Byte.SIZE) | (sumAt + i < dataEnd ? content.get(sumAt + i) & 0xFF : 0);
        }
        int difference = found ^ LogRecord.checksum(content, at, (int) end);
        return (difference >>> (Byte.SIZE * missing)) == 0
                && (end > content.limit() || Integer.bitCount(difference) > 1);
    }

    /** Whether a sector that lies entirely within the record contains only zeros. */
    private boolean isSectorMissing(long end) {
        for (int sector = sectorEnd(at); sector + SECTOR_BYTES <= end; sector += SECTOR_BYTES) {
            if (isZero(sector, sector + SECTOR_BYTES)) {
                return true;
            }
        }
        return false;
    }

    private static int sectorEnd(int index) {
        return (index / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    private boolean isZero(int from, int to) {
        for (int index = from; index < Math.min(to, dataEnd); index++) {
            if (content.get(index) != 0) {
                return false;
            }
        }
        return true;
    }
}
