package io.flomd.cli.terminal;

/**
 * How flom stops the processes of a command.
 *
 * @param killAfterMillis time from TERM to KILL
 */
public record Termination(KillMode mode, int killAfterMillis) {
    public static final int KILL_LIMIT_MILLIS = 5000;

    /** Selects the processes that receive a signal. The names follow systemd's {@code KillMode}. */
    public enum KillMode {
        /** The command and all processes that it started. */
        ALL,
        /**
         * Only the command itself, which is expected to pass the signal on. The other processes receive TERM after it
         * has exited.
         */
        MIXED
    }

    /** Encodes these settings as one word, which a shell passes to {@link io.flomd.cli.process.LostCommand}. */
    public String encode() {
        return mode.name() + ":" + killAfterMillis;
    }

    public static Termination decode(String word) {
        String[] parts = word.split(":", 2);
        return new Termination(KillMode.valueOf(parts[0]), Integer.parseInt(parts[1]));
    }
}
