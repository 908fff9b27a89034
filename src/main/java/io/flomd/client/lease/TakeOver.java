package io.flomd.client.lease;

import io.flomd.client.ClientObserver;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockRequest;
import io.flomd.client.connection.LockAcquirer;
import io.flomd.client.failover.Call;
import io.flomd.client.lease.LeaseSession.Reserved;
import io.flomd.client.transport.Times;
import io.flomd.http.HttpCall;
import io.flomd.resource.Lifespans;
import io.flomd.text.EscapedText;
import io.flomd.text.TokenText;
import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link FlomClient#takeOver}. The request starts over HTTP, because only the HTTP API authenticates
 * operators. The client then sends the request again, with the same request number, on the connection of its lease.
 * That lets the server notify the client if the lock is lost.
 */
public record TakeOver(
        URI service, @Nullable String token, @Nullable SSLContext tls, LeaseDriver lease) {
    /** Checks the token, because the JDK's message for an invalid header would quote it. */
    public TakeOver {
        if (token != null) {
            token = TokenText.stripped(token);
            String problem = TokenText.problem(token);
            if (problem != null) {
                throw new FlomException(ReturnCode.INVALID_OPTION, "the operator token is invalid: " + problem);
            }
        }
    }

    /**
     * Validates a take-over.
     *
     * @throws IllegalArgumentException if the request is not suitable for one
     */
    public static void check(LockRequest request) {
        if (request.reason() == null
                || Internals.isCompound(request)
                || !request.resource().type().hasModes()) {
            throw new IllegalArgumentException("resource '" + request.resource()
                    + "': a takeover requires a single plain lock, such as /backup, and a reason");
        } else if (!request.mayCreate()) {
            throw new IllegalArgumentException("resource '" + request.resource()
                    + "': a takeover always creates the resource if it does not exist");
        }
    }

    /**
     * Takes the lock over.
     *
     * @param group the group whose waiting requests the take-over replaces, or null
     */
    public LockAcquirer.Grant acquire(LockRequest request, @Nullable String group, ClientObserver observer)
            throws InterruptedException {
        lease.open(Call.begin(lease.settings, true));
        Reserved begun = lease.reserve();
        try {
            send("PUT", begun, "/take-over", form(request, group));
            Call call = Call.begin(lease.settings, true);
            return new LeaseLockHandle(lease, request, call, begun).await(observer);
        } catch (InterruptedException | RuntimeException | Error e) {
            undo(begun);
            throw e;
        }
    }

    private static String form(LockRequest request, @Nullable String group) {
        return "resource=" + HttpCall.encode(request.resource().text())
                + "&mode=" + request.mode()
                + "&reason=" + HttpCall.encode(String.valueOf(request.reason()))
                + (group == null ? "" : "&group=" + HttpCall.encode(group))
                // The grant arrives on the connection of the lease, once the former holders have stopped.
                + "&poll=0s"
                + time("hold", request.holdMillis())
                + time("keep", request.keepMillis())
                + time("lifespan", request.lifespanMillis() == Lifespans.FOREVER ? 0 : request.lifespanMillis());
    }

    private static String time(String parameter, long millis) {
        return millis == 0 ? "" : "&" + parameter + "=" + millis + "ms";
    }

    /** Releases the lock after a failure, because the service may have granted it even though no answer arrived. */
    private void undo(Reserved begun) {
        try {
            send("DELETE", begun, "", "");
        } catch (FlomException unanswered) {
            // The lock is released when the lease expires.
            return;
        }
    }

    private void send(String method, Reserved begun, String action, String form) {
        // Strip any user and password from the URL. Java would not send them, and error messages must not show them.
        String address = service.toString().replaceFirst("//[^/]*@", "//").replaceFirst("/$", "");
        String url = address + "/api/v1/lease/locks/" + begun.number() + action;
        int limitMillis = Times.socketMillis(lease.settings.tryTimeout());
        try {
            HttpCall.Response response = new HttpCall(method, URI.create(url).toURL(), false)
                    .timeout(limitMillis)
                    .tls(tls)
                    .header("Flom-Lease", begun.secret())
                    .header("Authorization", token == null ? null : "Bearer " + token)
                    .form(form)
                    .send();
            if (!response.isOk() && response.status() != HttpURLConnection.HTTP_ACCEPTED) {
                throw new FlomException(
                        ReturnCode.INVALID_OPTION,
                        url + " answered with HTTP status " + response.status() + ": "
                                + EscapedText.of(response.problem().detail()));
            }
            response.body().close();
        } catch (IOException e) {
            throw new FlomException(ReturnCode.NETWORK_TIMEOUT, url + " does not answer: " + e.getMessage());
        }
    }
}
