package io.flomd.client;

import io.flomd.client.failover.Call;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.WaitRule;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Makes calls that wait for a server for another time than the client's settings say.
 *
 * <p><b>Internal:</b> public only for the {@code flom} command and the Spring Boot starter.
 */
public final class ServerWait {
    final WaitRule rule;

    private ServerWait(Patience.Limits limits, Consumer<FlomException> onOutage) {
        this(new WaitRule(limits, onOutage, false, null));
    }

    ServerWait(WaitRule rule) {
        this.rule = rule;
    }

    /**
     * Waits for a limited time.
     *
     * @param search how long to wait for a server to appear
     * @param answer how long to wait for a server that is silent or not ready
     * @param reconnect how long to wait after the failure of a server that had queued the request
     * @param onOutage is called on the caller's thread after each failed round, until a server has queued the request
     */
    public static ServerWait of(
            Duration search, Duration answer, Duration reconnect, Consumer<FlomException> onOutage) {
        return new ServerWait(
                new Patience.Limits(Times.nanos(search), Times.nanos(answer), Times.nanos(reconnect)), onOutage);
    }

    /** What a call with its own time limit waits for. All allow the try timeout for a slow server or an election. */
    public enum Scope {
        /** Nothing else. */
        SLOW_SERVER,
        /** A server that does not run or is not ready, but not a silent one. */
        MISSING_SERVER,
        ANY_SERVER
    }

    /**
     * Waits for the reconnect timeout, but not beyond the caller's limit. One attempt always gets enough time to
     * succeed.
     *
     * @param spentMillis how much of these times earlier calls have used
     * @param discoveryMillis the time that an attempt needs before it can connect
     */
    public static ServerWait within(
            ClientSettings settings,
            Scope scope,
            long limitMillis,
            long spentMillis,
            long discoveryMillis,
            Consumer<FlomException> onOutage) {
        long limit = Times.nanosOfMillis(limitMillis);
        long spent = Times.nanosOfMillis(spentMillis);
        Patience.Limits ofMissing =
                Patience.Limits.of(settings, scope != Scope.SLOW_SERVER, limit, settings.tryTimeout());
        Patience.Limits ofSilent =
                Patience.Limits.of(settings, scope == Scope.ANY_SERVER, limit, settings.tryTimeout());
        long attempt = Times.nanos(settings.nodeTimeout().plusMillis(discoveryMillis));
        return new ServerWait(
                new Patience.Limits(
                        Math.max(0, ofMissing.search() - spent),
                        Math.max(attempt, ofSilent.answer() - spent),
                        ofMissing.reconnect()),
                onOutage);
    }

    /** Returns how long a call waits for a server to appear. */
    public long searchMillis() {
        return Duration.ofNanos(rule.limits().search()).toMillis();
    }

    /** Waits without a limit. */
    public static ServerWait forever(Consumer<FlomException> onOutage) {
        return new ServerWait(new Patience.Limits(Times.MAX_NANOS, Times.MAX_NANOS, Times.MAX_NANOS), onOutage);
    }

    /** Like {@link FlomClient#acquire} or {@link FlomClient#acquireUninterruptibly}. */
    public HeldLock acquire(FlomClient client, LockRequest request, boolean interruptible) throws InterruptedException {
        if (interruptible) {
            FlomClient.requireNoInterrupt(request);
        }
        return client.router.acquire(request, call(client, interruptible));
    }

    /** Like {@link FlomClient#connect}. */
    public void connect(FlomClient client) throws InterruptedException {
        client.connect(call(client, true));
    }

    /** Like {@link FlomClient#extend}, or like {@link FlomClient#release} if the time is zero. */
    public boolean changeLease(FlomClient client, String key, Duration time) throws InterruptedException {
        return client.changeLease(key, time, call(client, true));
    }

    private Call call(FlomClient client, boolean interruptible) {
        return Call.begin(client.settings(), interruptible).waiting(rule);
    }
}
