package io.flomd.simulation;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.OptionAttributes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/**
 * The plan of a simulated client for one connection.
 *
 * @param patienceMicros how long the client waits for the lock before it disconnects; {@link Long#MAX_VALUE} to wait
 *     forever
 * @param holdMicros how long the client holds the lock
 */
record Errand(FlomMessage.LockRequest request, long patienceMicros, long holdMicros, Ending ending) {
    private static final List<String> NAMES =
            List.of("a", "n[3]", "r.g", "/a/b", "/a/b/c", "/a/d", "_S_q[2]", "_s_q[1]", "_t_%S[2]", "_t_%s#f[1]");
    private static final int NAMES_IN_USE = 3;
    private static final int MAX_HOLD_MICROS = 800_000;
    private static final int MAX_PATIENCE_MICROS = 3_000_000;

    /** What a client does when it has held the lock long enough. */
    enum Ending {
        /** Unlocks and disconnects, as the {@code flom} command does. */
        RELEASE,
        /** Unlocks, and requests the same lock again on the same connection. */
        RELEASE_AND_ASK_AGAIN,
        /** Half-closes the connection without unlocking. */
        HALF_CLOSE,
        /** Loses its connection abruptly. */
        DIE,
        /** Unlocks a resource that it never requested. */
        RELEASE_WHAT_IS_UNKNOWN,
        /** Sends a malformed message. */
        TALK_NONSENSE
    }

    /** Returns the resource names for one simulation. There are few of them, so that clients conflict. */
    static List<String> someNames(Random random) {
        return random.ints(NAMES_IN_USE, 0, NAMES.size()).mapToObj(NAMES::get).toList();
    }

    static Errand random(Random random, List<String> names) {
        return random(random, names, MAX_HOLD_MICROS);
    }

    /** @param maxHoldMicros how long a lock may be held */
    static Errand random(Random random, List<String> names, int maxHoldMicros) {
        boolean mayCreate = random.nextInt(4) > 0;
        boolean patient = mayCreate && random.nextBoolean();
        FlomMessage.LockRequest request = new FlomMessage.LockRequest(
                "client",
                ResourceName.bytesOf(names.get(random.nextInt(names.size()))),
                random.nextInt(LockMode.values().length),
                random.nextInt(5) > 0,
                random.nextInt(5),
                mayCreate,
                random.nextInt(1_000),
                true);
        Ending[] endings = Ending.values();
        long patienceMicros = patient ? Long.MAX_VALUE : random.nextInt(MAX_PATIENCE_MICROS);
        int holdMicros = random.nextInt(maxHoldMicros);
        return new Errand(
                withOptions(request, holdMicros % 12),
                patienceMicros,
                holdMicros,
                random.nextBoolean() ? Ending.RELEASE : endings[random.nextInt(endings.length)]);
    }

    /**
     * Adds an option to a third of the requests. The caller derives {@code choice} from the hold time, so that no
     * additional random number is drawn.
     */
    private static FlomMessage.LockRequest withOptions(FlomMessage.LockRequest plain, int choice) {
        boolean isSet = plain.name().contains(".");
        OptionAttributes options = switch (choice) {
            case 0, 1 -> new OptionAttributes(1 + choice, null, null, null);
            case 2 -> new OptionAttributes(0, "deploy", null, null);
            case 3 -> new OptionAttributes(0, null, isSet ? "g" : null, "a reason");
            default -> null;
        };
        return new FlomMessage.LockRequest(
                plain.peerId(),
                plain.name(),
                plain.mode(),
                plain.mayWait(),
                plain.quantity(),
                plain.mayCreate(),
                plain.lifespanMillis(),
                plain.tokenWanted(),
                plain.process(),
                plain.traceparent(),
                plain.lease(),
                plain.task(),
                options);
    }

    String name() {
        return new String(request.name().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
