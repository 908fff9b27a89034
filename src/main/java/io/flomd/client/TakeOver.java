package io.flomd.client;

import io.flomd.http.HttpCall;
import io.flomd.text.EscapedText;
import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.net.URI;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock from its holders for a lease. The request begins over HTTP, because only there operators have tokens.
 * The client then repeats it with the same number on its own connection, which also watches the lock.
 */
record TakeOver(
        URI service, @Nullable String token, @Nullable SSLContext tls, LeaseManager manager) {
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
        return "resource=" + HttpCall.encode(request.resource().text())
                + "&mode=" + request.mode()
                + "&reason=" + HttpCall.encode(String.valueOf(request.reason()))
                + (group == null ? "" : "&group=" + HttpCall.encode(group))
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
            HttpCall.Response response = new HttpCall(method, URI.create(url).toURL(), false)
                    .timeout(limitMillis)
                    .tls(tls)
                    .header("Flom-Lease", begun.lease.secret)
                    .header("Authorization", token == null ? null : "Bearer " + token)
                    .form(form)
                    .send();
            if (!response.isOk()) {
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
