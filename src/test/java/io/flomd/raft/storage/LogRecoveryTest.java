package io.flomd.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.raft.Utf8;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node checks and repairs its log files at startup. */
@MostlyWaits
class LogRecoveryTest {
    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4_096;
    private static final int HEADER_BYTES = 8;
    private static final int SUM_BYTES = 4;
    private static final int PREALLOCATED = 32_768;

    @TempDir
    private Path root;

    /** The content of a log file in the format of Ratis, including the preallocated zeros. */
    private static final class WrittenLog {
        final byte[] bytes = new byte[PREALLOCATED];
        /** The start offset of each record, followed by the end offset of the last one. */
        final int[] offsets;

        WrittenLog(long seed, int... lengths) {
            Random random = new Random(seed);
            ByteBuffer log = ByteBuffer.wrap(bytes).put(Utf8.encode("RaftLog1"));
            offsets = new int[lengths.length + 1];
            for (int i = 0; i < lengths.length; i++) {
                offsets[i] = log.position();
                byte[] content = new byte[lengths[i]];
                random.nextBytes(content);
                log.put((byte) ((content.length & 0x7F) | 0x80))
                        .put((byte) (content.length >> 7))
                        .put(content);
                CRC32C sum = new CRC32C();
                sum.update(bytes, offsets[i], log.position() - offsets[i]);
                log.putInt((int) sum.getValue());
            }
            offsets[lengths.length] = log.position();
        }

        int last() {
            return offsets[offsets.length - 2];
        }

        int end() {
            return offsets[offsets.length - 1];
        }

        byte[] without(int from, int to) {
            byte[] left = bytes.clone();
            Arrays.fill(left, from, Math.min(to, left.length), (byte) 0);
            return left;
        }
    }

    private Path write(String name, byte[] content) throws IOException {
        return Files.write(root.resolve(name), content);
    }

    private void assertCut(byte[] torn, WrittenLog log, String as) throws IOException {
        Path file = write("log_inprogress_0", torn);
        assertThatCode(() -> LogRecovery.check(root)).as(as).doesNotThrowAnyException();
        assertThat(Files.readAllBytes(file))
                .as(as)
                .isEqualTo(Arrays.copyOf(log.without(log.last(), log.end()), torn.length));
    }

    private void assertDamaged(String name, byte[] content, int offset) throws IOException {
        Path file = write(name, content);
        assertThatThrownBy(() -> LogRecovery.check(root))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining(file + " is damaged at offset " + offset + ": ");
        assertThat(Files.readAllBytes(file)).isEqualTo(content);
    }

    @Test
    void leavesIntactLogUnchanged() throws IOException {
        WrittenLog log = new WrittenLog(1, 190, 380, 570);
        Path file = write("log_inprogress_0", log.bytes);
        LogRecovery.check(root);
        assertThat(Files.readAllBytes(file)).isEqualTo(log.bytes);
    }

    @Test
    void truncatesIncompleteLastRecordOfAnyLength() throws IOException {
        WrittenLog log = new WrittenLog(1, 190, 380, 570);
        for (int end = log.last(); end < log.end(); end++) {
            assertCut(log.without(end, log.end()), log, "zeros from " + end);
            assertCut(Arrays.copyOf(log.bytes, end), log, "nothing from " + end);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SECTOR_BYTES, PAGE_BYTES})
    void discardsLastRecordWhenSomeOfItsSectorsAreMissing(int hole) throws IOException {
        for (int before : new int[] {300, 2 * PAGE_BYTES - HEADER_BYTES - 2 - SUM_BYTES - 1, 2 * PAGE_BYTES}) {
            WrittenLog log = new WrittenLog(2, before, 12_000);
            for (int from = log.last() / hole * hole; from < log.end(); from += hole) {
                assertCut(log.without(Math.max(from, log.last()), from + hole), log, hole + " bytes from " + from);
            }
        }
    }

    /**
     * A power failure cannot leave an unwritten sector in an earlier record, because a record is written only after all
     * earlier sectors are on disk.
     */
    @Test
    void reportsDamageWhenLogHasGap() throws IOException {
        WrittenLog log = new WrittenLog(3, 2_000, 3_000, 2_000);
        for (int from = SECTOR_BYTES; from + SECTOR_BYTES <= log.last(); from += SECTOR_BYTES) {
            int at = from < log.offsets[1] ? log.offsets[0] : log.offsets[1];
            assertDamaged("log_inprogress_0", log.without(from, from + SECTOR_BYTES), at);
        }
    }

    @Test
    void reportsDamageWhenAnyRecordHasFlippedBit() throws IOException {
        WrittenLog log = new WrittenLog(4, 200, 700, 200);
        for (int record = 0; record < 3; record++) {
            for (int at = log.offsets[record]; at < log.offsets[record + 1]; at += 13) {
                byte[] damaged = log.bytes.clone();
                damaged[at] ^= 4;
                assertDamaged("log_inprogress_0", damaged, log.offsets[record]);
            }
        }
    }

    /**
     * Some checksums end with a zero byte. A complete record with such a checksum looks as if its end had never been
     * written.
     */
    @Test
    void distinguishesFlippedBitFromTornWrite() {
        for (int seed = 0; seed < 600; seed++) {
            WrittenLog log = new WrittenLog(seed, 300, 190);
            boolean endsWithZero = log.bytes[log.end() - 1] == 0;
            for (int bit = 0; bit < 8 * (log.end() - log.last()); bit += endsWithZero ? 1 : 97) {
                byte[] damaged = log.bytes.clone();
                damaged[log.last() + bit / 8] ^= (byte) (1 << bit % 8);
                int dataEnd = log.end();
                while (damaged[dataEnd - 1] == 0) {
                    dataEnd--;
                }
                assertThat(TornRecord.isTorn(ByteBuffer.wrap(damaged), log.last(), dataEnd))
                        .as("seed " + seed + ", bit " + bit)
                        .isFalse();
            }
        }
    }

    @Test
    void reportsDamageInClosedLogSegmentInsteadOfTruncatingIt() throws IOException {
        WrittenLog log = new WrittenLog(5, 190, 380, 570);
        assertDamaged("log_0-2", log.without(log.last() + 20, log.end()), log.last());
    }

    @Test
    void acceptsLogFileThatContainsOnlyPartOfItsHeader() throws IOException {
        for (int length = 0; length <= HEADER_BYTES; length++) {
            byte[] begun = Arrays.copyOf(new WrittenLog(6, 190).bytes, length);
            write("log_inprogress_0", Arrays.copyOf(begun, PREALLOCATED));
            LogRecovery.check(root);
            write("log_inprogress_0", begun);
            LogRecovery.check(root);
        }
    }

    /** Ratis would consider a log file without a header to be empty, and would delete it together with its records. */
    @Test
    void reportsDamageWhenLogFileHasRecordsButNoHeader() throws IOException {
        WrittenLog log = new WrittenLog(7, 190, 380, 570);
        assertDamaged("log_inprogress_0", log.without(0, SECTOR_BYTES), 0);
        assertDamaged("log_inprogress_0", log.without(3, HEADER_BYTES), 0);
    }
}
