package io.flomd.cli;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.LeaseOptions;
import io.flomd.cli.options.NamedLocks;
import io.flomd.cli.options.Options;
import io.flomd.cli.options.SettingsReader;
import io.flomd.cli.service.ServerSearch;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.LockRequest;
import io.flomd.text.EscapedText;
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
        this.search = new ServerSearch(client, settings, context, trace);
        this.http = new ServiceHttp(settings, context);
        this.trace = trace;
    }

    /** Acquires all locks or none. */
    HeldLock acquire() throws CommandFailure, InterruptedException {
        boolean takesOver = settings.line.has(Options.TAKE_OVER);
        connect();
        trace.step("lock");
        try {
            return takesOver ? takeOver() : acquireOrConfirmBusy();
        } catch (LockNotAcquiredException e) {
            throw failures.notAcquired(e);
        } catch (FlomException e) {
            throw failures.notAsked(e);
        } catch (IllegalArgumentException e) {
            throw CommandFailure.error("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Takes the lock over, and saves its key so that nested flom commands run under the lock instead of waiting for it.
     */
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
            search.connect(this::traceMissingServer);
        } catch (FlomException e) {
            trace.step("connect/excp=4/ret_cod=" + e.code().code() + "/errno=11");
            throw failures.notConnected(e);
        }
    }

    private void traceMissingServer() {
        if (settings.unicastAddress == null && settings.multicastAddress != null) {
            trace.onDiscoveryFailed();
        }
        if (settings.daemonLifespanMillis == 0) {
            trace.onNoDaemonStart();
        }
    }

    /**
     * Builds the lock request from the settings.
     *
     * @throws IllegalArgumentException if the options contradict each other
     */
    LockRequest request() throws CommandFailure {
        LockRequest request = request(settings.locks.get(0));
        for (NamedLocks.Lock lock : settings.locks.subList(1, settings.locks.size())) {
            request = request.and(request(lock));
        }
        request = withOptions(request);
        if (settings.leaseMillis > 0) {
            request = LeaseOptions.withTimes(request, settings);
        }
        return search.withTimeLeft(request);
    }

    /** Adds the options that apply to all locks. */
    private LockRequest withOptions(LockRequest plain) throws CommandFailure {
        LockRequest request = plain;
        Integer priority = settings.line.number(Options.PRIORITY);
        if (priority != null) {
            request = request.withPriority(priority);
        }
        String group = settings.line.text(Options.GROUP);
        if (group != null) {
            request = request.withGroup(group);
        }
        String reason = settings.line.text(Options.REASON);
        if (reason != null) {
            request = request.withReason(reason);
        }
        String under = settings.underKey;
        if (under == null || settings.line.has(Options.TAKE_OVER)) {
            return request;
        }
        return settings.line.has(Options.UNDER)
                ? request.underKey(DetachedLock.key("--under", under))
                : request.underKeyIfHeld(DetachedLock.key(SettingsReader.UNDER_VARIABLE, under));
    }

    /** Returns the request for one lock, without the timeout and the other options that apply to all locks. */
    private LockRequest request(NamedLocks.Lock lock) {
        LockRequest request = LockRequest.of(lock.name()).withMode(lock.mode()).withQuantity(lock.quantity());
        // A configuration file with 0 only repeats FLoM's default.
        if (settings.resourceIdleLifespanMillis != 0 || settings.line.has(Options.RESOURCE_IDLE_LIFESPAN)) {
            request = request.keepingUnusedFor(Duration.ofMillis(settings.resourceIdleLifespanMillis));
        }
        if (lock.element() != null) {
            request = request.withElement(lock.element());
        }
        return settings.resourceCreate ? request : request.withoutCreation();
    }

    /**
     * Acquires the locks. A timeout does not show that the server is still alive, so if a busy lock is to pass
     * silently, this method asks once more without waiting.
     */
    private HeldLock acquireOrConfirmBusy() throws CommandFailure, InterruptedException {
        try {
            return search.acquire(request());
        } catch (LockNotAcquiredException e) {
            boolean isSilent = settings.line.has(Options.QUIET) || settings.statuses.containsKey(ExitCase.BUSY);
            if (!isSilent || !e.isConflict() || e.reason() != Reason.TIMEOUT) {
                throw e;
            }
            try {
                return client.acquire(request().notWaiting());
            } catch (LockNotAcquiredException again) {
                throw again.isConflict() || again.reason() == Reason.CANNOT_WAIT ? e : again;
            }
        }
    }
}
