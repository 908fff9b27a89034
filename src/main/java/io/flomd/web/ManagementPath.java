package io.flomd.web;

import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/**
 * Path of the management endpoints.
 *
 * @param text the base path, such as {@code /actuator} or {@code /}. Spring ignores a trailing slash, so {@link #below}
 *     does too
 */
public record ManagementPath(String text) {
    /** Returns a pattern for paths below the management endpoints. The given part begins with a slash. */
    public PathPattern below(String pattern) {
        return PathPatternParser.defaultInstance.parse(text.replaceFirst("/+$", "") + pattern);
    }

    /** Whether the endpoints share their base path with the console and the API. */
    public boolean isRoot() {
        return text.matches("/*");
    }
}
