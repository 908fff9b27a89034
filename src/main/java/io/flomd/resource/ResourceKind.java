package io.flomd.resource;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A kind of resource that a caller chooses explicitly, instead of letting the syntax of the name determine the kind.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public enum ResourceKind {
    LOCK("any non-empty text"),
    SEMAPHORE("any text followed by a positive number of permits in brackets, such as etl_pool[2]"),
    SET("two or more alphanumeric elements that start with a letter, separated by dots, such as red.green");

    private final String allowed;

    ResourceKind(String allowed) {
        this.allowed = allowed;
    }

    /** Describes the texts that {@link #nameOf} accepts. */
    public String allowed() {
        return allowed;
    }

    /** Returns the resource of this kind that the text names; null if the text is not allowed. */
    public @Nullable ResourceName nameOf(String text) {
        return switch (this) {
            case LOCK -> text.isEmpty() ? null : TextName.of(text);
            case SEMAPHORE -> SemaphoreName.parse(text);
            case SET -> {
                ResourceName name = ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8));
                yield name != null && name.type() == ResourceType.SET ? name : null;
            }
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
