package io.flomd.table;

import io.flomd.resource.RunId;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the run IDs that have left a job's {@link JobHistory}, oldest first. Each takes four words of one
 * array. A search reads the array in order, which needs no index and is fast enough for {@link #MAX_IDS} entries.
 */
final class RunIdMemory {
    static final Duration RETENTION = Duration.ofDays(30);

    /** An ID a minute fills 86% of this. */
    static final int MAX_IDS = 50_000;

    /** The array grows and shrinks by this many entries, and a record of a snapshot holds at most as many. */
    private static final int BLOCK = 64;

    /** An entry has the two words of the digest, the end in milliseconds, and the attempt, outcome and status. */
    private static final int WORDS = 4;

    private static final int END = 2;
    private static final int RESULT = 3;
    private static final long OWN_BYTES = 100;

    /** The positions in this list are stored in snapshots. */
    private static final List<Outcome> OUTCOMES = List.of(Outcome.SUCCEEDED, Outcome.FAILED, Outcome.LOST);

    private long[] words = {};
    private int size;

    /** No entry has ended before this time, so most calls need not look for expired ones. */
    private long oldestMillis = Long.MAX_VALUE;

    int size() {
        return size;
    }

    /** Returns the heap size of a memory with this many entries. */
    static long bytesOf(int entries) {
        return entries == 0 ? 0 : OWN_BYTES + (long) Long.BYTES * lengthFor(entries);
    }

    private static int lengthFor(int entries) {
        return (entries + BLOCK - 1) / BLOCK * BLOCK * WORDS;
    }

    /** Returns the attempt that decides this run, without its holder and start, or null. */
    @Nullable
    JobRun find(RunId id) {
        int at = positionOf(id.digest());
        if (at < 0) {
            return null;
        }
        long result = words[at + RESULT];
        return new JobRun(
                id,
                (int) (result >>> 40),
                JobRun.Holder.UNKNOWN,
                JobRun.Origin.UNKNOWN,
                words[at + END],
                words[at + END],
                outcomeOf(result),
                (int) result);
    }

    private static Outcome outcomeOf(long result) {
        return OUTCOMES.get((int) (result >>> 32) & 0xFF);
    }

    private int positionOf(RunId.Digest digest) {
        for (int at = 0; at < size * WORDS; at += WORDS) {
            if (words[at] == digest.high() && words[at + 1] == digest.low()) {
                return at;
            }
        }
        return -1;
    }

    /** Stores an attempt that has succeeded, failed or was lost, in place of any earlier one at the same run. */
    void put(JobRun run) {
        RunId.Digest digest = run.id().digest();
        int at = positionOf(digest);
        if (at >= 0) {
            System.arraycopy(words, at + WORDS, words, at, --size * WORDS - at);
        }
        long result = (long) run.attempt() << 40
                | (long) OUTCOMES.indexOf(run.outcome()) << 32
                | Integer.toUnsignedLong(run.status());
        append(digest.high(), digest.low(), run.endMillis(), result);
    }

    private void append(long... entry) {
        resize(size + 1);
        oldestMillis = Math.min(oldestMillis, entry[END]);
        System.arraycopy(entry, 0, words, (size - 1) * WORDS, WORDS);
    }

    private void resize(int entries) {
        size = entries;
        if (words.length != lengthFor(entries)) {
            words = Arrays.copyOf(words, lengthFor(entries));
        }
    }

    /** Whether an entry may have reached the end of the retention time. */
    boolean hasOld(long nowMillis) {
        return oldestMillis < nowMillis - RETENTION.toMillis();
    }

    /** Returns how many entries have not reached the end of the retention time. */
    int countRecent(long nowMillis) {
        if (!hasOld(nowMillis)) {
            return size;
        }
        int count = 0;
        for (int entry = 0; entry < size; entry++) {
            count += isRecent(entry, nowMillis) ? 1 : 0;
        }
        return count;
    }

    private boolean isRecent(int entry, long nowMillis) {
        return nowMillis - words[entry * WORDS + END] <= RETENTION.toMillis();
    }

    /** Removes the entries that are older than the retention time, except for this many of the latest. */
    void expire(long nowMillis, int latest) {
        int kept = 0;
        oldestMillis = Long.MAX_VALUE;
        for (int entry = 0; entry < size; entry++) {
            if (isRecent(entry, nowMillis) || entry >= size - latest) {
                oldestMillis = Math.min(oldestMillis, words[entry * WORDS + END]);
                System.arraycopy(words, entry * WORDS, words, kept++ * WORDS, WORDS);
            }
        }
        resize(kept);
    }

    /** Writes one block of entries from this one on, and returns the first entry of the next block. */
    int write(int first, SnapshotWriter out) {
        int end = Math.min(size, first + BLOCK);
        out.writeInt(end - first);
        for (int at = first * WORDS; at < end * WORDS; at++) {
            out.writeLong(words[at]);
        }
        return end;
    }

    /** Appends a block. */
    void read(SnapshotReader in) {
        for (int left = in.readCount(); left > 0; left--) {
            append(in.readLong(), in.readLong(), in.readLong(), in.readLong());
            if ((words[(size - 1) * WORDS + RESULT] >>> 32 & 0xFF) >= OUTCOMES.size()) {
                throw in.damaged("a run ID has an unknown outcome");
            }
        }
    }
}
