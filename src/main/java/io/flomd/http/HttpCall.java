package io.flomd.http;

import io.flomd.json.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request. It does not follow redirects, because the request's credentials must not reach another server. It
 * uses {@link HttpURLConnection}, which a JVM loads much faster than {@code java.net.http}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class HttpCall {
    /** The maximum number of bytes that are read from the body of an error response. */
    private static final int MAX_ERROR_BYTES = 8192;

    private final HttpURLConnection connection;
    private String form = "";

    /** The status and body of an answer, which may be an error. */
    public record Response(int status, InputStream body) {
        public boolean isOk() {
            return status == HttpURLConnection.HTTP_OK;
        }

        /** Parses the body of an error response. The result is empty if the body cannot be read. */
        public Problem problem() {
            try {
                return Problem.of(new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8));
            } catch (IOException e) {
                return Problem.of("");
            }
        }
    }

    /**
     * Prepares a request.
     *
     * @param isDirect whether to bypass any proxy that the JVM is configured to use
     */
    public HttpCall(String method, URL url, boolean isDirect) throws IOException {
        connection = (HttpURLConnection) (isDirect ? url.openConnection(Proxy.NO_PROXY) : url.openConnection());
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
    }

    /** Encodes a segment of a path, or a value in a query or form. */
    public static String encode(String text) {
        // URLEncoder writes a space as a plus sign, which is valid only in forms and queries.
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Sets the timeout for connecting and for each read. */
    public HttpCall timeout(int millis) {
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        return this;
    }

    /** Sets the SSL context that verifies an HTTPS server. With null, the JVM's default is used. */
    public HttpCall tls(@Nullable SSLContext tls) {
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.getSocketFactory());
        }
        return this;
    }

    /** Sets a header, unless the value is null. */
    public HttpCall header(String name, @Nullable String value) {
        if (value != null) {
            connection.setRequestProperty(name, value);
        }
        return this;
    }

    /** Sets the body, in the form {@code name=value&…}; empty for none. */
    public HttpCall form(String encodedForm) {
        form = encodedForm;
        connection.setDoOutput(!form.isEmpty());
        return this;
    }

    /** Connects without sending. If this fails, the request can safely be sent to another server. */
    public HttpCall connect() throws IOException {
        connection.connect();
        return this;
    }

    public Response send() throws IOException {
        if (!form.isEmpty()) {
            connection.getOutputStream().write(form.getBytes(StandardCharsets.US_ASCII));
        }
        int status = connection.getResponseCode();
        InputStream body =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? connection.getInputStream() : connection.getErrorStream();
        return new Response(status, body == null ? InputStream.nullInputStream() : body);
    }
}
