package io.flomd.engine;

import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.Parent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Secret of a lease. The client chooses it, and every client that knows it controls the locks. A secret must therefore
 * never be logged or displayed, even if it is invalid.
 */
public final class LeaseSecret {
    public static final String FORM = "[A-Za-z0-9_-]{22,64}";
    /** Describes {@link #FORM} in error messages. */
    public static final String ALLOWED = "22 to 64 letters, digits, _ or -, such as a random UUID";

    private static final Pattern SECRETS = Pattern.compile(FORM);

    private LeaseSecret() {}

    /**
     * Parses a reference to a parent lock, which is a fencing token or a lease secret. Returns null if the text is
     * neither.
     */
    public static @Nullable Parent parentOf(String text, boolean isOptional) {
        if (isValid(text)) {
            return new Parent(0, keyOf(text), isOptional);
        }
        try {
            return new Parent(Long.parseLong(text), null, isOptional);
        } catch (IllegalArgumentException neither) {
            return null;
        }
    }

    public static boolean isValid(String text) {
        return SECRETS.matcher(text).matches();
    }

    /** Returns the key of the lease in the lock table, a hash of the secret. */
    public static LeaseKey keyOf(String secret) {
        try {
            ByteBuffer hash = ByteBuffer.wrap(
                    MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.US_ASCII)));
            return new LeaseKey(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
