package io.flomd.client;

import java.time.Duration;

/**
 * Settings for discovering a server by multicast.
 *
 * @param attempts the maximum number of queries
 * @param timeout how long to wait for an answer to each query
 * @param ttl the IP time to live of a query; 1 keeps it on the local network
 */
public record DiscoverySettings(int attempts, Duration timeout, int ttl) {
    private static final int MAX_TTL = 255;

    /** FLoM's defaults: two queries, half a second each, on the local network only. */
    public static final DiscoverySettings DEFAULT = new DiscoverySettings(2, Duration.ofMillis(500), 1);

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public DiscoverySettings {
        if (attempts < 1) {
            throw new IllegalArgumentException("discovery attempts " + attempts + " is less than 1");
        }
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("discovery timeout " + timeout + " is less than 1 ms");
        }
        if (ttl < 1 || ttl > MAX_TTL) {
            throw new IllegalArgumentException("discovery TTL " + ttl + " is not between 1 and " + MAX_TTL);
        }
    }
}
