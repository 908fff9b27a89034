package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.TwinNames;
import io.flomd.table.collection.Items;
import io.flomd.table.model.JobPause;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The pauses of scheduled jobs. They are apart from the jobs' records, because a path also covers jobs that appear
 * later. The public methods only read.
 */
public final class JobPauses {
    public static final int MAX_PAUSES = 1_000;

    /** A pause with the longest reason. */
    private static final long PAUSE_BYTES = 800;

    private final JobMemory memory;
    private final Map<String, JobPause> byWords = new TreeMap<>();

    JobPauses(JobMemory memory) {
        this.memory = memory;
    }

    /** Returns the pause that was ordered for exactly this name or a twin of it, or null. */
    public @Nullable JobPause of(ResourceName name, long nowMillis) {
        return find(TwinNames.wordsOf(name), nowMillis);
    }

    /** Returns the pause of the job or of a path above it that ends last, or null. */
    public @Nullable JobPause covering(ResourceName job, long nowMillis) {
        JobPause last = null;
        String words = byWords.isEmpty() ? "" : TwinNames.wordsOf(job);
        for (int end = words.length(); end > 0; end = words.lastIndexOf('/', end - 1)) {
            JobPause pause = find(words.substring(0, end), nowMillis);
            last = pause != null && (last == null || pause.untilMillis() > last.untilMillis()) ? pause : last;
        }
        return last;
    }

    private @Nullable JobPause find(String words, long nowMillis) {
        JobPause pause = byWords.get(words);
        return pause == null || pause.untilMillis() <= nowMillis ? null : pause;
    }

    /** Whether the table has room for a pause of this name, if it drops those that have ended. */
    public boolean hasRoomFor(ResourceName name, long nowMillis) {
        return byWords.containsKey(TwinNames.wordsOf(name))
                || Items.any(byWords.values(), pause -> pause.untilMillis() <= nowMillis)
                || (byWords.size() < MAX_PAUSES && memory.hasRoomFor(bytesOf(name)));
    }

    void apply(JobPause pause, long nowMillis) {
        boolean fits = hasRoomFor(pause.name(), nowMillis);
        for (JobPause old : List.copyOf(byWords.values())) {
            if (old.untilMillis() <= nowMillis) {
                remove(old.name());
            }
        }
        remove(pause.name());
        if (fits && pause.untilMillis() > nowMillis) {
            add(pause);
        }
    }

    void add(JobPause pause) {
        byWords.put(TwinNames.wordsOf(pause.name()), pause);
        memory.add(bytesOf(pause.name()));
    }

    private void remove(ResourceName name) {
        JobPause removed = byWords.remove(TwinNames.wordsOf(name));
        memory.add(removed == null ? 0 : -bytesOf(removed.name()));
    }

    Collection<JobPause> all() {
        return byWords.values();
    }

    private static long bytesOf(ResourceName name) {
        return PAUSE_BYTES + 3L * name.bytesAsText().length();
    }
}
