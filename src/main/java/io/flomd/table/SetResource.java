package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.collection.AppendList;
import io.flomd.table.model.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.StringTokenizer;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** A set of elements, of which each holder gets one or more (FLoM protocol, set resource). */
final class SetResource extends SlotResource {
    private final String[] elements;
    private final BitSet held;
    /**
     * Index at which the search for a free element starts. It advances by one with each grant, regardless of which
     * element was granted.
     */
    private int index;
    /** Waiters that have asked for a specific element. */
    private final ElementWaiters elementWaiters = new ElementWaiters();

    SetResource(ResourceName name, long order, int lifespanMillis) {
        this(name, order, lifespanMillis, split(name.body()));
    }

    private SetResource(ResourceName name, long order, int lifespanMillis, String[] elements) {
        super(name, order, lifespanMillis, elements.length);
        this.elements = elements;
        this.held = new BitSet(elements.length);
    }

    static @Nullable Refusal refusalOf(ResourceName name) {
        int length = 0;
        for (int i = 0; i < name.body().length(); i++) {
            length = name.body().charAt(i) == '.' ? 0 : length + 1;
            if (length > MAX_ELEMENT_LENGTH) {
                return Refusal.ELEMENT_TOO_LONG;
            }
        }
        return null;
    }

    private static String[] split(String body) {
        StringTokenizer words = new StringTokenizer(body, ".");
        String[] elements = new String[words.countTokens()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = words.nextToken();
        }
        return elements;
    }

    @Override
    boolean isPossible(Claim claim) {
        if (claim.options.element() != null) {
            return demandOf(claim) == 1 && indexOf(claim) >= 0;
        }
        return demandOf(claim) == 1
                || (demandOf(claim) <= capacity()
                        && demandOf(claim) * (longestElement() + 1) <= MAX_ELEMENT_LENGTH + 1);
    }

    /** Returns the index of the element that the claim needs; -1 if it is not in the set. */
    private int indexOf(Claim claim) {
        return Arrays.asList(elements).indexOf(claim.options.element());
    }

    private int longestElement() {
        int longest = 0;
        for (String element : elements) {
            longest = Math.max(longest, element.length());
        }
        return longest;
    }

    @Override
    int demandOf(Claim claim) {
        return Math.max(1, claim.quantity);
    }

    @Override
    boolean fits(Claim claim, ApplyContext context) {
        return claim.options.element() == null ? super.fits(claim, context) : !held.get(indexOf(claim));
    }

    @Override
    boolean blocks(Claim holder, Claim claim) {
        return claim.options.element() == null || has(holder, indexOf(claim));
    }

    @Override
    List<Claim> blockersOf(Claim claim) {
        if (claim.options.element() == null) {
            return super.blockersOf(claim);
        }
        for (Claim holder : holders) {
            if (blocks(holder, claim)) {
                return List.of(holder);
            }
        }
        return List.of();
    }

    private static boolean has(Claim holder, int element) {
        boolean found = holder.value == element;
        for (int value : holder.moreValues) {
            found |= value == element;
        }
        return found;
    }

    @Override
    boolean excludes(Attachment holder, Claim claim) {
        if (claim.options.element() == null) {
            return super.excludes(holder, claim);
        }
        for (Claim own : holder.holders) {
            if (blocks(own, claim)) {
                return true;
            }
        }
        return false;
    }

    @Override
    void allocate(Claim claim, ApplyContext context) {
        claim.value = takeNext(claim);
        claim.element = elements[claim.value];
        if (claim.quantity > 1) {
            claim.moreValues = new int[claim.quantity - 1];
            StringBuilder all = new StringBuilder(claim.element);
            for (int i = 0; i < claim.moreValues.length; i++) {
                claim.moreValues[i] = takeNext(claim);
                all.append(' ').append(elements[claim.moreValues[i]]);
            }
            claim.element = all.toString();
        }
        index = (index + 1) % elements.length;
    }

    private int takeNext(Claim claim) {
        int chosen = claim.options.element() == null ? held.nextClearBit(index) : indexOf(claim);
        if (chosen >= elements.length) {
            chosen = held.nextClearBit(0);
        }
        held.set(chosen);
        return chosen;
    }

    @Override
    void reclaim(Claim claim, boolean rollback) {
        held.clear(claim.value);
        for (int value : claim.moreValues) {
            held.clear(value);
        }
    }

    @Override
    void enqueue(List<Claim> claims, ApplyContext context) {
        List<Claim> forElements = new ArrayList<>();
        List<Claim> others = new ArrayList<>();
        for (Claim claim : claims) {
            (claim.options.element() == null ? others : forElements).add(claim);
        }
        if (!forElements.isEmpty()) {
            elementWaiters.add(forElements, this::indexOf);
        }
        if (!others.isEmpty()) {
            super.enqueue(others, context);
        }
    }

    @Override
    void dequeue(Claim claim, ApplyContext context) {
        if (claim.options.element() == null) {
            super.dequeue(claim, context);
        } else {
            elementWaiters.remove(claim, indexOf(claim));
        }
    }

    @Override
    boolean hasPriorityWaiter() {
        return super.hasPriorityWaiter() || elementWaiters.hasPriority();
    }

    @Override
    int waiterCount() {
        return super.waiterCount() + elementWaiters.size();
    }

    @Override
    @Nullable
    Claim nextWaiter(ApplyContext context) {
        Claim certain = elementWaiters.first(held);
        boolean isBlocked = certain != null && hasBarrierBefore(certain.order, context);
        return NextWaiters.earlier(super.nextWaiter(context), isBlocked ? null : certain);
    }

    @Override
    int overtakesOf(Claim waiter) {
        return waiter.options.element() == null ? super.overtakesOf(waiter) : 0;
    }

    @Override
    Iterable<Claim> waitersAfter(long order) {
        Iterable<Claim> others = super.waitersAfter(order);
        return elementWaiters.size() == 0 ? others : elementWaiters.after(order, others);
    }

    @Override
    void restoreOvertakes(Claim claim, int overtakes, ApplyContext context) {
        if (claim.options.element() == null) {
            super.restoreOvertakes(claim, overtakes, context);
        }
    }

    /** @throws IllegalStateException if the set does not have that many elements */
    void take(int element) {
        if (element < 0 || element >= elements.length) {
            throw new IllegalStateException(name + " has no element " + element);
        }
        held.set(element);
    }

    @Override
    void restoreHolder(Claim claim) {
        super.restoreHolder(claim);
        if (claim.element != null) {
            take(claim.value);
        }
    }

    @Override
    void writeState(SnapshotWriter out) {
        out.writeInt(index);
    }

    @Override
    void readState(SnapshotReader in) {
        index = in.readInt();
    }

    /**
     * Waiters that have asked for a specific element. They do not keep other requests from taking the remaining
     * elements. Not thread-safe.
     */
    private static final class ElementWaiters {
        private final AppendList<Claim> all = new AppendList<>();
        /** Queues by index of the element. */
        private final Map<Integer, WaitQueue> byElement = new TreeMap<>();

        int size() {
            return all.size();
        }

        boolean hasPriority() {
            return !all.isEmpty() && all.iterator().next().hasPriority();
        }

        void add(List<Claim> waiters, ToIntFunction<Claim> elementOf) {
            all.add(waiters, claim -> claim.order);
            for (Claim waiter : waiters) {
                byElement
                        .computeIfAbsent(elementOf.applyAsInt(waiter), key -> new WaitQueue(Demand.UNITS))
                        .add(List.of(waiter), claim -> 1);
            }
        }

        void remove(Claim waiter, int element) {
            all.remove(waiter);
            WaitQueue queue = byElement.get(element);
            if (queue == null) {
                throw new IllegalStateException("no request waits for element " + element);
            }
            queue.remove(waiter);
            if (queue.isEmpty()) {
                byElement.remove(element);
            }
        }

        /** Returns the first waiter whose element is free, or null. */
        @Nullable
        Claim first(BitSet held) {
            Claim first = null;
            for (Map.Entry<Integer, WaitQueue> entry : byElement.entrySet()) {
                if (!held.get(entry.getKey())) {
                    first = NextWaiters.earlier(first, entry.getValue().first());
                }
            }
            return first;
        }

        /**
         * Returns the waiters whose order is greater than the given value, merging the waiters for specific elements
         * with {@code others}.
         */
        Iterable<Claim> after(long order, Iterable<Claim> others) {
            return () ->
                    new Merged(List.of(all.after(order, claim -> claim.order).iterator(), others.iterator()));
        }

        private static final class Merged implements Iterator<Claim> {
            private final List<Iterator<Claim>> sources;
            private final @Nullable Claim[] next;

            Merged(List<Iterator<Claim>> sources) {
                this.sources = sources;
                this.next = new Claim[sources.size()];
                for (int i = 0; i < next.length; i++) {
                    advance(i);
                }
            }

            private void advance(int source) {
                Iterator<Claim> from = sources.get(source);
                next[source] = from.hasNext() ? from.next() : null;
            }

            @Override
            public boolean hasNext() {
                return next[0] != null || next[1] != null;
            }

            @Override
            public Claim next() {
                Claim first = NextWaiters.earlier(next[0], next[1]);
                if (first == null) {
                    throw new NoSuchElementException();
                }
                advance(first == next[0] ? 0 : 1);
                return first;
            }
        }
    }
}
