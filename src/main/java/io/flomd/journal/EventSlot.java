package io.flomd.journal;

import io.flomd.engine.HoldEnd;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/** The {@link Slot} of an event. It takes apart only ordinary grants and releases, which are the bulk of all events. */
@SuppressWarnings("NullAway.Init") // a slot is set before it is read
final class EventSlot implements Slot<JournalEvent> {
    private final SharedNames names;

    /** The event itself, or null if the other fields describe it. */
    private @Nullable JournalEvent whole;

    private long id;
    private long atMicros;
    private @Nullable SessionInfo client;
    private @Nullable HoldEnd end;
    private boolean isGrant;
    private SessionId session;
    private long request;
    private ResourceName resource;
    private LockMode mode;
    private int quantity;
    private long token;
    private boolean isImmediate;

    /** The length of the wait or the hold that the event ends. */
    private long micros;

    EventSlot(SharedNames names) {
        this.names = names;
    }

    @Override
    public void set(JournalEvent event) {
        if (event instanceof JournalEvent.OfTable ofTable && isOrdinary(ofTable) && setEffect(ofTable.effect())) {
            whole = null;
            id = ofTable.id();
            atMicros = ofTable.atMicros();
            client = ofTable.client();
            end = ofTable.end();
        } else {
            whole = event;
        }
    }

    private static boolean isOrdinary(JournalEvent.OfTable event) {
        return event.requested() == null
                && AcquireOptions.NONE.equals(event.options())
                && Span.Origin.PLAIN.equals(event.origin());
    }

    private boolean setEffect(LockEffect effect) {
        if (effect instanceof LockEffect.Granted granted && granted.element() == null) {
            setLock(granted.session(), granted.request(), granted.resource(), granted.mode(), granted.quantity());
            isGrant = true;
            token = granted.token();
            isImmediate = granted.immediate();
            micros = granted.waitedMicros();
            return true;
        } else if (effect instanceof LockEffect.Released released && !released.isProvisional()) {
            setLock(released.session(), released.request(), released.resource(), released.mode(), released.quantity());
            isGrant = false;
            micros = released.heldMicros();
            return true;
        }
        return false;
    }

    private void setLock(SessionId session, long request, ResourceName resource, LockMode mode, int quantity) {
        this.session = session;
        this.request = request;
        this.resource = names.of(resource);
        this.mode = mode;
        this.quantity = quantity;
    }

    @Override
    public JournalEvent get() {
        if (whole != null) {
            return whole;
        }
        LockEffect effect = isGrant
                ? new LockEffect.Granted(session, request, resource, mode, quantity, null, token, isImmediate, micros)
                : new LockEffect.Released(session, request, resource, mode, quantity, micros, false);
        return new JournalEvent.OfTable(
                id, atMicros, effect, client, AcquireOptions.NONE, Span.Origin.PLAIN, null, end);
    }
}
