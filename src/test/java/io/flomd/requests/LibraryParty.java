package io.flomd.requests;

import io.flomd.client.ClientSettings;
import io.flomd.client.DeadlockException;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.requests.Ask.By;
import io.flomd.requests.Ask.Flag;
import io.flomd.requests.Ask.Part;
import io.flomd.resource.LockMode;
import io.flomd.testing.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Performs steps through one {@link FlomClient}. If the client has no lease, each of its requests uses a separate
 * connection.
 */
final class LibraryParty implements Party {

    /**
     * A method of {@link LockRequest} that sets an option, with a predicate that decides whether a script's request
     * needs that option.
     */
    record Option<T>(String name, Predicate<T> applies, BiFunction<LockRequest, T, LockRequest> call) {}

    record OneLock(Ask ask, Part part, Relatives relatives) {}

    record Whole(Ask ask, Relatives relatives) {}

    static final List<Option<OneLock>> OF_LOCK = List.of(
            new Option<>(
                    "withMode",
                    one -> !one.part.mode().equals("EX"),
                    (request, one) -> request.withMode(LockMode.valueOf(one.part.mode()))),
            new Option<>(
                    "withQuantity",
                    one -> one.part.quantity() != 1,
                    (request, one) -> request.withQuantity(one.part.quantity())),
            new Option<>(
                    "withElement",
                    one -> one.part.element() != null,
                    (request, one) -> request.withElement(Objects.requireNonNull(one.part.element()))),
            new Option<>("withoutCreation", one -> !one.part.creates(), (request, one) -> request.withoutCreation()),
            new Option<>(
                    "keepingUnusedFor",
                    one -> one.part.lifespanHours() > 0,
                    (request, one) -> request.keepingUnusedFor(Duration.ofHours(one.part.lifespanHours()))),
            new Option<>(
                    "under",
                    one -> one.ask.isUnder(By.TOKEN),
                    (request, one) -> one.relatives.isAbove(one.part)
                            ? request.under(one.relatives.heldParent().get(0))
                            : request));

    static final List<Option<Whole>> OF_WHOLE = List.of(
            new Option<>(
                    "underKey",
                    all -> all.ask.isUnder(By.KEY),
                    (request, all) -> request.underKey(all.relatives.key())),
            new Option<>(
                    "underKeyIfHeld",
                    all -> all.ask.isUnder(By.KEY_IF_HELD),
                    (request, all) -> request.underKeyIfHeld(all.relatives.key())),
            new Option<>(
                    "beside",
                    all -> all.ask.has(Flag.BESIDE),
                    (request, all) -> request.beside(all.relatives.beside().toArray(HeldLock[]::new))),
            new Option<>("ownedByThread", all -> all.ask.has(Flag.OWNED), (request, all) -> request.ownedByThread()),
            new Option<>(
                    "withPriority",
                    all -> all.ask.priority() > 0,
                    (request, all) -> request.withPriority(all.ask.priority())),
            new Option<>(
                    "withGroup",
                    all -> all.ask.group() != null,
                    (request, all) -> request.withGroup(Objects.requireNonNull(all.ask.group()))),
            new Option<>(
                    "withReason",
                    all -> all.ask.reason() != null,
                    (request, all) -> request.withReason(Objects.requireNonNull(all.ask.reason()))),
            new Option<>("notWaiting", all -> all.ask.waitHours() == 0, (request, all) -> request.notWaiting()),
            new Option<>(
                    "waitingForever",
                    all -> all.ask.waitHours() == Ask.FOREVER,
                    (request, all) -> request.waitingForever()),
            new Option<>(
                    "waitingAtMost",
                    all -> all.ask.waitHours() > 0,
                    (request, all) -> request.waitingAtMost(Duration.ofHours(all.ask.waitHours()))),
            new Option<>(
                    "holdFor",
                    all -> all.ask.holdHours() > 0,
                    (request, all) -> request.holdFor(Duration.ofHours(all.ask.holdHours()))),
            new Option<>(
                    "keepFor",
                    all -> all.ask.keepHours() > 0,
                    (request, all) -> request.keepFor(Duration.ofHours(all.ask.keepHours()))));

    /** A timeout that is long enough not to expire when the machine is busy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ScriptServer server;
    private final Board board;
    private final FlomClient client;
    private final TcpRelay relay;
    private final ExecutorService owner = Executors.newSingleThreadExecutor(Board::daemon);
    private final Map<Integer, Future<?>> calls = new HashMap<>();

    LibraryParty(Via via, ScriptServer server, Board board) {
        this.server = server;
        this.board = board;
        try {
            this.relay = new TcpRelay(0, server.port());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.client = new FlomClient(ClientSettings.builder(
                        new ServerAddress.Tcp(ScriptServer.HOST, via.hasLease() ? relay.port() : server.port()))
                .lease(via.hasLease() ? Duration.ofHours(Ask.LONG_TTL_HOURS) : null)
                .maxIdleConnections(0)
                .heartbeat(Duration.ZERO)
                .reconnectTimeout(Duration.ZERO)
                .tryTimeout(TIMEOUT)
                .answerTimeout(TIMEOUT)
                .closeTimeout(TIMEOUT)
                .build());
    }

    private static LockRequest request(Ask ask, Relatives relatives) {
        LockRequest all = null;
        for (Part part : ask.parts()) {
            LockRequest one = apply(OF_LOCK, LockRequest.of(part.name()), new OneLock(ask, part, relatives));
            all = all == null ? one : all.and(one);
        }
        return apply(OF_WHOLE, Objects.requireNonNull(all), new Whole(ask, relatives));
    }

    private static <T> LockRequest apply(List<Option<T>> options, LockRequest plain, T values) {
        LockRequest request = plain;
        for (Option<T> option : options) {
            request = option.applies.test(values) ? option.call.apply(request, values) : request;
        }
        return request;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback reports the result to the board
    public void ask(Ask ask, Relatives relatives) {
        LockRequest request = request(ask, relatives);
        if (ask.has(Flag.ASYNC)) {
            CompletableFuture<HeldLock> lock = client.acquireAsync(request);
            lock.whenComplete((held, failure) -> onResult(ask, held, failure));
            calls.put(ask.id(), lock);
        } else {
            calls.put(ask.id(), (ask.has(Flag.OWNED) ? owner : Board.THREADS).submit(() -> acquire(ask, request)));
        }
    }

    private void acquire(Ask ask, LockRequest request) {
        try {
            onResult(
                    ask,
                    ask.has(Flag.TAKE_OVER)
                            ? client.takeOver(request, URI.create(server.origin()), HttpService.OPERATOR_TOKEN)
                            : client.acquire(request),
                    null);
        } catch (InterruptedException | RuntimeException e) {
            onResult(ask, null, e);
        }
    }

    private void onResult(Ask ask, @Nullable HeldLock held, @Nullable Throwable thrown) {
        if (held == null) {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            board.report(ask.id(), refusal(String.valueOf(failure), failure));
            return;
        }
        board.heldLocks.put(ask.id(), held);
        client.key().ifPresent(key -> board.keys.put(ask.id(), key));
        board.report(
                ask.id(),
                Result.held(held.parts().stream()
                        .map(part -> new Result.Lock(
                                part.resource().text(),
                                part.token().orElse(0),
                                part.elements().isEmpty() ? null : String.join(" ", part.elements())))
                        .toList()));
        held.onLost(loss -> board.report(ask.id(), Result.ofLoss(loss.detail())));
    }

    private static Result refusal(String message, @Nullable Throwable failure) {
        if (failure instanceof DeadlockException) {
            return Result.of(message, "refused DEADLOCK");
        }
        return failure instanceof ServerUnavailableException
                ? Result.of(message, "refused RETIRED", Result.CUT_OFF)
                : Result.ofRefusal(message);
    }

    @Override
    public boolean perform(Step.OfRequest step) {
        HeldLock held = board.heldLocks.get(step.request());
        if (step instanceof Step.Cut) {
            String key = client.key().orElseThrow();
            int before = server.acquisitions(key);
            relay.breakConnections();
            board.await(() -> server.acquisitions(key) > before ? null : "the client has not repeated its requests");
            return true;
        } else if (step instanceof Step.Leave) {
            return !client.leave(Duration.ofHours(LEAVE_HOURS)).isEmpty();
        } else if (step instanceof Step.Disconnect) {
            client.close();
            return true;
        } else if (held == null) {
            return Objects.requireNonNull(calls.get(step.request())).cancel(true);
        } else if (step instanceof Step.Extend extend) {
            return held.tryExtend(Duration.ofHours(extend.hours()));
        } else if (step instanceof Step.Downgrade downgrade) {
            return downgrade(held, LockMode.valueOf(downgrade.mode()));
        }
        return release(held, (Step.Release) step);
    }

    private static boolean downgrade(HeldLock held, LockMode mode) {
        try {
            held.downgrade(mode);
            return true;
        } catch (FlomException e) {
            if (!String.valueOf(e.getMessage()).contains("does not cover")) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Releases the lock, and returns whether the release behaved as expected: it must throw if the lock was lost, and
     * must not throw otherwise.
     */
    private static boolean release(HeldLock held, Step.Release step) {
        boolean isLost = held.loss() != null;
        if (step.keepHours() > 0 && !isLost) {
            held.keepFor(Duration.ofHours(step.keepHours()));
        }
        try {
            if (step.fails()) {
                held.releaseAfterFailure();
            } else {
                held.release();
            }
            return !isLost;
        } catch (LockLostException e) {
            return isLost;
        }
    }

    @Override
    public void close() {
        try (relay) {
            client.close();
            owner.shutdownNow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
