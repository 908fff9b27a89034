package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a request for a lock table. Not thread-safe. */
public final class Wish {
    private final List<String> locks;
    private @Nullable Parent parent;
    private List<Long> beside = List.of();
    private @Nullable String task;
    private @Nullable String group;
    private int priority;
    private boolean takesOver;
    private boolean mayWait = true;
    private boolean downgrades;

    private Wish(List<String> locks) {
        this.locks = locks;
    }

    /**
     * Begins a request.
     *
     * @param locks names, each optionally with a mode, a quantity or an element: {@code "a PR"}, {@code "n[3] 2"},
     *     {@code "r.g.b g"}
     */
    public static Wish of(String... locks) {
        return new Wish(List.of(locks));
    }

    public Wish under(long token) {
        return under(new Parent(token, null, false));
    }

    public Wish under(Parent lock) {
        parent = lock;
        return this;
    }

    public Wish beside(long... tokens) {
        beside = Arrays.stream(tokens).boxed().toList();
        return this;
    }

    public Wish task(String name) {
        task = name;
        return this;
    }

    public Wish group(String name) {
        group = name;
        return this;
    }

    public Wish priority(int number) {
        priority = number;
        return this;
    }

    public Wish takingOver() {
        takesOver = true;
        return this;
    }

    public Wish withoutWaiting() {
        mayWait = false;
        return this;
    }

    public Wish downgrading() {
        downgrades = true;
        return this;
    }

    /**
     * Builds the request. It is a plain request if it asks for a single lock and does not refer to any other lock, and
     * a compound request otherwise.
     */
    public AcquireRequest request() {
        List<RequestPart> parts = locks.stream().map(this::part).toList();
        RequestPart first = parts.get(0);
        AcquireOptions options = new AcquireOptions(priority, group, first.element(), null, takesOver);
        return parts.size() == 1 && parent == null && beside.isEmpty() && !downgrades
                ? new AcquireRequest(first.resource(), first.mode(), first.quantity(), mayWait, true, 0, task, options)
                : AcquireRequest.of(new Compound(parts, beside, downgrades), mayWait, task, options);
    }

    private RequestPart part(String lock) {
        String[] words = lock.split(" ", -1);
        ResourceName name = ResourceName.of(words[0]);
        String detail = words.length > 1 ? words[1] : "";
        boolean isMode = !detail.isEmpty() && name.type().hasModes();
        boolean isQuantity = !detail.isEmpty() && Character.isDigit(detail.charAt(0));
        return new RequestPart(
                name,
                isMode ? LockMode.valueOf(detail) : LockMode.EX,
                isQuantity ? Integer.parseInt(detail) : 1,
                detail.isEmpty() || isMode || isQuantity ? null : detail,
                true,
                0,
                parent);
    }
}
