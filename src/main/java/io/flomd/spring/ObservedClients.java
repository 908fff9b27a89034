package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.BeanFactory;

/** Creates an {@link ObservedClient} for each feature of the starter, such as the lock registry. */
record ObservedClients(BeanFactory beans, RunningJobs jobs) {
    ObservedClient of(String user) {
        return new ObservedClient(beans.getBean(FlomClient.class), observations(user), null);
    }

    /**
     * Like {@link #of}, but the application's shutdown waits until the client's locks are released.
     *
     * @param name the name of the client bean; empty for the only or primary one
     */
    ObservedClient ofJobs(String user, String name) {
        FlomClient client = name.isEmpty() ? beans.getBean(FlomClient.class) : beans.getBean(name, FlomClient.class);
        return new ObservedClient(client, observations(user), jobs);
    }

    private LockObservations observations(String user) {
        return new LockObservations(
                beans.getBeanProvider(ObservationRegistry.class).getIfAvailable(() -> ObservationRegistry.NOOP), user);
    }
}
