package io.flomd.admin.api;

import io.flomd.table.model.ViewCursor;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sort order of a paged list. Items are sorted by a number, and ties are broken by a unique key.
 *
 * @param word value of the query parameter that selects this order
 * @param number null to sort by the key only
 * @param reader converts a text to a key; returns null if the text is invalid
 * @param descending whether the largest number comes first. If {@code number} is null, the largest key comes first
 */
record PageOrder<T, K extends Comparable<K>>(
        String word,
        @Nullable ToLongFunction<T> number,
        Function<T, K> key,
        Function<String, @Nullable K> reader,
        boolean descending)
        implements Comparator<T> {
    /**
     * One page: its items, the total number of matching items, and the cursor of the next page (null on the last page).
     */
    record Page<T>(List<T> items, int total, @Nullable String next) {}

    static final ApiParameter<String> DIRECTION = ApiParameter.choice(
            "order",
            "asc, or desc for the largest first; by default asc for names and ids, desc for others",
            List.of("asc", "desc"));

    static <T, K extends Comparable<K>> PageOrder<T, K> of(
            ApiRequest request, ApiParameter<PageOrder<T, K>> sort, PageOrder<T, K> defaultOrder) {
        PageOrder<T, K> order = request.find(sort).orElse(defaultOrder);
        boolean descending = request.find(DIRECTION).map("desc"::equals).orElse(order.number != null);
        return new PageOrder<>(order.word, order.number, order.key, order.reader, descending);
    }

    @Override
    public int compare(T one, T other) {
        return compare(one, numberOf(other), key.apply(other));
    }

    private int compare(T one, long otherNumber, K otherKey) {
        int byNumber = Long.compare(numberOf(one), otherNumber);
        int order = byNumber == 0 ? key.apply(one).compareTo(otherKey) : byNumber;
        return descending && (byNumber != 0 || number == null) ? -order : order;
    }

    private long numberOf(T item) {
        return number == null ? 0 : number.applyAsLong(item);
    }

    /**
     * Returns the requested page. The rows must be sorted by key. A bounded heap selects the page, so the rows are
     * never sorted as a whole.
     */
    Page<T> page(ApiRequest request, Collection<T> rows, Predicate<T> wanted) {
        int max = ResourceHandlers.limit(request);
        Predicate<T> after = request.find(Cursor.PARAMETER).map(this::after).orElse(item -> true);
        boolean isPresorted = number == null && !descending;
        PriorityQueue<T> heap = new PriorityQueue<>(max + 1, reversed());
        int total = 0;
        boolean hasMore = false;
        for (T item : rows) {
            if (wanted.test(item)) {
                total++;
                // If the rows are already in the requested order and the page is full, the remaining rows are only
                // counted and not added to the heap.
                if (!(isPresorted && hasMore) && after.test(item)) {
                    hasMore |= heap.size() == max;
                    offer(heap, max, item);
                }
            }
        }
        return new Page<>(heap.stream().sorted(this).toList(), total, hasMore ? cursorAfter(heap.element()) : null);
    }

    /**
     * Adds the item to the heap, and keeps only the {@code max} items that come first in the sort order. The head of
     * the heap is the kept item that comes last.
     */
    private void offer(PriorityQueue<T> heap, int max, T item) {
        if (heap.size() < max) {
            heap.add(item);
        } else if (compare(item, heap.element()) < 0) {
            heap.add(item);
            heap.remove();
        }
    }

    private String cursorAfter(T item) {
        return new Cursor(numberOf(item), key.apply(item).toString()).toString();
    }

    private Predicate<T> after(Cursor cursor) {
        K after = reader.apply(cursor.text());
        if (after == null) {
            throw cursor.unknown();
        }
        return item -> compare(item, cursor.number(), after) > 0;
    }

    @Override
    public String toString() {
        return word;
    }

    /**
     * Marks the last item of a page, so that the next page can start after it. The number is the item's sort value or
     * index, and the text is its name, id or kind.
     */
    record Cursor(long number, String text) {
        static final ApiParameter<Cursor> PARAMETER = new ApiParameter<>(
                "cursor",
                "The value of next on the previous page; without it, the first page is returned",
                "the value of next on the previous page",
                false,
                ApiParameter.schema("string"),
                Cursor::parse);

        private static @Nullable Cursor parse(String text) {
            try {
                String plain = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
                int space = plain.indexOf(' ');
                return space < 0
                        ? null
                        : new Cursor(Long.parseLong(plain.substring(0, space)), plain.substring(space + 1));
            } catch (IllegalArgumentException e) {
                return null;
            }
        }

        /** Returns a cursor for a position in a table view. The text can be read back with {@link #detail}. */
        static Cursor of(ViewCursor position, Object text) {
            return new Cursor(position.number(), position.kind() + " " + text);
        }

        /** @throws ApiProblem if the cursor was not created from a position in a table view */
        ViewCursor.Kind kind() {
            return Arrays.stream(ViewCursor.Kind.values())
                    .filter(kind -> text.startsWith(kind + " "))
                    .findFirst()
                    .orElseThrow(this::unknown);
        }

        String detail() {
            return text.substring(text.indexOf(' ') + 1);
        }

        /** Returns the error for a cursor that belongs to a different list. */
        ApiProblem unknown() {
            return ApiProblem.parameter(PARAMETER.name(), toString(), PARAMETER.allowed());
        }

        @Override
        public String toString() {
            byte[] plain = (number + " " + text).getBytes(StandardCharsets.UTF_8);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(plain);
        }
    }
}
