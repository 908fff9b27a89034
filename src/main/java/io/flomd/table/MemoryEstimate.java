package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.resource.TaskName;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap size of table contents in bytes, as sums of measured sizes, rounded up. A test compares them with
 * a heap below 32 GB (references of four bytes). Includes what the meters keep for each waiter.
 *
 * <p>Uses only names and counts, so that all nodes and restored tables get the same result.
 */
public final class MemoryEstimate {
    /** An unused resource, without its name and the state of its type. */
    private static final long RESOURCE = 280;

    private static final long ATTACHMENT = 232;
    private static final long HOLDER = 192;
    /** The bytes of a holder, four places in the arrays of the queue (one in use), and an entry of the meters. */
    private static final long WAITER = HOLDER + 208;
    /** A queue with its initial arrays. */
    private static final long QUEUE = 352;
    /** Three objects of a parsed name, without its bytes. */
    private static final long NAME = 112;

    /** An element of a set, without its bytes. */
    private static final long ELEMENT = 60;
    /** A number that a sequence has issued or reclaimed. */
    static final long NUMBER = 64;
    /** A timestamp that is issued or remembered, without its bytes. */
    private static final long REMEMBERED = 128;
    /** A byte of a timestamp's format. Each two bytes can be a part of their own. */
    private static final long FORMAT_BYTE = 40;
    /** Maximum characters for one byte of a format: {@code %c} becomes 24 characters. */
    private static final int FORMAT_GROWTH = 12;

    /** A path level, without its bytes. */
    private static final long LEVEL = 640;
    /** Entry of a claim among the paths of its session. */
    private static final long PATH = 192;
    /** Entry of a barrier at each path level above it. */
    private static final long BARRIER = 72;

    /** A lease with its session and the maximum number of remembered requests. */
    private static final long LEASE = 2_000;
    /** A range of skipped request numbers. The only range of a lease includes the header of its array. */
    static final long SKIPPED_NUMBERS = 32;
    /** The session of a kept lock, without its claim. */
    private static final long KEPT = 360;
    /** Includes the bytes of a kept lock, so that a release never fails for lack of memory. */
    static final long LEASE_REQUEST = KEPT + ATTACHMENT;

    private static final long ENDED_LEASE = 90;

    /** Name of a task, without its characters, and its entry among the waiting tasks. */
    private static final long TASK = 280;

    private static final long OPTIONS = 32;
    /** A text, without its characters. */
    private static final long TEXT = 56;

    /** A compound request with its lists and its entries in the session and among the ready requests. */
    private static final long COMPOUND = 560;
    /** A part with its parent, and its entries in a family, a group and the upgrades; without its texts. */
    private static final long PART = 320;
    /** A lock with children, without them. */
    static final long FAMILY = 200;

    private static final long KEPT_CHILD = 160;
    /** A token that a request names beside it. */
    private static final long TOKEN = 32;

    private MemoryEstimate() {}

    /** Returns the bytes of a compound request without its claims. Those of a part include a session that keeps it. */
    static long ofCompound(AcquireRequest request) {
        String group = request.options().group();
        long bytes = COMPOUND + ofOptions(request.options()) + ofText(request.task());
        for (RequestPart part : request.parts()) {
            ResourceName name = part.resource();
            bytes += PART + LEASE_REQUEST + ofName(name) + ofText(part.element());
            bytes += group == null ? 0 : ofText(group) + 2L * name.bytesAsText().length();
            // A child also has a filed name and the elements of its parent.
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
                    // root of the tree
                    case HIERARCHICAL -> LEVEL;
                };
    }

    /** Returns the maximum bytes of a request for this name, whether it is granted or waits, without the resource. */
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

    /** Returns the bytes of another waiter and its session's attachment. */
    public static long ofWaiter(ResourceName name) {
        return ATTACHMENT + WAITER + claimed(name);
    }

    /** Returns the bytes of an element that a timestamp resource must not issue again. */
    public static long ofRemembered(int elementLength) {
        return REMEMBERED + elementLength;
    }

    /** Returns the bytes that do not depend on names. */
    static long ofClaims(int attachments, int holders, int waiters) {
        return ATTACHMENT * attachments + HOLDER * holders + WAITER * waiters + (waiters > 0 ? QUEUE : 0);
    }

    /** Returns the bytes of a holder or waiter that depend on the requested name. */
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
        // For these types, the name and its body are the same object.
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
