package io.flomd.spring;

import io.flomd.client.LockRequest;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the Micrometer observations {@code flom.client.wait} and {@code flom.client.hold}. Exceptions from
 * observation handlers are swallowed, because they must not prevent locking.
 *
 * @param kind the feature that uses the locks, such as {@code registry}
 */
record LockObservations(ObservationRegistry registry, String kind) {
    static final LockObservations NONE = new LockObservations(ObservationRegistry.NOOP, "none");

    private static final Logger LOG = LoggerFactory.getLogger(LockObservations.class);

    /**
     * Starts an observation. The resource name is added to traces but not to meters, because it has too many distinct
     * values for a tag.
     *
     * @param phase {@code wait} before the lock is requested, or {@code hold} once it is granted
     */
    Observation begin(String phase, LockRequest request) {
        try {
            return Observation.createNotStarted("flom.client." + phase, registry)
                    .lowCardinalityKeyValue("kind", kind)
                    .lowCardinalityKeyValue("mode", request.mode().name())
                    .highCardinalityKeyValue("resource", request.resource().text())
                    .start();
        } catch (RuntimeException e) {
            LOG.debug("Cannot record observation {}", phase, e);
            return Observation.NOOP;
        }
    }

    /**
     * Stops an observation.
     *
     * @param outcome the value of its {@code outcome} tag
     */
    static void end(Observation observation, String outcome) {
        try {
            observation.lowCardinalityKeyValue("outcome", outcome).stop();
        } catch (RuntimeException e) {
            LOG.debug("Cannot record observation {}", observation, e);
        }
    }
}
