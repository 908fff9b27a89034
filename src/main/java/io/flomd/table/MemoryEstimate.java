package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.resource.TaskName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.RequestPart;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap size of the table's contents in bytes. The constants are measured object sizes, rounded up, for a
 * heap below 32 GB (four-byte references). {@code MemoryEstimateTest} compares them with the real heap. The estimate
 * includes what the metrics store for each waiter.
 *
 * <p>The estimate depends only on names and counts, so all nodes and restored tables get the same result.
 */
public final class MemoryEstimate {
    /** Size of an unused resource, excluding its name and its type-specific state. */
    private static final long RESOURCE = 280;

    private static final long ATTACHMENT = 232;
    private static final long HOLDER = 192;
    /** Size of a waiter: a claim, up to four slots in the arrays of the queue, and an entry in the metrics. */
    private static final long WAITER = HOLDER + 208;
    /** Size of a wait queue with its initial arrays. */
    private static final long QUEUE = 352;
    /** Size of the three objects of a parsed name, excluding its characters. */
    private static final long NAME = 112;

    /** Size of one element of a set, excluding its characters. */
    private static final long ELEMENT = 60;
    /** Size of one value that a sequence has issued or that was rolled back. */
    static final long NUMBER = 64;
    /** Size of an issued or remembered timestamp, excluding its characters. */
    private static final long REMEMBERED = 128;
    /** Size per byte of a timestamp format. In the worst case, every two bytes are parsed into a separate object. */
    private static final long FORMAT_BYTE = 40;
    /** Maximum number of output characters per byte of a format: the two bytes {@code %c} expand to 24 characters. */
    private static final int FORMAT_GROWTH = 12;

    /** Size of one node of a path tree, excluding the characters of its name. */
    private static final long LEVEL = 640;
    /** Size of a claim's entry in its session's index of paths. */
    private static final long PATH = 192;
    /**
     * Size of one index entry for a barrier (a waiter that must not be overtaken). Each ancestor of the barrier's path
     * has such an entry.
     */
    private static final long BARRIER = 72;

    /** Size of a lease with its session and the maximum number of remembered requests. */
    private static final long LEASE = 2_000;
    /**
     * Size of one range of skipped request numbers. It includes the array header, because a lease may have only one
     * range.
     */
    static final long SKIPPED_NUMBERS = 32;
    /** Size of the internal session of a kept lock, excluding its claim. */
    private static final long KEPT = 360;
    /**
     * Size of a lease request. It includes the memory needed to keep the lock for its keep time, so that a release
     * never fails for lack of memory.
     */
    static final long LEASE_REQUEST = KEPT + ATTACHMENT;

    private static final long ENDED_LEASE = 90;

    /** Size of a task name and its entry in {@link WaitingTasks}, excluding its characters. */
    private static final long TASK = 280;

    private static final long OPTIONS = 32;
    /** Size of a string, excluding its characters. */
    private static final long TEXT = 56;

    /** Size of a compound request with its lists and index entries. */
    private static final long COMPOUND = 560;
    /** Size of one part of a compound request with its index entries, excluding its strings. */
    private static final long PART = 320;
    /** Size of the record of a parent lock, excluding its children. */
    static final long FAMILY = 200;

    /** Size of the record by which a release finds a stopping lock. */
    static final long STOPPING = 112;

    private static final long KEPT_CHILD = 160;
    /** Size of one token in {@link Compound#beside}. */
    private static final long TOKEN = 32;

    private MemoryEstimate() {}

    /**
     * Returns the size of a compound request, excluding its claims. For each part, the size includes the memory needed
     * to keep that lock after its release.
     */
    static long ofCompound(AcquireRequest request) {
        String group = request.options().group();
        long bytes = COMPOUND + ofOptions(request.options()) + ofText(request.task());
        for (RequestPart part : request.parts()) {
            ResourceName name = part.resource();
            bytes += PART + LEASE_REQUEST + ofName(name) + ofText(part.element());
            bytes += group == null ? 0 : ofText(group) + 2L * name.bytesAsText().length();
            // A child lock also stores its internal name and the elements that it inherits.
            bytes += part.parent() == null ? 0 : 2 * ofName(name) + 2 * TEXT;
        }
        Compound compound = request.compound();
        return bytes + (compound == null ? 0 : TOKEN * compound.beside().size());
    }

    static long ofKeptChild(ResourceName name) {
        return KEPT_CHILD + ofName(name);
    }

    static long ofEndReason(String reason) {
        return OPTIONS + ofText(reason);
    }

    /** Returns the bytes of a new resource without holders and waiters. */
    public static long ofResource(ResourceName name) {
        return RESOURCE
                + ofName(name)
                + switch (name.type()) {
                    case SIMPLE, NUMERIC, SEQUENCE -> 0;
                    case SET ->
                        ELEMENT * countElements(name.body()) + name.body().length();
                    case TIMESTAMP -> FORMAT_BYTE * name.body().length();
                    // The root node of the tree.
                    case HIERARCHICAL -> LEVEL;
                };
    }

    /**
     * Returns the maximum number of bytes that a request for this name needs, whether it is granted or waiting. The
     * resource itself is not included.
     */
    public static long ofRequest(ResourceName name) {
        long max = ATTACHMENT + QUEUE + WAITER + claimed(name);
        return switch (name.type()) {
            case SIMPLE, NUMERIC, SET -> max;
            case SEQUENCE -> max + NUMBER;
            case TIMESTAMP -> max + 2 * longestElement(name);
            case HIERARCHICAL -> max + LEVEL * name.levels() + name.body().length();
        };
    }

    /** Returns the bytes of a resource with one lock and its session's attachment. */
    public static long ofLockedResource(ResourceName name) {
        return ofResource(name) + ATTACHMENT + HOLDER + claimed(name);
    }

    /** Returns the bytes that one additional waiter needs, including the attachment of its session to the resource. */
    public static long ofWaiter(ResourceName name) {
        return ATTACHMENT + WAITER + claimed(name);
    }

    /**
     * Returns the bytes that a timestamp resource needs to remember one issued value, so that it does not issue the
     * value again.
     */
    public static long ofRemembered(int elementLength) {
        return REMEMBERED + elementLength;
    }

    /** Returns the size of attachments, holders and waiters, excluding their names. */
    static long ofClaims(int attachments, int holders, int waiters) {
        return ATTACHMENT * attachments + HOLDER * holders + WAITER * waiters + (waiters > 0 ? QUEUE : 0);
    }

    /** Returns the part of a holder's or waiter's size, in bytes, that depends on the requested name. */
    static long claimed(ResourceName name) {
        return ofName(name) + (name.type() == ResourceType.HIERARCHICAL ? PATH + QUEUE + BARRIER * name.levels() : 0);
    }

    static long ofTask(String task) {
        long bytes = 0;
        for (@Nullable String name = task; name != null; name = TaskName.outerOf(name)) {
            bytes += TASK + name.length();
        }
        return bytes;
    }

    static long ofOptions(AcquireOptions options) {
        if (options.equals(AcquireOptions.NONE)) {
            return 0;
        }
        return OPTIONS + ofText(options.group()) + ofText(options.element()) + ofText(options.reason());
    }

    private static long ofText(@Nullable String text) {
        return text == null ? 0 : TEXT + 2L * text.length();
    }

    public static long ofLease() {
        return LEASE;
    }

    static long ofLeases(int leases, int requests, int kept, int ended) {
        return LEASE * leases + LEASE_REQUEST * requests + KEPT * kept + ENDED_LEASE * ended;
    }

    /** Returns the bytes of all path levels, without the root. */
    static long ofLevels(int levels, long bytesOfLevels) {
        return LEVEL * levels + bytesOfLevels;
    }

    static long longestElement(ResourceName name) {
        return ofRemembered(Math.min(FORMAT_GROWTH * name.body().length(), SlotResource.MAX_ELEMENT_LENGTH));
    }

    private static long ofName(ResourceName name) {
        // For simple and set resources, the name and ResourceName.body share one string, so its characters are counted
        // only once.
        boolean isBody = name.type() == ResourceType.SIMPLE || name.type() == ResourceType.SET;
        return NAME + (isBody ? 1L : 2L) * name.bytesAsText().length();
    }

    private static int countElements(String body) {
        int count = 1;
        for (int dot = body.indexOf('.'); dot >= 0; dot = body.indexOf('.', dot + 1)) {
            count++;
        }
        return count;
    }
}
