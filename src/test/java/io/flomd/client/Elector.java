package io.flomd.client;

import java.util.List;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** A candidate in a leader election, with its own client. */
final class Elector extends AbstractCandidate implements AutoCloseable {
    final LockRegistryLeaderInitiator initiator;
    volatile boolean leads;
    private final FlomClient client;
    private final List<Elector> leaders;

    /**
     * Creates a candidate.
     *
     * @param leaders a thread-safe list to which each new leader adds itself
     */
    Elector(int number, ServerAddress server, List<Elector> leaders) {
        super("candidate-" + number, "reports");
        this.leaders = leaders;
        client = new FlomClient(ClientSettings.of(server));
        initiator = new LockRegistryLeaderInitiator(key -> client.lock("/" + key), this);
    }

    @Override
    public void onGranted(Context context) {
        leads = true;
        leaders.add(this);
    }

    @Override
    public void onRevoked(Context context) {
        leads = false;
    }

    @Override
    public void close() {
        initiator.destroy();
        client.close();
    }
}
