package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * Former name of an internal class, for programs that were compiled with an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated renamed to {@link io.flomd.text.Traceparent}
 */
@Deprecated
public final class Traceparent {
    private Traceparent() {}

    public static @Nullable String orNull(@Nullable String text) {
        return io.flomd.text.Traceparent.orNull(text);
    }
}
