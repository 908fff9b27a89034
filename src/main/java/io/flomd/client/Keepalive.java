package io.flomd.client;

/**
 * The TCP keepalive parameters, which detect a server that has become unreachable without closing the connection.
 *
 * <p>Values above the limits of Linux, 32,767 seconds and 127 probes, are reduced to those limits.
 *
 * @param timeSeconds the idle time before the first probe
 * @param intervalSeconds the time between probes
 * @param probes the number of unanswered probes after which the connection counts as broken
 */
public record Keepalive(int timeSeconds, int intervalSeconds, int probes) {

    /** FLoM's defaults, which detect an unreachable server after 120 seconds. */
    public static final Keepalive DEFAULT = new Keepalive(60, 10, 6);

    /**
     * Validates the parameters.
     *
     * @throws IllegalArgumentException if a value is less than 1
     */
    public Keepalive {
        atLeastOne("keepalive time", timeSeconds);
        atLeastOne("keepalive interval", intervalSeconds);
        atLeastOne("keepalive probes", probes);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + " is less than 1");
        }
    }
}
