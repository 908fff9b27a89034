package io.flomd.simulation;

import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client that runs its {@link Errand}s one after another, each on a new connection. */
final class SimulatedClient {
    private static final int PAUSE_MICROS = 400_000;

    private final Scheduler scheduler;
    private final Random random;
    private final Servers servers;
    private final Supplier<@Nullable Errand> errands;
    private final Consumer<ClientConversation.Outcome> outcomes;
    private @Nullable ClientConversation conversation;
    private boolean done;
    private int maxPauseMicros = PAUSE_MICROS;

    SimulatedClient(
            Scheduler scheduler,
            Random random,
            Servers servers,
            Supplier<@Nullable Errand> errands,
            Consumer<ClientConversation.Outcome> outcomes) {
        this.scheduler = scheduler;
        this.random = random;
        this.servers = servers;
        this.errands = errands;
        this.outcomes = outcomes;
        goOn();
    }

    private void goOn() {
        conversation = null;
        Errand next = errands.get();
        done = next == null;
        if (next != null) {
            scheduler.after(random.nextInt(maxPauseMicros), () -> begin(next));
        }
    }

    /** Sets the maximum time for which the client pauses before it opens each further connection. */
    void pauseUpTo(int micros) {
        maxPauseMicros = micros;
    }

    private void begin(Errand errand) {
        ClientConversation begun = new ClientConversation(scheduler, errand, outcomes, this::goOn);
        conversation = begun;
        begun.begin(new SimulatedLink(scheduler, random, begun, servers::accept));
    }

    /** @throws AssertionError if the client believes that it holds a lock but does not actually hold it */
    void checkBelief() {
        if (conversation != null) {
            conversation.checkBelief(servers);
        }
    }

    /** Whether the client has done all its errands. */
    boolean isDone() {
        return done;
    }

    /** @throws AssertionError if the client still waits for something */
    void checkEnd() {
        if (!done) {
            throw new AssertionError("nothing happens any more, but a client waits: " + conversation);
        }
    }
}
