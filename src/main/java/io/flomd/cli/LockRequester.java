package io.flomd.cli;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerUnavailableException;
import io.flomd.resource.EscapedText;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import java.net.URI;
import java.time.Duration;

/** Connects to a server and acquires the locks that the settings describe. */
final class LockRequester {
    private final FlomClient client;
    private final CommandSettings settings;
    private final RequestFailures failures;
    private final ServerSearch search;
    private final CommandTrace trace;
    private final ServiceHttp http;

    LockRequester(FlomClient client, CommandSettings settings, CommandContext context, CommandTrace trace) {
        this.client = client;
        this.settings = settings;
        this.failures = new RequestFailures(settings);
        this.search = new ServerSearch(client, settings, context);
        this.http = new ServiceHttp(settings, context);
        this.trace = trace;
    }

    /** Acquires all locks or none. */
    HeldLock acquire() throws CommandFailure, InterruptedException {
        boolean takesOver = settings.options.has("take-over");
        connect();
        trace.step("lock");
        try {
            while (true) {
                try {
                    return takesOver ? takeOver() : client.acquire(request());
                } catch (ServerUnavailableException e) {
                    search.replace(e);
                }
            }
        } catch (LockNotAcquiredException e) {
            throw failures.notAcquired(e);
        } catch (FlomException e) {
            throw failures.notAsked(e);
        } catch (IllegalArgumentException e) {
            throw CommandFailure.error("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
        }
    }

    /** Takes the lock over. Other commands that the command starts run under it, instead of waiting for its end. */
    private HeldLock takeOver() throws CommandFailure, InterruptedException {
        ServiceHttp.Answer operator = http.operator();
        HeldLock lock =
                client.takeOver(request(), URI.create(operator.service().toString()), operator.token(), operator.tls());
        settings.underKey = client.key().orElse(null);
        return lock;
    }

    private void connect() throws CommandFailure, InterruptedException {
        trace.step("connect");
        try {
            try {
                client.connect();
            } catch (ServerUnavailableException e) {
                if (settings.unicastAddress == null && settings.multicastAddress != null) {
                    trace.onDiscoveryFailed();
                }
                if (settings.daemonLifespanMillis == 0) {
                    trace.onNoDaemonStart();
                }
                search.replace(e);
            }
        } catch (FlomException e) {
            trace.step("connect/excp=4/ret_cod=" + e.code().code() + "/errno=11");
            throw failures.notConnected(e);
        }
    }

    /** @throws IllegalArgumentException if the options do not fit together */
    private LockRequest request() throws CommandFailure {
        LockRequest request = request(settings.resourceName());
        for (ResourceName name : settings.resourceNames.subList(1, settings.resourceNames.size())) {
            request = request.and(request(name));
        }
        request = withOptions(request);
        if (settings.leaseMillis > 0) {
            request = LeaseValues.withTimes(request, settings);
        }
        int timeout = search.leftMillis();
        return timeout < 0 ? request.waitingForever() : request.waitingAtMost(Duration.ofMillis(timeout));
    }

    /** Adds the options that apply to all locks. */
    private LockRequest withOptions(LockRequest plain) throws CommandFailure {
        LockRequest request = plain;
        Integer priority = settings.options.number("priority");
        if (priority != null) {
            request = request.withPriority(priority);
        }
        String group = settings.options.value("group");
        if (group != null) {
            request = request.withGroup(group);
        }
        String reason = settings.options.value("reason");
        if (reason != null) {
            request = request.withReason(reason);
        }
        String under = settings.underKey;
        if (under == null || settings.options.has("take-over")) {
            return request;
        }
        return settings.options.has("under")
                ? request.underKey(DetachedLock.key("--under", under))
                : request.underKeyIfHeld(DetachedLock.key(SettingsReader.UNDER_VARIABLE, under));
    }

    /** Returns the request for one lock, without the options, times and limits of the whole. */
    private LockRequest request(ResourceName name) throws CommandFailure {
        LockRequest request = LockRequest.of(name)
                .withMode(name.type().hasModes() ? settings.lockMode : LockMode.EX)
                .withQuantity(CommandSettings.isCounted(name) ? settings.resourceQuantity : 1)
                .keepingUnusedFor(Duration.ofMillis(settings.resourceIdleLifespanMillis));
        String element = settings.options.value("element");
        if (element != null && (name.type() == ResourceType.SET || !settings.namesSet())) {
            request = request.withElement(element);
        }
        return settings.resourceCreate ? request : request.withoutCreation();
    }
}
