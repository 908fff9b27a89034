package io.flomd.server;

import io.flomd.server.protocol.ServerListener;
import io.flomd.wire.MalformedMessageException;
import java.util.List;
import java.util.Locale;

/** Records the events of connections as text. */
public record RecordingListener(List<String> seen) implements ServerListener {
    @Override
    public void onConnected(String transport) {
        seen.add("connected " + transport);
    }

    @Override
    public void onDisconnected(String transport) {
        seen.add("disconnected " + transport);
    }

    @Override
    public void onRejected(Rejection rejection) {
        seen.add("rejected " + rejection);
    }

    @Override
    public void onMalformed(MalformedMessageException.Reason reason) {
        seen.add("malformed " + reason.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void onViolation(Violation violation) {
        seen.add("offence " + violation);
    }

    @Override
    public void onRequestsPaused() {
        seen.add("requests held");
    }

    @Override
    public void onSourcePaused() {
        seen.add("source paused");
    }

    @Override
    public void onLost(Loss why) {
        seen.add("lost " + why);
    }

    @Override
    public void onShutdownMessage(boolean allowed) {
        seen.add("shutdown message " + (allowed ? "allowed" : "ignored"));
    }
}
