package io.flomd.journal;

import io.flomd.journal.OpenRequests.Request;
import io.flomd.journal.Span.End;
import io.flomd.journal.Span.Kind;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.AcquireOptions;
import io.flomd.table.AcquireRequest;
import io.flomd.table.LeaseCommand;
import io.flomd.table.LockCommand;
import io.flomd.table.LockEffect;
import io.flomd.table.Refusal;
import io.flomd.table.SessionEnd;
import io.flomd.table.SessionId;
import io.flomd.table.SessionInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Span} for each effect that ends a wait or a hold. For each command, call {@link #begin}, then
 * {@link #record} for each effect, then {@link #end}.
 *
 * <p>A release effect does not say why the lock ended, so {@code begin} first scans all effects of the command for
 * revocations and expiries. Not thread-safe.
 */
final class SpanRecorder {
    private final OpenRequests requests;
    private final Consumer<Span> sink;

    /**
     * The reason for each lock or session that the current command ends without the client having released it. Each key
     * is a {@link Lock} or a session id.
     */
    private Map<Object, Loss> losses = new HashMap<>();
    /** Changes to apply after all effects of the current command have been recorded. */
    private final List<Runnable> afterCommand = new ArrayList<>();

    private long nowMicros;

    private record Lock(SessionId session, long request, ResourceName name) {}

    private record Loss(End end, @Nullable String details) {}

    /** @param onEviction called when open requests are evicted because there are too many */
    SpanRecorder(Consumer<Span> sink, Runnable onEviction) {
        this.requests = new OpenRequests(onEviction);
        this.sink = sink;
    }

    void begin(LockCommand command, List<LockEffect> effects) {
        nowMicros = command.nowMicros();
        for (int i = 0; i < effects.size(); i++) {
            LockEffect effect = effects.get(i);
            if (effect instanceof LockEffect.Revoked lost) {
                losses.put(
                        new Lock(lost.session(), lost.request(), lost.resource()),
                        new Loss(End.REVOKED, lost.reason()));
            } else if (effect instanceof LockEffect.Expired lost) {
                losses.put(new Lock(lost.session(), lost.request(), lost.resource()), new Loss(End.EXPIRED, null));
            } else if (effect instanceof LockEffect.SessionEnded ended) {
                noteLoss(ended);
            }
        }
        if (command instanceof LockCommand.Acquire asked) {
            remember(asked.session(), asked.number(), asked.request(), effects);
        } else if (command instanceof LeaseCommand.Acquire asked) {
            remember(asked.key().session(), asked.number(), asked.request(), effects);
        }
    }

    private void noteLoss(LockEffect.SessionEnded ended) {
        if (ended.end() == SessionEnd.REVOKED) {
            losses.put(ended.session(), new Loss(End.REVOKED, ended.reason()));
        } else if (ended.end() == SessionEnd.EXPIRED) {
            losses.put(ended.session(), new Loss(End.NOT_RENEWED, null));
        } else if (ended.end() == SessionEnd.NODE_LOST) {
            losses.put(ended.session(), new Loss(End.NODE_LOST, null));
        }
    }

    /**
     * Remembers the details of a new request. If the request has no options and is granted immediately, it is not
     * remembered, because its effects already contain all details.
     */
    private void remember(SessionId session, long number, AcquireRequest request, List<LockEffect> effects) {
        boolean isPlain = request.compound() == null && request.options().equals(AcquireOptions.NONE);
        for (int i = 0; i < effects.size(); i++) {
            LockEffect effect = effects.get(i);
            boolean isAnswer = effect instanceof LockEffect.Enqueued
                    || effect instanceof LockEffect.AwaitsCreation
                    || (!isPlain && (effect instanceof LockEffect.Granted || effect instanceof LockEffect.Refused));
            if (isAnswer && session.equals(effect.session()) && numberOf(effect) == number) {
                if (requests.find(session, number) == null) {
                    requests.add(session, number, new Request(request, nowMicros));
                }
                return;
            }
        }
    }

    /** Returns the number of the request that the effect concerns; 0 if it concerns none. */
    private static long numberOf(LockEffect effect) {
        if (effect instanceof LockEffect.Granted granted) {
            return granted.request();
        } else if (effect instanceof LockEffect.Released released) {
            return released.request();
        } else if (effect instanceof LockEffect.Enqueued enqueued) {
            return enqueued.request();
        } else if (effect instanceof LockEffect.AwaitsCreation waiting) {
            return waiting.request();
        } else if (effect instanceof LockEffect.Refused refused) {
            return refused.request();
        } else if (effect instanceof LockEffect.WaitEnded ended) {
            return ended.request();
        } else if (effect instanceof LockEffect.Kept kept) {
            return kept.request();
        } else if (effect instanceof LockEffect.Revoked revoked) {
            return revoked.request();
        } else if (effect instanceof LockEffect.Expired expired) {
            return expired.request();
        } else if (effect instanceof LockEffect.Downgraded downgraded) {
            return downgraded.request();
        }
        return effect instanceof LockEffect.AllGranted all ? all.request() : 0;
    }

    /**
     * Records the effect. Returns the request that it belongs to, or null if no details of that request are remembered.
     */
    @Nullable
    Request record(LockCommand command, LockEffect effect, @Nullable SessionInfo client) {
        SessionId session = effect.session();
        ResourceName filed = effect.resource();
        if (effect instanceof LockEffect.SessionEnded ended) {
            afterCommand.add(() -> requests.remove(ended.session()));
            return null;
        } else if (session == null || filed == null) {
            return null;
        }
        long number = numberOf(effect);
        Request request = requests.find(session, number);
        new LockChange(session, number, filed, client, request).record(command, effect);
        return request;
    }

    void end() {
        afterCommand.forEach(Runnable::run);
        afterCommand.clear();
        // Replace the map instead of clearing it, because a cleared map would keep the capacity that one large command
        // gave it.
        losses = losses.isEmpty() ? losses : new HashMap<>();
    }

    /** Returns the number of remembered requests. */
    int openRequests() {
        return requests.size();
    }

    /** Processes one effect that concerns one lock. */
    private final class LockChange {
        private final SessionId session;
        private final long number;
        private final ResourceName filed;
        private final @Nullable SessionInfo client;
        private final @Nullable Request request;

        private @Nullable Refusal refusal;
        private @Nullable String details;

        LockChange(
                SessionId session,
                long number,
                ResourceName filed,
                @Nullable SessionInfo client,
                @Nullable Request request) {
            this.session = session;
            this.number = number;
            this.filed = filed;
            this.client = client;
            this.request = request;
        }

        void record(LockCommand command, LockEffect effect) {
            if (effect instanceof LockEffect.Granted granted) {
                onGranted(granted);
            } else if (effect instanceof LockEffect.Released released) {
                endHold(End.RELEASED, released.mode(), released.heldMicros());
            } else if (effect instanceof LockEffect.Kept kept) {
                if (request != null) {
                    requests.add(kept.keeper(), kept.keeper().counter(), request.keeping(filed));
                }
                endHold(End.KEPT, kept.mode(), kept.heldMicros());
            } else if (effect instanceof LockEffect.Refused refused) {
                refusal = refused.refusal();
                details = refused.reason();
                add(
                        Kind.WAIT,
                        End.REFUSED,
                        refused.mode(),
                        request == null ? 0 : nowMicros - request.waitingSinceMicros);
                forget();
            } else if (effect instanceof LockEffect.WaitEnded ended) {
                add(Kind.WAIT, End.WITHDRAWN, ended.mode(), ended.waitedMicros());
                // Forget the request, unless it is an incomplete compound request that the client has not released.
                // Such a request may leave one queue and try again later.
                if (request != null && (!request.isIncomplete || isRelease(command))) {
                    forget();
                }
            } else if (request != null && effect instanceof LockEffect.Enqueued) {
                request.waitingSinceMicros = nowMicros;
            } else if (request != null && effect instanceof LockEffect.AllGranted) {
                request.isIncomplete = false;
            }
        }

        private boolean isRelease(LockCommand command) {
            return (command instanceof LockCommand.Release release
                            && release.session().equals(session))
                    || (command instanceof LeaseCommand.Release ofLease
                            && ofLease.key().session().equals(session)
                            && ofLease.number() == number);
        }

        private void onGranted(LockEffect.Granted granted) {
            if (granted.waitedMicros() > 0) {
                if (request != null) {
                    request.token = granted.token();
                    request.awaited = filed;
                }
                add(Kind.WAIT, End.GRANTED, granted.mode(), granted.waitedMicros());
            }
        }

        private void endHold(End usual, LockMode mode, long heldMicros) {
            Loss loss = losses.isEmpty()
                    ? null
                    : losses.getOrDefault(new Lock(session, number, filed), losses.get(session));
            boolean isUnused = request != null && request.isIncomplete;
            details = loss == null ? null : loss.details;
            End end = isUnused ? End.UNUSED : loss == null ? usual : loss.end;
            add(session.isKept() ? Kind.KEPT : Kind.HOLD, end, mode, heldMicros);
            if (request != null && !isUnused && --request.held == 0) {
                forget();
            }
        }

        private void forget() {
            if (request != null) {
                afterCommand.add(() -> requests.remove(session, number));
            }
        }

        private void add(Kind kind, End end, LockMode mode, long micros) {
            boolean hasToken =
                    request != null && filed.equals(request.awaited) && (kind != Kind.WAIT || end == End.GRANTED);
            sink.accept(new Span(
                    kind,
                    end,
                    request == null ? filed : request.requested(filed),
                    mode,
                    session,
                    client,
                    request == null ? Span.Origin.PLAIN : request.origin(filed),
                    nowMicros - Math.max(0, micros),
                    nowMicros,
                    request != null && hasToken ? request.token : 0,
                    refusal,
                    details));
        }
    }
}
