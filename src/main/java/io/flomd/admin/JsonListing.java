package io.flomd.admin;

import io.flomd.admin.Claim.SessionClient;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.web.ApiJson;
import java.io.StringWriter;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/** Writes a listing as one JSON object, page by page. A resource that spans several pages appears only once. */
final class JsonListing implements BiFunction<LockPages.Page, Boolean, String> {
    private final StringWriter written = new StringWriter();
    private final JsonGenerator out = JsonMapper.shared().createGenerator(written);
    /** Resource whose holders or waiters are being written; null between resources. */
    private @Nullable ResourceName open;

    /** Number of waiters already written for the current resource. */
    private long position;

    private boolean inWaiters;
    private boolean inAwaiting;

    @Override
    public String apply(LockPages.Page page, Boolean isLast) {
        if (out.streamWriteContext().inRoot()) {
            out.writeStartObject();
            out.writeStringProperty("at", ApiJson.time(page.atMicros()));
            if (page.cutOffMicros() > 0) {
                out.writeNumberProperty("cutOffMillis", page.cutOffMicros() / 1_000);
            }
            out.writeArrayPropertyStart("resources");
        }
        for (LockPages.Page.Row row : page.resources()) {
            if (!row.resource().name().equals(open)) {
                open(row.resource());
            }
            row.holders().forEach(holder -> write(holder, page));
            if (!row.waiters().isEmpty()) {
                beginWaiters();
                row.waiters().forEach(waiter -> write(waiter, page));
            }
        }
        if (!inAwaiting && (isLast || !page.awaitingCreation().isEmpty())) {
            inAwaiting = true;
            close();
            out.writeEndArray();
            out.writeArrayPropertyStart("awaitingCreation");
        }
        page.awaitingCreation().forEach(waiter -> write(waiter, page));
        if (isLast) {
            out.writeEndArray();
            out.writeEndObject();
        }
        out.flush();
        String part = ApiJson.escapeInvisible(written.toString());
        written.getBuffer().setLength(0);
        return part;
    }

    private void open(LockView.Resource resource) {
        close();
        open = resource.name();
        position = 0;
        out.writeStartObject();
        out.writeStringProperty("name", resource.name().text());
        out.writeStringProperty("type", resource.type().word());
        out.writeNumberProperty("lifespanMillis", resource.lifespanMillis());
        out.writeArrayPropertyStart("holders");
    }

    private void beginWaiters() {
        if (!inWaiters) {
            inWaiters = true;
            out.writeEndArray();
            out.writeArrayPropertyStart("waiters");
        }
    }

    private void close() {
        if (open != null) {
            beginWaiters();
            out.writeEndArray();
            out.writeEndObject();
            open = null;
            inWaiters = false;
        }
    }

    private void write(Claim claim, LockPages.Page page) {
        LockView.Holder lock = claim.lock();
        SessionClient who = Objects.requireNonNull(claim.client());
        SessionInfo client = who.info();
        out.writeStartObject();
        out.writeStringProperty("name", lock.name().text());
        writeIfPresent("requested", claim.isChild() ? claim.requestedName().text() : null);
        out.writeStringProperty("session", lock.session().toString());
        out.writeStringProperty("peerAddress", client.peerAddress());
        out.writeStringProperty("peerId", client.peerId());
        out.writeStringProperty("process", client.process());
        out.writeStringProperty("mode", lock.mode().name());
        out.writeNumberProperty("quantity", lock.quantity());
        if (!inWaiters && !inAwaiting) {
            out.writeStringProperty("element", lock.element());
            out.writeNumberProperty("token", lock.token());
            writeIfPresent("state", claim.isProvisional() ? "waiting" : null);
        }
        // Write the queue position only if the listing is unfiltered. A filter omits some waiters, so the counted
        // positions would be wrong.
        if (inWaiters && page.wanted() == null) {
            out.writeNumberProperty("position", ++position);
        }
        AcquireOptions options = lock.options();
        writeIfPresent("reason", options.reason());
        writeIfPresent("group", options.group());
        if (options.priority() > 0) {
            out.writeNumberProperty("priority", options.priority());
        }
        out.writeStringProperty("since", ApiJson.time(lock.sinceMicros()));
        writeIfPresent("node", page.node(claim));
        writeIfPresent("leaseUntil", who.leaseUntil());
        writeIfPresent("promisedUntil", who.promisedUntil());
        writeIfPresent("keptUntil", who.keptUntil());
        writeIfPresent("stoppingUntil", who.stoppingUntil());
        out.writeEndObject();
    }

    private void writeIfPresent(String name, @Nullable String value) {
        if (value != null) {
            out.writeStringProperty(name, value);
        }
    }
}
