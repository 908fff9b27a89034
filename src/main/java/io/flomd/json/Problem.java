package io.flomd.json;

import java.io.IOException;

/**
 * The body of an HTTP error.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param type type of a problem (RFC 9457); empty for other bodies
 * @param detail message for users, not escaped; empty if there is none
 */
public record Problem(String type, String detail) {
    /**
     * Parses the body as a JSON problem (RFC 9457). If the body is plain text instead, the text becomes the message. An
     * HTML body, such as a proxy's error page, is discarded.
     */
    public static Problem of(String body) {
        String text = body.strip();
        try {
            JsonObject problem = JsonStream.parseObject(text);
            String detail = problem.text("detail");
            return new Problem(problem.text("type"), detail.isEmpty() ? text : detail);
        } catch (IOException notJson) {
            return new Problem("", text.startsWith("<") ? "" : text);
        }
    }
}
