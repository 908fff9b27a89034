package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.table.collection.DoublyLinkedList;
import io.flomd.table.collection.ShrinkingMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node in the tree of a {@link HierarchicalResource}. It exists only while it or one of its descendants has a lock
 * or a waiter. In this class, "here" means this node, "above" its ancestors and "below" its descendants. See
 * {@link Resource} for the definition of a barrier.
 */
final class PathNode {
    private static final LockMode[] MODES = LockMode.values();

    final @Nullable PathNode parent;
    private final String level;
    private final ShrinkingMap<String, PathNode> children = new ShrinkingMap<>();

    final ModeCounts held = new ModeCounts();
    private @Nullable DoublyLinkedList<Claim> holders;

    final ModeCounts heldBelow = new ModeCounts();

    private @Nullable WaitQueue queue;
    private @Nullable TreeSet<PathNode> awaitedChildren;
    /**
     * The {@linkplain Claim#order order} of the first waiter on this node or any descendant; {@link Long#MAX_VALUE} if
     * there is none.
     */
    private long firstAwaited = Long.MAX_VALUE;
    /** The {@link Claim#order} of each barrier that is at the head of its queue, for this node and its descendants. */
    private NavigableSet<Long> barriers = Collections.emptyNavigableSet();

    /** The next grantable waiters of this subtree, or null if it has no waiters. */
    private @Nullable NextWaiters next;

    PathNode(@Nullable PathNode parent, String level) {
        this.parent = parent;
        this.level = level;
    }

    PathNode newChild(String childLevel) {
        PathNode child = new PathNode(this, childLevel);
        children.put(childLevel, child);
        return child;
    }

    Collection<PathNode> children() {
        return children.all().values();
    }

    @Nullable
    PathNode existingChild(String childLevel) {
        return children.get(childLevel);
    }

    /** Returns the child nodes whose subtrees have waiters, sorted by their earliest waiter. */
    Iterable<PathNode> awaitedChildren() {
        return awaitedChildren == null ? List.of() : awaitedChildren;
    }

    @Nullable
    PathNode firstAwaitedChild() {
        return awaitedChildren == null ? null : awaitedChildren.first();
    }

    /** Returns the sibling that follows this node in the parent's {@link #awaitedChildren}, or null. */
    @Nullable
    PathNode nextAwaitedSibling() {
        return parent == null || parent.awaitedChildren == null ? null : parent.awaitedChildren.higher(this);
    }

    long firstAwaited() {
        return firstAwaited;
    }

    WaitQueue queue() {
        if (queue == null) {
            queue = new WaitQueue(Demand.MODES);
        }
        return queue;
    }

    /** @param added waiters in order */
    void addWaiters(List<Claim> added) {
        Claim first = queue().first();
        if (first != null && added.get(0).order < first.order) {
            setBarrier(first.order, false);
        }
        queue().add(added, waiter -> waiter.mode.bit());
    }

    void removeWaiter(Claim waiter) {
        queue().remove(waiter);
        setBarrier(waiter.order, false);
        if (queue().isEmpty()) {
            queue = null;
        }
    }

    boolean hasWaiters() {
        return queue != null && !queue.isEmpty();
    }

    Iterable<Claim> holders() {
        return holders == null ? List.of() : holders;
    }

    void addHolder(Claim claim) {
        if (holders == null) {
            holders = new DoublyLinkedList<>();
        }
        claim.linkAtNode = holders.add(claim);
        count(claim.mode);
    }

    void removeHolder(Claim claim) {
        Objects.requireNonNull(holders).remove(claim.linkAtNode);
        claim.linkAtNode = null;
        uncount(claim.mode);
    }

    /** Counts a held mode in this node and in the subtree summaries of its ancestors. */
    void count(LockMode mode) {
        held.add(mode);
        for (PathNode above = parent; above != null; above = above.parent) {
            above.heldBelow.add(mode);
        }
    }

    void uncount(LockMode mode) {
        held.remove(mode);
        for (PathNode above = parent; above != null; above = above.parent) {
            above.heldBelow.remove(mode);
        }
    }

    /**
     * Returns the modes that are compatible with all locks on this node, its ancestors and its descendants, as a bit
     * set.
     */
    int grantableModes() {
        return compatibleHereAndAbove() & heldBelow.compatibleModes();
    }

    /** Returns the modes that are compatible with all locks on this node and its ancestors, as a bit set. */
    int compatibleHereAndAbove() {
        return compatibleAbove() & held.compatibleModes();
    }

    int compatibleAbove() {
        int modes = -1;
        for (PathNode above = parent; above != null; above = above.parent) {
            modes &= above.held.compatibleModes();
        }
        return modes;
    }

    /**
     * Whether this node or an ancestor has a barrier (a waiter that must not be overtaken) that is queued before the
     * given order. Such a barrier blocks requests for all descendants.
     */
    boolean blocksBelow(long order) {
        for (PathNode node = this; node != null; node = node.parent) {
            if (node.barrierHere() < order) {
                return true;
            }
        }
        return false;
    }

    /** Whether neither a lock nor an earlier barrier blocks the claim here. */
    boolean isGrantable(Claim claim) {
        return (grantableModes() & claim.mode.bit()) != 0
                && !isBlockedBelow(claim.order)
                && (parent == null || !parent.blocksBelow(claim.order));
    }

    /**
     * Whether this node or a descendant has a barrier (a waiter that must not be overtaken) that is queued before the
     * given order. Such a barrier blocks requests for this node.
     */
    boolean isBlockedBelow(long order) {
        return !barriers.isEmpty() && barriers.first() < order;
    }

    /** Returns the entries of {@link #barriers} that are less than the given order, in descending order. */
    Iterable<Long> barriersBefore(long order) {
        return barriers.headSet(order, false).descendingSet();
    }

    /** Whether this node, an ancestor or a descendant has a barrier, which is a waiter that must not be overtaken. */
    boolean isAroundBarrier() {
        return isBlockedBelow(Long.MAX_VALUE) || blocksBelow(Long.MAX_VALUE);
    }

    /** Whether the first waiter of this node is a barrier, which means that it must not be overtaken. */
    boolean isBarrier() {
        return barrierHere() < Long.MAX_VALUE;
    }

    /**
     * If the first waiter of this node must not be overtaken, returns its order. Otherwise returns
     * {@link Long#MAX_VALUE}.
     */
    private long barrierHere() {
        Claim head = barriers.isEmpty() || queue == null ? null : queue.first();
        return head != null && barriers.contains(head.order) ? head.order : Long.MAX_VALUE;
    }

    /** Updates derived data after a waiter has joined or left. The caller must call {@link #updateNext} afterwards. */
    void onQueueChanged(ApplyContext context) {
        updateFirstAwaited();
        updateBarrier(context);
    }

    /** Returns the first waiter of this subtree that is not blocked within the subtree, or null. */
    @Nullable
    Claim nextWaiter() {
        return next == null ? null : next.first();
    }

    /**
     * Updates {@link #nextWaiter} from here up to the root, after locks, waiters or barriers of this node have changed.
     */
    void updateNext() {
        for (PathNode node = this; node != null; node = node.parent) {
            if (node.next != null || node.queue != null) {
                node.findNext();
            }
        }
    }

    private void findNext() {
        NextWaiters waiters = openNext();
        NextWaiters ofParent = parent == null ? null : parent.openNext();
        int modesBelow = held.compatibleModes();
        int modesHere = modesBelow & heldBelow.compatibleModes();
        long barrierHere = barrierHere();
        long firstBarrier = barriers.isEmpty() ? Long.MAX_VALUE : barriers.first();
        int modes = waiters.modes() | (queue == null ? 0 : queue.demands());
        for (int left = modes; left != 0; left &= left - 1) {
            LockMode mode = MODES[Integer.numberOfTrailingZeros(left)];
            Claim here = queue == null ? null : queue.firstFit(modesHere & mode.bit());
            Claim below = (modesBelow & mode.bit()) == 0 ? null : waiters.ofChildren(mode);
            Claim first = NextWaiters.earlier(
                    here == null || here.order > firstBarrier ? null : here,
                    below == null || below.order > barrierHere ? null : below);
            waiters.set(mode, first, ofParent);
        }
        if (firstAwaited == Long.MAX_VALUE && waiters.isEmpty()) {
            next = null;
        }
    }

    private NextWaiters openNext() {
        if (next == null) {
            next = new NextWaiters();
        }
        return next;
    }

    private void updateFirstAwaited() {
        for (PathNode node = this; node != null; node = node.parent) {
            Claim head = node.queue == null ? null : node.queue.first();
            long now = head == null ? Long.MAX_VALUE : head.order;
            if (node.awaitedChildren != null && !node.awaitedChildren.isEmpty()) {
                now = Math.min(now, node.awaitedChildren.first().firstAwaited);
            }
            if (now == node.firstAwaited) {
                return;
            }
            node.moveAmongAwaited(now);
        }
    }

    private void moveAmongAwaited(long first) {
        if (parent == null) {
            firstAwaited = first;
            return;
        }
        TreeSet<PathNode> children = parent.awaitedChildren;
        if (children == null) {
            children = new TreeSet<>(Comparator.comparingLong(PathNode::firstAwaited));
        }
        // children is sorted by firstAwaited, so remove this node before changing that field, and add it back
        // afterwards.
        children.remove(this);
        firstAwaited = first;
        if (first < Long.MAX_VALUE) {
            children.add(this);
        }
        parent.awaitedChildren = children.isEmpty() ? null : children;
    }

    /**
     * Updates whether the first waiter of this node is a barrier, which must not be overtaken. Returns true if the
     * waiter has just become one.
     */
    boolean updateBarrier(ApplyContext context) {
        Claim head = queue == null ? null : queue.first();
        return head != null && setBarrier(head.order, queue().hasBarrier(context));
    }

    /**
     * Adds the waiter's order to the barriers of this node and its ancestors, or removes it. Returns true if the waiter
     * has just become a barrier.
     */
    private boolean setBarrier(long order, boolean isBarrier) {
        if (barriers.contains(order) == isBarrier) {
            return false;
        }
        for (PathNode node = this; node != null; node = node.parent) {
            if (isBarrier) {
                node.barriers = node.barriers.isEmpty() ? new TreeSet<>() : node.barriers;
                node.barriers.add(order);
            } else {
                node.barriers.remove(order);
            }
        }
        return isBarrier;
    }

    /**
     * Removes this node and then each ancestor, stopping at the first node that has a lock, a waiter or a child.
     *
     * @param onPruned receives the name of each removed node
     */
    void prune(Consumer<String> onPruned) {
        PathNode node = this;
        while (node.parent != null && node.held.isEmpty() && !node.hasWaiters() && node.children.isEmpty()) {
            node.parent.children.remove(node.level);
            onPruned.accept(node.level);
            node = node.parent;
        }
    }
}
