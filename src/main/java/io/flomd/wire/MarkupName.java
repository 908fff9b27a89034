package io.flomd.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Known elements and attributes. */
enum MarkupName {
    MSG,
    SESSION,
    RESOURCE,
    ANSWER,
    NETWORK,
    SHUTDOWN,
    LEVEL,
    VERB,
    STEP,
    PEERID,
    NAME,
    MODE,
    WAIT,
    QUANTITY,
    CREATE,
    LIFESPAN,
    ROLLBACK,
    RC,
    ELEMENT,
    ADDRESS,
    PORT,
    IMMEDIATE,
    /** This constant and all following ones are flomd's extensions of the protocol; see {@link FlomMessage}. */
    TOKEN,
    PROCESS,
    TASK,
    FROM,
    HOLDER,
    TRACEPARENT,
    PRIORITY,
    GROUP,
    WAITED,
    POSITION,
    WARNING,
    TABLE,
    KIND,
    SERVICE,
    UNNAMED,
    WILDCARD,
    /**
     * The constants from here to {@code REASON}, and {@code DETACHED}, are attributes of leases; see
     * {@link LeaseRequestAttributes} and {@link LeaseReplyAttributes}.
     */
    LEASE,
    TTL,
    REQUEST,
    LIMIT,
    HOLD,
    KEEP,
    STATE,
    LEFT,
    REASON,
    PARTS,
    BESIDE,
    DOWNGRADE,
    LOCKS,
    DETACHED,
    ATTACH,
    WATCH,
    PROMISE,
    RESUME,
    BOOT,
    STOP,
    OUTLIVES,
    BACKGROUND,
    UNKNOWN;

    private static final MarkupName[][] BY_LENGTH = byLength();

    private final String spelling = name().toLowerCase(Locale.ROOT);
    /** The bytes that close the value of the previous attribute and open the value of this one. */
    @SuppressWarnings("ImmutableEnumChecker") // writers only read the array
    final byte[] attribute = Bytes.ascii("\" " + spelling + "=\"");

    /** Returns the name in this range, or {@link #UNKNOWN}. */
    static MarkupName of(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length < BY_LENGTH.length) {
            for (MarkupName name : BY_LENGTH[length]) {
                if (name.isAt(bytes, from)) {
                    return name;
                }
            }
        }
        return UNKNOWN;
    }

    private boolean isAt(byte[] text, int from) {
        for (int i = 0; i < spelling.length(); i++) {
            if (text[from + i] != spelling.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static MarkupName[][] byLength() {
        MarkupName[][] names = new MarkupName[12][];
        for (int length = 0; length < names.length; length++) {
            // A loop instead of a stream saves the flom command several milliseconds at startup.
            List<MarkupName> ofLength = new ArrayList<>();
            for (MarkupName name : values()) {
                if (name != UNKNOWN && name.spelling.length() == length) {
                    ofLength.add(name);
                }
            }
            names[length] = ofLength.toArray(new MarkupName[0]);
        }
        return names;
    }
}
