package io.flomd.client;

import io.flomd.resource.EscapedText;
import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock from its holders for a lease. The request begins over HTTP, because only there operators have tokens.
 * The client then repeats it with the same number on its own connection, which also watches the lock.
 */
record TakeOver(
        URI service, @Nullable String token, @Nullable SSLContext tls, LeaseManager manager) {
    private static final int MAX_ERROR_BYTES = 2_000;

    /** @param number of the request in its lease */
    record Begun(ClientLease lease, long number) {}

    /** @throws IllegalArgumentException if the request cannot take a lock over */
    static void check(LockRequest request) {
        if (request.reason() == null
                || request.isCompound()
                || !request.resource().type().hasModes()) {
            throw new IllegalArgumentException("resource '" + request.resource()
                    + "': only one lock, as /backup, can be taken over, and only for a reason");
        } else if (!request.mayCreate()) {
            throw new IllegalArgumentException(
                    "resource '" + request.resource() + "': a take-over creates the resource if it does not exist");
        }
    }

    /** @param group group in which the request replaces waiting ones, or null */
    LockAcquirer.Grant acquire(LockRequest request, @Nullable String group, ClientObserver observer)
            throws InterruptedException {
        LeaseRenewer renewer = manager.current();
        renewer.awaitOpen();
        Begun begun = new Begun(renewer.lease, renewer.lease.nextNumber());
        try {
            send("PUT", begun, "/take-over", form(request, group));
            Call call = Call.begin(manager.servers.settings, true);
            return new LeaseAcquisition(request, call, manager, begun).await(observer);
        } catch (InterruptedException | RuntimeException | Error e) {
            undo(begun);
            throw e;
        }
    }

    private static String form(LockRequest request, @Nullable String group) {
        return "resource=" + encoded(request.resource().text())
                + "&mode=" + request.mode()
                + "&reason=" + encoded(String.valueOf(request.reason()))
                + (group == null ? "" : "&group=" + encoded(group))
                + time("hold", request.holdMillis())
                + time("keep", request.keepMillis())
                + time("lifespan", request.lifespanMillis());
    }

    private static String time(String parameter, long millis) {
        return millis == 0 ? "" : "&" + parameter + "=" + millis + "ms";
    }

    /** Releases a lock that the service may have granted without an answer. */
    private void undo(Begun begun) {
        try {
            send("DELETE", begun, "", "");
        } catch (FlomException unanswered) {
            // The lock ends with the lease.
            return;
        }
    }

    private void send(String method, Begun begun, String action, String form) {
        // Java sends no user and password of an address, and messages must not show them.
        String address = service.toString().replaceFirst("//[^/]*@", "//").replaceFirst("/$", "");
        String url = address + "/api/v1/lease/locks/" + begun.number + action;
        int limitMillis = Times.socketMillis(manager.servers.settings.tryTimeout());
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            if (tls != null && connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls.getSocketFactory());
            }
            connection.setConnectTimeout(limitMillis);
            connection.setReadTimeout(limitMillis);
            // The token must not reach a server to which the service redirects.
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Flom-Lease", begun.lease.secret);
            if (token != null) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            if (!form.isEmpty()) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(form.getBytes(StandardCharsets.US_ASCII));
            }
            int status = connection.getResponseCode();
            InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                    ? connection.getInputStream()
                    : connection.getErrorStream();
            String text = body == null ? "" : new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
            if (status != HttpURLConnection.HTTP_OK) {
                throw new FlomException(
                        ReturnCode.INVALID_OPTION,
                        url + " answered with HTTP status " + status + ": " + EscapedText.ofProblem(text));
            }
        } catch (IOException e) {
            throw new FlomException(ReturnCode.NETWORK_TIMEOUT, url + " does not answer: " + e.getMessage());
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
