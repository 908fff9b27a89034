package io.flomd.journal;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/** The {@link Slot} of a span. */
@SuppressWarnings("NullAway.Init") // a slot is set before it is read
final class SpanSlot implements Slot<Span> {
    private final SharedNames names;
    private Span.Kind kind;
    private Span.End end;
    private ResourceName name;
    private LockMode mode;
    private SessionId session;
    private @Nullable SessionInfo client;
    private Span.Origin origin;
    private long fromMicros;
    private long untilMicros;
    private long token;
    private @Nullable Refusal refusal;
    private @Nullable String details;

    SpanSlot(SharedNames names) {
        this.names = names;
    }

    @Override
    public void set(Span span) {
        kind = span.kind();
        end = span.end();
        name = names.of(span.name());
        mode = span.mode();
        session = span.session();
        client = span.client();
        origin = span.origin();
        fromMicros = span.fromMicros();
        untilMicros = span.untilMicros();
        token = span.token();
        refusal = span.refusal();
        details = span.details();
    }

    @Override
    public Span get() {
        return new Span(
                kind, end, name, mode, session, client, origin, fromMicros, untilMicros, token, refusal, details);
    }
}
