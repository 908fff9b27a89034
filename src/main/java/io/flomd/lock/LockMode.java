package io.flomd.lock;

/**
 * Lock modes for programs that use release 0.1 of the client library.
 *
 * @deprecated use {@link io.flomd.resource.LockMode}, which the library returns
 */
@Deprecated
public enum LockMode {
    NL,
    CR,
    CW,
    PR,
    PW,
    EX;

    /** Converts this mode to the type that replaces this deprecated one. */
    public io.flomd.resource.LockMode present() {
        return io.flomd.resource.LockMode.valueOf(name());
    }

    public boolean isCompatibleWith(LockMode other) {
        return present().isCompatibleWith(other.present());
    }

    public int code() {
        return present().code();
    }

    public String longName() {
        return present().longName();
    }

    public static boolean isCode(int code) {
        return io.flomd.resource.LockMode.isCode(code);
    }

    /**
     * Returns the mode with this number in the protocol.
     *
     * @throws IllegalArgumentException if the number is not 0 to 5
     */
    public static LockMode ofCode(int code) {
        return valueOf(io.flomd.resource.LockMode.ofCode(code).name());
    }
}
