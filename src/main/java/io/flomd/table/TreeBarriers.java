package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.collection.DoublyLinkedList;
import io.flomd.table.collection.ShrinkingMap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the barriers (waiters that must not be overtaken) in a path tree that are waiting for locks of one session. It
 * caches its results per path, so an instance must not be used after the tree has changed.
 */
final class TreeBarriers {
    private static final long NONE = Long.MAX_VALUE;

    private final HeldPaths held;
    private final ApplyContext context;
    /** For each visited path, the {@link Claim#order} of the first barrier that waits for a lock of the session. */
    private final ShrinkingMap<PathNode, Long> firstAt = new ShrinkingMap<>();

    TreeBarriers(Attachment holder, ApplyContext context) {
        this.held = new HeldPaths(holder);
        this.context = context;
    }

    /**
     * Returns the order of the first barrier that waits for a lock of the session. Barriers on the path, its ancestors
     * and its descendants are considered. Returns {@code before} if no such barrier comes earlier.
     */
    long firstAround(PathNode path, long before) {
        long first = Math.min(before, firstAtOrAbove(path));
        Deque<PathNode> within = new ArrayDeque<>();
        for (PathNode node = path; node != null; node = within.poll()) {
            first = Math.min(first, firstAt(node));
            for (PathNode child : node.awaitedChildren()) {
                if (child.firstAwaited() >= first) {
                    // The children are sorted by their earliest waiter, so the remaining ones cannot contain an earlier
                    // barrier.
                    break;
                }
                if (child.isBlockedBelow(first)) {
                    within.push(child);
                }
            }
        }
        return first;
    }

    /**
     * Returns the order of the first barrier on the path or an ancestor that waits for a lock of the session;
     * {@link Long#MAX_VALUE} if there is none.
     */
    long firstAtOrAbove(PathNode path) {
        long first = NONE;
        for (PathNode node = path; node != null; node = node.parent) {
            first = Math.min(first, firstAt(node));
        }
        return first;
    }

    private long firstAt(PathNode node) {
        if (!node.isBarrier()) {
            return NONE;
        }
        Long known = firstAt.get(node);
        if (known == null) {
            context.steps++;
            Claim any = node.queue().first();
            Claim first = any == null ? null : node.queue().firstBarrier(context, held.compatibleAround(any.name));
            known = first == null ? NONE : first.order;
            firstAt.put(node, known);
        }
        return known;
    }

    /**
     * Finds the modes that are compatible with a session's locks in a tree. It caches its results per path, so an
     * instance must not be used after the locks have changed.
     */
    static final class HeldPaths {
        private static final int ALL = -1;

        private final NavigableMap<ResourceName, DoublyLinkedList<Claim>> holders;
        /** Compatible modes by path. */
        private final ShrinkingMap<ResourceName, Integer> known = new ShrinkingMap<>();

        HeldPaths(Attachment holder) {
            this.holders = holder.holders.byPath();
        }

        /**
         * Returns the modes that are compatible with all locks of the session on, above and below the path, as a bit
         * set.
         */
        int compatibleAround(ResourceName path) {
            String text = path.bytesAsText();
            int modes = compatibleWith(path, holders.get(path));
            for (int end = text.indexOf('/', 1); end >= 0; end = text.indexOf('/', end + 1)) {
                ResourceName above = ResourceName.ofPath(text.substring(0, end));
                modes &= compatibleWith(above, holders.get(above));
            }
            // The character '0' directly follows '/' in ASCII, so the range from path + "/" to path + "0" contains
            // exactly the descendants of the path.
            NavigableMap<ResourceName, DoublyLinkedList<Claim>> below =
                    holders.subMap(ResourceName.ofPath(text + '/'), true, ResourceName.ofPath(text + '0'), false);
            for (Map.Entry<ResourceName, DoublyLinkedList<Claim>> entry : below.entrySet()) {
                modes &= compatibleWith(entry.getKey(), entry.getValue());
            }
            return modes;
        }

        private int compatibleWith(ResourceName path, @Nullable DoublyLinkedList<Claim> onPath) {
            if (onPath == null) {
                return ALL;
            }
            Integer modes = known.get(path);
            if (modes == null) {
                modes = ALL;
                for (Claim holder : onPath) {
                    modes &= holder.mode.compatibleModes();
                }
                known.put(path, modes);
            }
            return modes;
        }
    }
}
