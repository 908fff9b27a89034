package io.flomd.client.connection;

import io.flomd.client.ClientToken;
import io.flomd.client.FlomException;
import io.flomd.client.transport.TcpTransport;
import io.flomd.text.EscapedText;
import io.flomd.text.TokenText;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.TokenLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Presents a {@link ClientToken} on a new TLS connection. */
record TokenExchange(Supplier<String> token) {
    /** Sends the token, and throws unless the server accepts it. */
    void presentTo(TcpTransport server) throws IOException {
        server.write((TokenLines.TOKEN + current() + "\n").getBytes(StandardCharsets.US_ASCII));
        InputStream in = server.stream().getInputStream();
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= ' ' && line.length() < TokenLines.MAX_BYTES; next = in.read()) {
            line.append((char) next);
        }
        String answer = line.toString();
        if (answer.startsWith(TokenLines.DENIED)) {
            throw new FlomException(
                    ReturnCode.INVALID_OPTION,
                    "server " + server.server() + " rejected the token: "
                            + EscapedText.plain(answer.substring(TokenLines.DENIED.length())));
        } else if (!answer.equals(TokenLines.ACCEPTED)) {
            throw new IOException("it did not answer the token; it may be stopping");
        }
    }

    private String current() {
        String text;
        try {
            text = TokenText.stripped(token.get());
        } catch (RuntimeException e) {
            throw e instanceof FlomException known
                    ? known
                    : new FlomException(ReturnCode.INVALID_OPTION, "the token is not available: " + e, e);
        }
        String problem = TokenText.problem(text);
        if (problem != null) {
            throw new FlomException(ReturnCode.INVALID_OPTION, "the token is invalid: " + problem);
        }
        return text;
    }
}
