package io.flomd.web.credential;

import io.flomd.access.AccessSubject;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The configured tokens with which clients have been allowed to lock since this server started. It tells open
 * connections that their token has been removed, and recognizes such a token when its owner renews or releases a lease.
 * Thread-safe.
 */
public final class AcceptedTokens {
    /** The number of removed tokens that are remembered. The oldest is forgotten first, and is then simply unknown. */
    static final int MAX_REMOVED = 1000;

    /** By the digest of the token, so that the time of a lookup reveals nothing about a token. */
    private final Map<ByteBuffer, Entry> entries = new ConcurrentHashMap<>();

    /** In the order of their removal. */
    private final Set<ByteBuffer> removed = new LinkedHashSet<>();

    private final Runnable onLimit;

    /** A token and its owner. If a removed token is added again, it gets a new entry. */
    static final class Entry implements AccessSubject.Token {
        final String token;
        private final String name;
        private volatile boolean isRemoved;

        private Entry(String token, String name) {
            this.token = token;
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isRemoved() {
            return isRemoved;
        }
    }

    /** @param onLimit is called for each removed token that is forgotten */
    public AcceptedTokens(Runnable onLimit) {
        this.onLimit = onLimit;
    }

    /**
     * Records the result of a check.
     *
     * @param name the owner of the token, or null if the token does not allow locking now
     * @return null if the token has never been accepted
     */
    @Nullable
    Entry update(String token, @Nullable String name) {
        ByteBuffer key = ByteBuffer.wrap(Tokens.digest(token));
        Entry known = entries.get(key);
        return Objects.equals(name, owner(known)) ? known : change(key, token, name);
    }

    private static @Nullable String owner(@Nullable Entry entry) {
        return entry == null || entry.isRemoved ? null : entry.name;
    }

    private synchronized @Nullable Entry change(ByteBuffer key, String token, @Nullable String name) {
        Entry known = entries.get(key);
        if (Objects.equals(name, owner(known))) {
            return known;
        } else if (known != null) {
            known.isRemoved = true;
        }
        if (name != null) {
            removed.remove(key);
            entries.put(key, new Entry(token, name));
        } else if (removed.add(key) && removed.size() > MAX_REMOVED) {
            ByteBuffer oldest = removed.iterator().next();
            removed.remove(oldest);
            entries.remove(oldest);
            onLimit.run();
        }
        return entries.get(key);
    }

    /** Returns the tokens that were valid at their last check. */
    List<String> current() {
        return entries.values().stream()
                .filter(entry -> !entry.isRemoved)
                .map(entry -> entry.token)
                .toList();
    }
}
