package io.flomd.resource;

/**
 * Identifies the work that a scheduled job must do once: a calendar period, or a run that its callers have named. Hosts
 * in different time zones have the same id for the same date.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param minutes the {@linkplain JobPeriod#minutes length} of the period; 0 for a named run
 * @param boundary the {@linkplain JobPeriod#boundaryOf boundary} of the period; 0 for a named run
 * @param name empty for a period
 */
public record RunId(int minutes, long boundary, String name) {
    public static final String ALLOWED = "1 to 100 ASCII letters, digits and the characters ._:/+=@-";
    public static final String NAME = "[A-Za-z0-9._:/+=@-]{1,100}";

    /** @throws IllegalArgumentException if the values describe neither a period nor a name */
    public RunId {
        if (minutes == 0 && (boundary != 0 || !name.matches(NAME))) {
            throw new IllegalArgumentException("'" + name + "' is not a run ID; expected " + ALLOWED);
        } else if (minutes != 0
                && (!name.isEmpty()
                        || boundary != (int) boundary
                        || new JobPeriod(minutes, 0).boundaryOf(boundary) != boundary)) {
            throw new IllegalArgumentException("no period of " + minutes + " minutes begins at minute " + boundary);
        }
    }

    public static RunId named(String name) {
        return new RunId(0, 0, name);
    }

    public boolean isNamed() {
        return minutes == 0;
    }

    /** The first 128 bits of the SHA-256 hash of a name. Snapshots contain it, so it must never change. */
    public record Digest(long high, long low) {}

    public Digest digest() {
        String hash = TextName.hashOf(name);
        return new Digest(Long.parseUnsignedLong(hash, 0, 16, 16), Long.parseUnsignedLong(hash, 16, 32, 16));
    }

    /** Whether both are periods of the same length, and this one is the later. */
    public boolean isAfter(RunId other) {
        return minutes == other.minutes && boundary > other.boundary;
    }

    @Override
    public String toString() {
        return isNamed() ? name : new JobPeriod(minutes, 0).label(boundary);
    }
}
