package io.flomd.table.collection;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** List whose items can be removed in constant time through their {@link Link}. Not thread-safe. */
public class DoublyLinkedList<T> implements Iterable<T> {
    private @Nullable Link<T> first;
    private @Nullable Link<T> last;

    public static final class Link<T> {
        private final T item;
        private @Nullable Link<T> before;
        private @Nullable Link<T> after;

        private Link(T item) {
            this.item = item;
        }
    }

    public final Link<T> add(T item) {
        Link<T> link = new Link<>(item);
        Link<T> end = last;
        if (end == null) {
            first = link;
        } else {
            end.after = link;
            link.before = end;
        }
        last = link;
        return link;
    }

    /**
     * Removes the item of this link.
     *
     * @throws IllegalStateException if the link is null, which means that the item is not in a list
     */
    public final void remove(@Nullable Link<T> link) {
        if (link == null) {
            throw new IllegalStateException("the item is not in the list");
        }
        Link<T> before = link.before;
        Link<T> after = link.after;
        if (before == null) {
            first = after;
        } else {
            before.after = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.before = before;
        }
        link.before = null;
        link.after = null;
    }

    public final @Nullable T first() {
        return first == null ? null : first.item;
    }

    public final boolean isEmpty() {
        return first == null;
    }

    @Override
    public final Iterator<T> iterator() {
        return new Iterator<>() {
            private @Nullable Link<T> next = first;

            @Override
            public boolean hasNext() {
                return next != null;
            }

            @Override
            public T next() {
                Link<T> link = next;
                if (link == null) {
                    throw new NoSuchElementException();
                }
                next = link.after;
                return link.item;
            }
        };
    }
}
