package io.flomd.resource;

import org.jspecify.annotations.Nullable;

/**
 * Former name of an internal class, for programs that were compiled with an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated renamed to {@link UserInputName}
 */
@Deprecated
public final class TypedName {
    private TypedName() {}

    public static ResourceName of(String text) {
        return UserInputName.of(text);
    }

    public static @Nullable String mistake(String text) {
        return UserInputName.mistake(text);
    }
}
