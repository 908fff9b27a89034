package io.flomd.admin;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.springframework.http.MediaType;
import org.springframework.web.reactive.function.server.ServerRequest;

/** The formats of a lock listing, and the content negotiation that chooses between them. */
enum ListingFormat {
    JSON(MediaType.APPLICATION_JSON, JsonListing::new),
    TEXT(new MediaType(MediaType.TEXT_PLAIN, StandardCharsets.UTF_8), TextListing::new);

    @SuppressWarnings("ImmutableEnumChecker") // media types are immutable
    private final MediaType type;

    @SuppressWarnings("ImmutableEnumChecker") // a stateless function
    private final Supplier<BiFunction<LockPages.Page, Boolean, String>> writers;

    /**
     * @param writers creates the writer for one listing; the writer receives each page and whether it is the last one
     */
    ListingFormat(MediaType type, Supplier<BiFunction<LockPages.Page, Boolean, String>> writers) {
        this.type = type;
        this.writers = writers;
    }

    MediaType type() {
        return type;
    }

    Iterator<String> listing(Iterator<LockPages.Page> pages) {
        BiFunction<LockPages.Page, Boolean, String> writer = writers.get();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return pages.hasNext();
            }

            @Override
            public String next() {
                LockPages.Page page = pages.next();
                return writer.apply(page, !pages.hasNext());
            }
        };
    }

    static boolean isAcceptable(ServerRequest request) {
        List<MediaType> accepted = request.headers().accept();
        return accepted.isEmpty() || JSON.weight(accepted) > 0 || TEXT.weight(accepted) > 0;
    }

    /** Returns the format that the client prefers; JSON by default. */
    static ListingFormat of(ServerRequest request) {
        List<MediaType> accepted = request.headers().accept();
        return TEXT.weight(accepted) > JSON.weight(accepted) ? TEXT : JSON;
    }

    /**
     * Returns how strongly the client prefers this format, or 0 if it does not accept it. The quality value decides,
     * and a more specific media range breaks ties.
     */
    private double weight(List<MediaType> accepted) {
        return accepted.stream()
                .filter(range -> range.includes(type))
                .max(Comparator.comparingInt(ListingFormat::closeness))
                .map(range -> range.getQualityValue() == 0 ? 0 : range.getQualityValue() + 0.0001 * closeness(range))
                .orElse(0.0);
    }

    private static int closeness(MediaType range) {
        if (range.isWildcardType()) {
            return 0;
        }
        return range.isWildcardSubtype() ? 1 : 2;
    }
}
