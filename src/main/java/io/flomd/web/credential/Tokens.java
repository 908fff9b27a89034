package io.flomd.web.credential;

import io.flomd.access.AccessSubject;
import io.flomd.text.TextFileDecoder;
import io.flomd.text.TokenText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

/** The bearer tokens that are configured for each role. Thread-safe. */
public record Tokens(List<Source> sources, @Nullable NamedClients clients, AcceptedTokens accepted) {
    /** A verified token and what it allows. */
    record Owner(AccessSubject.Token token, Set<Role> roles) {}

    public Tokens(List<Source> sources) {
        this(sources, null, new AcceptedTokens(() -> {}));
    }

    public Tokens {
        sources = List.copyOf(sources);
    }

    /** Reads the token files once, so that the log reports missing tokens at startup. Does not block. */
    @SuppressWarnings(
            "FutureReturnValueIgnored") // the result is not needed, because each request reads the token files again
    public void reload() {
        rolesOf("");
    }

    /**
     * Returns the roles that this token grants, or an empty set if the token is unknown. The comparison takes constant
     * time, so timing does not reveal how much of a token is correct.
     */
    public CompletableFuture<Set<Role>> rolesOf(String token) {
        byte[] digest = digest(token);
        CompletableFuture<Set<Role>> found = CompletableFuture.completedFuture(EnumSet.noneOf(Role.class));
        for (Source source : sources) {
            found = found.thenCombine(source.token().get(), (roles, expected) -> {
                if (!expected.isEmpty() && MessageDigest.isEqual(digest, digest(expected))) {
                    roles.add(source.role());
                }
                return roles;
            });
        }
        return found;
    }

    /** Identifies a token that is configured, or that has been removed after it was used. */
    CompletableFuture<Optional<Owner>> ownerOf(String token) {
        String client = clients == null ? null : clients.nameOf(token);
        return client != null
                ? CompletableFuture.completedFuture(ownerOf(token, client, Set.of(Role.CLIENT)))
                : rolesOf(token)
                        .thenApply(roles -> ownerOf(token, Role.first(roles).word(), roles));
    }

    private Optional<Owner> ownerOf(String token, String name, Set<Role> roles) {
        AccessSubject.Token known = accepted.update(token, Role.CLIENT.isIn(roles) ? name : null);
        if (roles.isEmpty()) {
            return Optional.ofNullable(known).map(removed -> new Owner(removed, Set.of(Role.CLIENT)));
        }
        return Optional.of(new Owner(known == null || !Role.CLIENT.isIn(roles) ? () -> name : known, roles));
    }

    /** Checks the tokens again that clients have used, because an open connection does not repeat its token. */
    @SuppressWarnings("FutureReturnValueIgnored") // the check records its result
    public void findRemoved() {
        accepted.current().forEach(this::ownerOf);
    }

    /** Returns a fingerprint, which does not reveal the token. */
    static long fingerprint(String token) {
        return ByteBuffer.wrap(digest(token)).getLong();
    }

    public boolean has(Role role) {
        return sources.stream()
                .anyMatch(source -> source.role() == role && source.isSet().getAsBoolean());
    }

    static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /**
     * Source of a role's token: the configuration, a file or the service itself. Thread-safe.
     *
     * @param token returns the current token; empty if there is none
     * @param isSet whether a token is configured for the role, even if it cannot be read at the moment
     */
    public record Source(Role role, Supplier<CompletableFuture<String>> token, BooleanSupplier isSet) {
        /** Valid tokens: long enough to be hard to guess, and made of characters that an HTTP header allows. */
        public static final Pattern TOKEN = Pattern.compile("[!-~]{16,256}");

        private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

        private static final Logger LOG = LoggerFactory.getLogger(Source.class);

        /** Returns the source of a configured token, which may be empty. */
        public static Source ofText(Role role, String token) {
            warnOfQuotes(role, token);
            return ofMemory(role, () -> token);
        }

        public static Source ofHost(LocalOperatorToken token) {
            return ofMemory(Role.OPERATOR, token::token);
        }

        private static Source ofMemory(Role role, Supplier<String> text) {
            return new Source(
                    role,
                    () -> CompletableFuture.completedFuture(text.get()),
                    () -> !text.get().isEmpty());
        }

        /** Returns a source that reads the token from a file. Whitespace around the token is ignored. */
        public static Source ofFile(Role role, Path file) {
            TokenFile read = new TokenFile(role, file, Schedulers.boundedElastic()::schedule, READ_TIMEOUT);
            return new Source(role, read::token, () -> true);
        }

        /**
         * Logs a warning if the token is enclosed in quotes, because the user probably expected a shell to remove them.
         * The token itself is not logged.
         */
        static void warnOfQuotes(Role role, String token) {
            if (TextFileDecoder.isQuoted(token)) {
                LOG.warn("the {} token is enclosed in quotes, which are treated as part of the token", role.word());
            }
        }
    }

    /**
     * A token file, which may be replaced at any time. If reading the file hangs, the last token that was read stays
     * valid. Requests wait until that read times out, and later requests use the last token without waiting.
     * Thread-safe.
     */
    static final class TokenFile {
        private static final Logger LOG = LoggerFactory.getLogger(TokenFile.class);

        private static final int MAX_FILE = 4_096;

        private final Role role;
        private final Path path;
        private final Executor readers;
        private final Duration timeout;
        /** The token that was read last; empty if the file had no valid token. */
        private volatile String token = "";
        /** Reason why the token is invalid; empty if it is valid or was not read yet. */
        private String problem = "";
        /** Result of the current read; null if there is none. */
        private @Nullable CompletableFuture<String> reading;

        /** @param readers executor that reads the file; one of its threads is blocked while the disk hangs */
        TokenFile(Role role, Path path, Executor readers, Duration timeout) {
            this.role = role;
            this.path = path;
            this.readers = readers;
            this.timeout = timeout;
        }

        /**
         * Returns the current token, or an empty string if there is none. This method reads the file on every call
         * instead of checking its modification time. That time can stay the same when the content changes, for example
         * if a copy preserves it or if two writes happen within one clock tick.
         */
        synchronized CompletableFuture<String> token() {
            if (reading == null) {
                CompletableFuture<String> found = new CompletableFuture<>();
                reading = found.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionallyAsync(late -> lastToken(), readers);
                readers.execute(() -> read(found));
            }
            return reading;
        }

        private String lastToken() {
            LOG.warn("cannot read {}: keeping the previous {} token", path, role.word());
            return token;
        }

        private void read(CompletableFuture<String> found) {
            String text = "";
            String now;
            try (InputStream in = Files.newInputStream(path)) {
                byte[] bytes = in.readNBytes(MAX_FILE + 1);
                String stripped = TokenText.stripped(TextFileDecoder.of(bytes));
                now = bytes.length > MAX_FILE ? "it has more than " + MAX_FILE + " bytes" : problemOf(stripped);
                text = now.isEmpty() ? stripped : "";
            } catch (IOException | RuntimeException e) {
                now = e.toString();
            }
            note(text, now);
            found.complete(text);
        }

        private static String problemOf(String text) {
            if (Tokens.Source.TOKEN.matcher(text).matches()) {
                return "";
            }
            String problem = TokenText.problem(text);
            return problem != null ? problem : "it has " + text.length() + " characters; expected 16 to 256";
        }

        private synchronized void note(String text, String now) {
            reading = null;
            if (!text.equals(token) || !now.equals(problem)) {
                token = text;
                problem = now;
                if (text.isEmpty()) {
                    LOG.warn("{} contains no valid {} token: {}", path, role.word(), now);
                } else {
                    LOG.info("loaded the {} token from {}", role.word(), path);
                    Tokens.Source.warnOfQuotes(role, text);
                }
            }
        }
    }
}
