package io.flomd.resource;

/** FLoM's lock modes, which are those of the VMS distributed lock manager. Compatibility is symmetric. */
public enum LockMode {
    /** Null mode, which only declares interest and is compatible with all modes. */
    NL(0, 0b111111, "NullLock"),
    /** Concurrent read: compatible with all but EX. */
    CR(1, 0b011111, "ConcurrentRead"),
    /** Concurrent write: compatible with NL, CR and CW. */
    CW(2, 0b000111, "ConcurrentWrite"),
    /** Protected read: compatible with NL, CR and PR. */
    PR(3, 0b001011, "ProtectedRead"),
    /** Protected write: compatible with NL and CR. */
    PW(4, 0b000011, "ProtectedWrite"),
    /** Exclusive: compatible with NL only. */
    EX(5, 0b000001, "Exclusive");

    private static final LockMode[] BY_CODE = values();

    private final int code;
    private final int compatibleModes;
    private final String longName;

    LockMode(int code, int compatibleModes, String longName) {
        this.code = code;
        this.compatibleModes = compatibleModes;
        this.longName = longName;
    }

    /** Whether two holders may have these modes on one resource at the same time. */
    public boolean isCompatibleWith(LockMode other) {
        return (compatibleModes & other.bit()) != 0;
    }

    /**
     * Whether this mode is at least as strong as the other one: it conflicts with every mode that the other one
     * conflicts with.
     */
    public boolean covers(LockMode other) {
        return (compatibleModes & ~other.compatibleModes) == 0;
    }

    /** Number of this mode on the wire, 0 to 5. */
    public int code() {
        return code;
    }

    /** FLoM's long name for this mode, for example {@code ProtectedRead}. */
    public String longName() {
        return longName;
    }

    public static int count() {
        return BY_CODE.length;
    }

    public static boolean isCode(int code) {
        return code >= 0 && code < BY_CODE.length;
    }

    /**
     * Returns the mode with this code.
     *
     * @throws IllegalArgumentException if the code is not 0 to 5
     */
    public static LockMode ofCode(int code) {
        if (!isCode(code)) {
            throw new IllegalArgumentException("lock mode " + code + " is not between 0 and 5");
        }
        return BY_CODE[code];
    }

    /** This mode as one bit, for sets of modes. */
    public int bit() {
        return 1 << code;
    }

    /** Set of the modes that are compatible with this one, as bits. */
    public int compatibleModes() {
        return compatibleModes;
    }
}
