package io.flomd.web;

import org.jspecify.annotations.Nullable;

/** Formats events for a {@code text/event-stream} response. */
public final class ServerSentEvents {
    private ServerSentEvents() {}

    /** Returns the text of one event, with the data as JSON. */
    public static String format(String kind, @Nullable String id, Object data) {
        return "event: " + kind + "\n" + (id == null ? "" : "id: " + id + "\n") + "data: " + ApiJson.write(data)
                + "\n\n";
    }
}
