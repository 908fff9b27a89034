package io.flomd.cli;

import io.flomd.client.ClientObserver;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceType;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --without-server=run}, which runs the command without a lock if no server is reachable.
 *
 * <p>That is allowed only if no server has responded at any time during this run. A server that sends a message or
 * closes a connection is running, so another client may hold the lock. To notice this, the class observes the client's
 * network events, and passes them on to the next observer.
 */
final class UnlockedFallback implements ClientObserver {
    private final CommandSettings settings;
    private final Output output;
    private final ClientObserver next;
    private volatile boolean hasServerResponded;

    UnlockedFallback(CommandSettings settings, Output output, ClientObserver next) {
        this.settings = settings;
        this.output = output;
        this.next = next;
    }

    /** Acquires the lock. Returns null if no server is reachable and the command may run without it. */
    @Nullable
    HeldLock acquireIfPossible(LockRequester requester) throws CommandFailure, InterruptedException {
        try {
            return requester.acquire();
        } catch (CommandFailure failure) {
            if (!failure.isNoServer()) {
                throw failure;
            }
            String obstacle = obstacle();
            if (obstacle != null) {
                output.err("flom: --without-server=run does not apply, because " + obstacle);
                throw failure;
            }
            output.err(failure.cause() + "; running the command without a lock");
            return null;
        }
    }

    /** Returns why the command must not run without a lock, or null if it may. */
    private @Nullable String obstacle() {
        if (hasServerResponded) {
            return "a server has responded, and another client may hold the lock";
        }
        for (NamedLocks.Lock lock : settings.locks) {
            boolean hasElements = !lock.name().type().hasModes() && lock.name().type() != ResourceType.NUMERIC;
            if (hasElements && lock.element() == null) {
                return "only a server can assign an element of '" + lock.name() + "'";
            }
        }
        return null;
    }

    @Override
    public void onReceived(Object message) {
        hasServerResponded = true;
        next.onReceived(message);
    }

    @Override
    public void onClosedByServer(String server) {
        hasServerResponded = true;
        next.onClosedByServer(server);
    }

    @Override
    public void onConnecting(String server) {
        next.onConnecting(server);
    }

    @Override
    public void onConnected(String server) {
        next.onConnected(server);
    }

    @Override
    public void onDiscoveryStart(InetSocketAddress target) {
        next.onDiscoveryStart(target);
    }

    @Override
    public void onDiscoveryQuery(int attempt, InetSocketAddress target, String query) {
        next.onDiscoveryQuery(attempt, target, query);
    }

    @Override
    public void onDiscoveryWait(int attempt) {
        next.onDiscoveryWait(attempt);
    }

    @Override
    public void onDiscoveryIgnored(InetSocketAddress from) {
        next.onDiscoveryIgnored(from);
    }

    @Override
    public void onDiscoveryEnd(int attempt, InetSocketAddress target, @Nullable String answer) {
        next.onDiscoveryEnd(attempt, target, answer);
    }

    @Override
    public void onTlsFilesUnusable(String why) {
        next.onTlsFilesUnusable(why);
    }

    @Override
    public void onServersAway(String why) {
        next.onServersAway(why);
    }

    @Override
    public void onServerBack(String server) {
        next.onServerBack(server);
    }

    @Override
    public boolean seesMessages() {
        return next.seesMessages();
    }

    @Override
    public void onSent(String message) {
        next.onSent(message);
    }

    @Override
    public boolean seesWaits() {
        return next.seesWaits();
    }

    @Override
    public void onWaiting(LockRequest request, @Nullable String holder, int position) {
        next.onWaiting(request, holder, position);
    }
}
