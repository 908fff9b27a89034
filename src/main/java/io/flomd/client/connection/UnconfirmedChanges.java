package io.flomd.client.connection;

import io.flomd.resource.ResourceName;
import io.flomd.wire.CompoundAttributes;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.OptionAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The releases and downgrades of a connection that its server may not have handled. They are sent again when the
 * session is resumed. The answer to any later request confirms them, because a server handles messages in order. Not
 * thread-safe.
 */
final class UnconfirmedChanges {
    private final Deque<FlomMessage> messages = new ArrayDeque<>(2);
    private long count;

    /** Records the message if it is a change. Returns the number of changes so far. */
    long onSending(FlomMessage message) {
        if (message instanceof FlomMessage.Unlock unlock ? unlock.request() == 0 : isDowngrade(message)) {
            messages.add(message);
            count++;
        }
        return count;
    }

    private static boolean isDowngrade(FlomMessage message) {
        OptionAttributes options = message instanceof FlomMessage.LockRequest request ? request.options() : null;
        CompoundAttributes compound = options == null ? null : options.compound();
        return compound != null && compound.downgrades();
    }

    /** Forgets the changes up to this result of {@link #onSending}. */
    void confirm(long upTo) {
        while (count - messages.size() < upTo) {
            messages.remove();
        }
    }

    List<FlomMessage> takeAll() {
        List<FlomMessage> all = List.copyOf(messages);
        messages.clear();
        return all;
    }

    /** Returns the names of the released locks. */
    List<String> releasedNames() {
        List<String> names = new ArrayList<>();
        for (FlomMessage message : messages) {
            if (message instanceof FlomMessage.Unlock unlock) {
                names.add(String.valueOf(ResourceName.ofBytesAsText(unlock.name())));
            }
        }
        return names;
    }
}
