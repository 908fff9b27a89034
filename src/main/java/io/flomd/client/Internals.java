package io.flomd.client;

import io.flomd.client.connection.ConnectAttempt;
import io.flomd.client.failover.Refusals;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.CompoundAttributes;
import io.flomd.wire.OptionAttributes;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.StopAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets the subpackages of the client call members that the supported types do not offer to applications.
 *
 * <p><b>Internal:</b> public only for those subpackages. It can change in any release.
 */
public final class Internals {
    public static final LockLoss CLOSED = LockLoss.CLOSED;

    private Internals() {}

    public static Duration answerLimit(ClientSettings settings, LockRequest request) {
        return settings.answerLimit(request);
    }

    public static boolean hasShortAnswerTimeout(ClientSettings settings) {
        return settings.hasShortAnswerTimeout();
    }

    public static boolean limitsCurrentThread(ClientSettings settings) {
        return settings.limitsCurrentThread();
    }

    public static boolean hasShortCloseTimeout(ClientSettings settings) {
        return settings.hasShortCloseTimeout();
    }

    public static boolean commitsOnRelease(LockRequest request, boolean rollback) {
        return request.commitsOnRelease(rollback);
    }

    public static @Nullable Long deadlineNanos(LockRequest request, long startNanos) {
        return request.deadlineNanos(startNanos);
    }

    public static boolean isHoldExact(LockRequest request) {
        return request.isHoldExact();
    }

    public static boolean isCompound(LockRequest request) {
        return request.isCompound();
    }

    public static boolean hasOptions(LockRequest request) {
        return request.hasOptions();
    }

    public static boolean hasOptionsOfLocks(LockRequest request) {
        return request.hasOptionsOfLocks();
    }

    public static @Nullable OptionAttributes options(LockRequest request, long waitedNanos) {
        return request.options(waitedNanos);
    }

    public static CompoundAttributes compound(LockRequest request, boolean downgrades) {
        return request.compound(downgrades);
    }

    public static LockRequest withMode(LockRequest request, Set<ResourceName> names, LockMode mode) {
        return request.withMode(names, mode);
    }

    public static @Nullable StopAttributes statedStopTime(ClientSettings settings) {
        return settings.statedStopTime();
    }

    public static void onLoss(HeldLock lock, LockLoss loss) {
        lock.onLoss(loss);
    }

    public static List<Discovery.Answer> findAll(Discovery discovery, ConnectAttempt attempt) {
        return discovery.findAll(attempt);
    }

    public static FlomException copy(FlomException failure) {
        return failure.copy("");
    }

    public static Refusals.Scope scope(LockNotAcquiredException refusal) {
        return refusal.scope();
    }

    public static ServerUnavailableException unavailable(ReturnCode code, String message, @Nullable Throwable cause) {
        return new ServerUnavailableException(code, message, cause);
    }

    public static LockNotAcquiredException notAcquired(
            LockNotAcquiredException.Reason reason,
            ReturnCode code,
            ResourceName resource,
            String message,
            @Nullable String holder,
            Refusals.Scope scope) {
        return new LockNotAcquiredException(reason, code, resource, message, holder, scope);
    }

    public static DeadlockException deadlock(
            ReturnCode code, ResourceName resource, String server, @Nullable String reason) {
        return new DeadlockException(code, resource, server, reason);
    }

    public static ReplacedException replaced(
            ReturnCode code, ResourceName resource, String server, @Nullable String successor) {
        return new ReplacedException(code, resource, server, successor);
    }
}
