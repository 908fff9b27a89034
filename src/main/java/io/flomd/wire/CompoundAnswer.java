package io.flomd.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The additional attributes of an answer to a request with {@link CompoundAttributes}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param locks the granted locks in {@link io.flomd.resource.ResourceName#ACQUISITION_ORDER}; empty unless the request
 *     has all of them
 * @param name name of the lock that the request is waiting for or that was refused, with one character per byte; null
 *     if missing
 */
public record CompoundAnswer(List<Granted> locks, @Nullable String name) {

    /**
     * One granted lock.
     *
     * @param element element of a set, value of a sequence or time of a timestamp, else null
     */
    public record Granted(long token, @Nullable String element) {}

    /** Returns the value of the attribute {@code locks}; null if there is none. */
    @Nullable
    String locksText() {
        StringJoiner text = new StringJoiner(" ");
        for (Granted lock : locks) {
            text.add(lock.token + "," + CompoundAttributes.encodeText(lock.element));
        }
        return locks.isEmpty() ? null : text.toString();
    }

    /** Returns null if the answer has neither attribute. */
    static @Nullable CompoundAnswer parse(@Nullable String locks, @Nullable String name)
            throws MalformedMessageException {
        List<Granted> parsed = new ArrayList<>();
        for (String lock : locks == null ? new String[0] : locks.split(" ", -1)) {
            String[] fields = CompoundAttributes.fields(lock, 2);
            parsed.add(new Granted(CompoundAttributes.int64(fields[0]), CompoundAttributes.decodeText(fields[1])));
        }
        return locks == null && name == null ? null : new CompoundAnswer(parsed, name);
    }
}
