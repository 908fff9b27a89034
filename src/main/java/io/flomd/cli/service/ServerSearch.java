package io.flomd.cli.service;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Options;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.ServerWait;
import io.flomd.restart.RestartNotes;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Says how long the command waits for a server, and reacts to an outage: it starts a local server if the user has asked
 * for one, or tells the user. The client library makes the attempts.
 */
public final class ServerSearch {
    private final FlomClient client;
    private final CommandSettings settings;
    private final CommandContext context;
    private final @Nullable ServerContact contact;
    private final long startNanos = System.nanoTime();
    private boolean hasStartFailed;
    private boolean hasWaited;
    /** Whether only the note of a restarting server prevented the latest start. Such a wait ends with the note. */
    private boolean awaitsRestart;
    /** Null until flom is about to start a server. */
    private @Nullable RestartWait restart;

    /** @param contact null if the action acquires no lock */
    public ServerSearch(
            FlomClient client, CommandSettings settings, CommandContext context, @Nullable ServerContact contact) {
        this.contact = contact;
        this.client = client;
        this.settings = settings;
        this.context = context;
    }

    /**
     * Connects the client.
     *
     * @param onMissing runs once if the first attempt finds no server
     * @throws FlomException if none is found in time
     */
    public void connect(Runnable onMissing) throws InterruptedException {
        long discovery = client.settings().server() instanceof ServerAddress.Multicast
                ? (long) settings.discoveryAttempts * settings.discoveryTimeoutMillis
                : 0;
        AtomicBoolean isMissing = new AtomicBoolean();
        Runnable noteMissing = () -> {
            if (!isMissing.getAndSet(true)) {
                onMissing.run();
            }
        };
        try {
            remaining(discovery, why -> {
                        noteMissing.run();
                        onOutage(why);
                    })
                    .connect(client);
        } catch (FlomException e) {
            if (e instanceof ServerUnavailableException || FailureKind.of(e).isOutage()) {
                noteMissing.run();
            }
            startServerOrThrow(e);
        }
    }

    /** Acquires a lock. A temporary server may have exited since the client connected, and is then started again. */
    public HeldLock acquire(LockRequest request) throws InterruptedException {
        try {
            return remaining().acquire(client, request, true);
        } catch (ServerUnavailableException e) {
            startServerOrThrow(e);
            return remaining().acquire(client, withTimeLeft(request), true);
        }
    }

    /** Returns the request with what remains of {@code -o}. The start of a server does not count. */
    public LockRequest withTimeLeft(LockRequest request) {
        long timeout = settings.resourceTimeoutMillis;
        if (timeout < 0) {
            return request.waitingForever();
        }
        return request.waitingAtMost(Duration.ofMillis(timeout == 0 ? 0 : Math.max(1, timeout - spentMillis())));
    }

    /** Returns the rest of the command's wait for a server. */
    public ServerWait remaining() {
        return remaining(0, this::onOutage);
    }

    private ServerWait remaining(long discoveryMillis, Consumer<FlomException> listener) {
        return ServerWait.within(client.settings(), scope(), limitMillis(), spentMillis(), discoveryMillis, listener);
    }

    private ServerWait.Scope scope() {
        // Nothing restarts a server that flom itself started on a Unix domain socket. An action that cannot start a new
        // server therefore does not wait for one.
        boolean isOwnServer =
                settings.socketName != null && settings.daemonLifespanMillis != 0 && !settings.action.acquiresLock();
        boolean waitsWithoutQueue = settings.action.acquiresLock()
                && !mayRunUnlocked()
                && (settings.keepMillis > 0 || settings.hasReconnectTimeout);
        if (!settings.retriesConnection || isOwnServer || (settings.resourceTimeoutMillis == 0 && !waitsWithoutQueue)) {
            return ServerWait.Scope.SLOW_SERVER;
        }
        return mayRunUnlocked() ? ServerWait.Scope.MISSING_SERVER : ServerWait.Scope.ANY_SERVER;
    }

    /** Applies {@code -o}. A call that does not queue must arrive while another host's keep time still stops it. */
    private long limitMillis() {
        if (settings.resourceTimeoutMillis > 0) {
            return settings.resourceTimeoutMillis;
        }
        return settings.resourceTimeoutMillis == 0 && settings.keepMillis > 0
                ? settings.keepMillis / 2
                : Long.MAX_VALUE;
    }

    private boolean mayRunUnlocked() {
        return settings.withoutServer == CommandSettings.WithoutServer.RUN;
    }

    private long spentMillis() {
        return hasWaited ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) : 0;
    }

    private void onOutage(FlomException why) {
        try {
            startServerOrThrow(why);
        } catch (FlomException missing) {
            if (hasStartFailed && settings.socketName != null) {
                // Nothing else will start a server on this socket, so waiting is pointless.
                throw missing;
            }
            if (remaining().searchMillis() > 0
                    && isWorthMentioning(why)
                    && context.output().claimOutageNotice()) {
                printSearch(missing);
            }
            hasWaited = true;
        }
    }

    /** Under cron, every message becomes a mail. A slow server or an election is not worth one, nor is a quiet job. */
    private boolean isWorthMentioning(FlomException why) {
        ServerAddress address = client.settings().server();
        boolean hasNodes = address instanceof ServerAddress.Cluster || address instanceof ServerAddress.Multicast;
        FailureKind kind = FailureKind.of(why);
        return kind != FailureKind.SILENT
                && !(kind == FailureKind.TURNED_AWAY && hasNodes)
                && !(settings.resourceTimeoutMillis == 0 && settings.line.has(Options.QUIET));
    }

    private void printSearch(FlomException why) {
        String resource = settings.action.acquiresLock() ? "resource '" + settings.resourceName() + "': " : "";
        String message = EscapedText.of(String.valueOf(why.getMessage())) + MissingServerAdvice.of(settings, why);
        long millis = remaining().searchMillis();
        context.output()
                .err("flom: " + (message.startsWith(resource) ? "" : resource) + message + "; retrying for up to "
                        + TimeWithUnit.of(millis < 1_000 ? millis : (millis + 999) / 1_000 * 1_000));
    }

    private void startServerOrThrow(FlomException missing) {
        boolean mayStart = mayStartServer(missing);
        awaitsRestart = mayStart && isServerRestarting();
        if (!mayStart || awaitsRestart) {
            throw missing;
        }
        hasStartFailed = true;
        new ServerStarter(settings, context).start(client, missing);
        hasStartFailed = false;
    }

    private boolean isServerRestarting() {
        if (restart == null) {
            restart = new RestartWait(
                    RestartNotes.ofHost(context.tempDirectory()),
                    new ServerStarter(settings, context).places(),
                    context.output());
        }
        return restart.isServerExpected(System.nanoTime());
    }

    /**
     * Whether flom may start a server. That is unsafe if a server may exist: one has answered or has been waited for,
     * or the network could not be asked. A temporary server that has answered is no obstacle, because it may have
     * exited since, and a new one first checks that it is alone.
     */
    private boolean mayStartServer(FlomException why) {
        return settings.asksForServer()
                && !hasStartFailed
                && (!hasWaited || awaitsRestart)
                && contact != null
                && !contact.hasDiscoveredPermanentServer()
                && why instanceof ServerUnavailableException;
    }
}
