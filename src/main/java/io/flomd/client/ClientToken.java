package io.flomd.client;

import io.flomd.text.TextFileDecoder;
import io.flomd.text.TokenText;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.TokenLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The credentials for a server that requires tokens. The client uses TLS, and verifies the server's host name before it
 * sends the token.
 *
 * @param caCertificate a PEM file with the authorities to trust, or null for those of the JVM
 * @param token is asked for each new connection, so that the token can be rotated
 */
public record ClientToken(@Nullable Path caCertificate, Supplier<String> token) {
    /** Returns credentials with a fixed token. */
    public static ClientToken of(@Nullable Path caCertificate, String token) {
        return new ClientToken(caCertificate, () -> token);
    }

    /** Returns credentials whose token is read from a file. Whitespace around it is ignored. */
    public static ClientToken ofFile(@Nullable Path caCertificate, Path tokenFile) {
        return new ClientToken(caCertificate, () -> read(tokenFile));
    }

    private static String read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(TokenLines.MAX_BYTES + 1);
        } catch (IOException e) {
            throw new FlomException(ReturnCode.INVALID_OPTION, "the token file cannot be read: " + e, e);
        }
        String token = TokenText.stripped(TextFileDecoder.of(bytes));
        String problem = bytes.length > TokenLines.MAX_BYTES
                ? "it has more than " + TokenLines.MAX_BYTES + " bytes"
                : TokenText.problem(token);
        if (problem != null) {
            throw new FlomException(ReturnCode.INVALID_OPTION, "the token file " + file + " is invalid: " + problem);
        }
        return token;
    }
}
