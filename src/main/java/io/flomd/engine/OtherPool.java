package io.flomd.engine;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.ViewCursor;
import io.flomd.table.model.ViewQuery;
import io.flomd.text.BoundedText;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Warns when a client is granted a pool while a similarly named pool is in use, such as {@code licences[2]} and
 * {@code licences[3]}, or two sets with the same first element. Such pools are independent, so together they admit more
 * holders than the user probably intends.
 */
public final class OtherPool {
    private static final int MAX_SCANNED_POOLS = 4;
    /** Page size that is large enough to show whether a pool has holders. */
    private static final int PAGE_SIZE = 8;

    private static final int MAX_NAME_LENGTH = 100;

    private OtherPool() {}

    /**
     * Returns a human-readable warning that names another pool in use, or null.
     *
     * @param maySee whether the client may know that others use this resource
     */
    public static @Nullable String warning(ResourceName granted, LockEngine engine, Predicate<ResourceName> maySee) {
        ResourceType type = granted.type();
        if (type != ResourceType.NUMERIC && type != ResourceType.SET) {
            return null;
        }
        String text = granted.text();
        String beginning = text.substring(0, text.indexOf(type == ResourceType.SET ? '.' : '[') + 1);
        ViewQuery next = ViewQuery.ofPrefix(beginning, PAGE_SIZE).only(ViewQuery.Part.RESOURCES);
        for (int i = 0; i < MAX_SCANNED_POOLS; i++) {
            LockPage page = engine.view(next);
            for (LockView.Resource pool : page.view().resources()) {
                if (!pool.name().equals(granted) && !pool.holders().isEmpty() && maySee.test(pool.name())) {
                    return about(pool.name());
                }
                next = next.after(ViewCursor.after(pool.name()));
            }
            if (page.next() == null) {
                return null;
            }
        }
        return null;
    }

    public static String about(ResourceName pool) {
        return "'" + BoundedText.of(pool.text(), MAX_NAME_LENGTH)
                + "' is also in use and is a separate pool: each pool grants all of its own units";
    }
}
