package io.flomd.journal;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Remembers details of held or waiting requests, such as the client's reason, because the lock table's later effects do
 * not include them. When too many requests are remembered, all requests of the least recently active session are
 * evicted. Not thread-safe.
 */
final class OpenRequests {
    static final int MAX = 50_000;

    /** Matches the parent's token, which {@link ResourceName#under} inserts into the name of a child lock. */
    private static final Pattern PARENT_TOKEN = Pattern.compile("~[0-9]+(?=/|$)");

    private final Map<SessionId, Map<Long, Request>> bySession = new LinkedHashMap<>(16, 0.75f, true);
    private final Runnable onEviction;
    private int size;

    OpenRequests(Runnable onEviction) {
        this.onEviction = onEviction;
    }

    /**
     * The remembered details of one request. A request is remembered only if it has options, asks for several locks,
     * has a parent lock, or had to wait.
     */
    static final class Request {
        final AcquireOptions options;
        private final List<ResourceName> names;
        private final int locks;

        /** Number of locks that the client has received and not released. */
        int held;
        /** Whether this is a compound request that has not been granted all its locks yet. */
        boolean isIncomplete;
        /** Start of the latest wait. */
        long waitingSinceMicros;
        /**
         * Fencing token of the last lock that the request had to wait for. {@link #awaited} is the name under which the
         * lock table stores that lock.
         */
        long token;

        @Nullable
        ResourceName awaited;

        Request(AcquireRequest request, long sinceMicros) {
            this(
                    request.options(),
                    request.parts().stream().map(RequestPart::resource).toList(),
                    request.parts().size(),
                    sinceMicros);
            isIncomplete = request.compound() != null;
        }

        private Request(AcquireOptions options, List<ResourceName> names, int locks, long sinceMicros) {
            this.options = options;
            this.names = names;
            this.locks = locks;
            this.waitingSinceMicros = sinceMicros;
            this.held = locks;
        }

        /**
         * Returns a copy of this request that covers only the given lock. When a lock is kept after its client has
         * released it, a separate session holds the lock, and this copy describes that session's request.
         */
        Request keeping(ResourceName filed) {
            Request kept = new Request(options, List.of(requested(filed)), locks, waitingSinceMicros);
            kept.held = 1;
            return kept;
        }

        /**
         * Returns the name that the client requested. For a child lock, it differs from the name under which the table
         * stores the lock.
         */
        ResourceName requested(ResourceName filed) {
            if (names.contains(filed)) {
                return filed;
            }
            String text = filed.text();
            for (Matcher token = PARENT_TOKEN.matcher(text); token.find(); ) {
                String path = text.substring(0, token.start()) + text.substring(token.end());
                for (ResourceName name : names) {
                    if (path.equals(name.text())
                            || path.equals("/" + name.text().replace('\\', '_'))) {
                        return name;
                    }
                }
            }
            return filed;
        }

        Span.Origin origin(ResourceName filed) {
            return new Span.Origin(options, locks, !names.contains(filed));
        }
    }

    @Nullable
    Request find(SessionId session, long number) {
        Map<Long, Request> requests = size == 0 ? null : bySession.get(session);
        return requests == null ? null : requests.get(number);
    }

    void add(SessionId session, long number, Request request) {
        if (bySession.computeIfAbsent(session, added -> new HashMap<>(2)).put(number, request) == null) {
            size++;
        }
        if (size > MAX) {
            Iterator<Map<Long, Request>> eldest = bySession.values().iterator();
            size -= eldest.next().size();
            eldest.remove();
            onEviction.run();
        }
    }

    void remove(SessionId session, long number) {
        Map<Long, Request> requests = bySession.get(session);
        if (requests != null && requests.remove(number) != null) {
            size--;
            if (requests.isEmpty()) {
                bySession.remove(session);
            }
        }
    }

    void remove(SessionId session) {
        Map<Long, Request> requests = bySession.remove(session);
        size -= requests == null ? 0 : requests.size();
    }

    int size() {
        return size;
    }
}
