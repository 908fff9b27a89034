package io.flomd.wire;

/**
 * The lines with which a client presents its token, between the TLS handshake and the first message. They are not
 * messages, so they never appear in a trace.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TokenLines {
    /** Precedes the token. No message begins with this letter. */
    public static final String TOKEN = "TOKEN ";

    public static final String ACCEPTED = "OK";

    /** Precedes the reason for a refusal. */
    public static final String DENIED = "DENIED ";

    /** Maximum length of a line. It equals the limit for HTTP headers, so that an identity provider's token fits. */
    public static final int MAX_BYTES = 8192;

    private TokenLines() {}
}
