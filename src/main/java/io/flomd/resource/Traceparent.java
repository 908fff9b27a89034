package io.flomd.resource;

import org.jspecify.annotations.Nullable;

/**
 * Former location of an internal class, kept for programs that were compiled against an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated moved to {@link io.flomd.text.Traceparent}
 */
@Deprecated
public final class Traceparent {
    private Traceparent() {}

    public static @Nullable String orNull(@Nullable String text) {
        return io.flomd.text.Traceparent.orNull(text);
    }
}
