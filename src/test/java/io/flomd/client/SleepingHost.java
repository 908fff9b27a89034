package io.flomd.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Creates clients whose wall clock a test can advance, to simulate that their host has slept. */
public final class SleepingHost {
    private final AtomicLong sleptMillis = new AtomicLong();

    public FlomClient client(ClientSettings settings) {
        return new FlomClient(settings, ClientObserver.NONE, () -> System.currentTimeMillis() + sleptMillis.get());
    }

    public void sleep(Duration time) {
        sleptMillis.addAndGet(time.toMillis());
    }
}
