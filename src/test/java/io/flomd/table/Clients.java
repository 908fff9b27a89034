package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates clients of one lock table, so that tests can be written as short examples. Each client starts with one
 * request.
 */
final class Clients {
    static final long SECOND = 1_000_000;

    private final List<LockEffect> effects = new ArrayList<>();
    private final SessionCommands commands = new SessionCommands();
    private LockTable table;
    private long count;
    private long monotonicMicros;

    Clients() {
        this(LockTable.NEWEST_LEVEL);
    }

    Clients(int level) {
        LockLimits limits = TestLimits.of(10_000, 10_000).with(TableLimit.LEASES, 10_000);
        table = new LockTable(level, limits, TableZone.UTC, 1);
    }

    /** A simulated client. It uses a lease if {@code key} is set, and a connection otherwise. */
    final class Client {
        final SessionId id;
        private final @Nullable LeaseKey key;
        private final AcquireRequest request;

        private Client(SessionId id, @Nullable LeaseKey key, AcquireRequest request) {
            this.id = id;
            this.key = key;
            this.request = request;
        }

        LeaseKey key() {
            return Objects.requireNonNull(key, "the client has no lease");
        }

        /** Returns the latest state that the table has reported for the client's first request. */
        String state() {
            String state = "";
            for (LockEffect effect : effects()) {
                if (effect instanceof LockEffect.Granted || effect instanceof LockEffect.AllGranted) {
                    state = "holds";
                } else if (effect instanceof LockEffect.Enqueued) {
                    state = "waits";
                } else if (effect instanceof LockEffect.Refused refused) {
                    state = "refused " + refused.refusal();
                } else if (effect instanceof LockEffect.Lost lost) {
                    state = "lost " + lost.loss();
                } else if (effect instanceof LockEffect.Revoked) {
                    state = "lost REVOKED";
                } else if (effect instanceof LockEffect.Expired) {
                    state = "expired";
                } else if (effect instanceof LockEffect.WaitEnded) {
                    state = "withdrawn";
                }
            }
            return state;
        }

        /** Returns all effects that were addressed to the client. */
        List<LockEffect> effects() {
            return effects.stream()
                    .filter(effect -> effect.addressed() != null && id.equals(effect.session()))
                    .toList();
        }

        /** Returns the client's locks under their internal names, including provisional locks. */
        List<LockView.Holder> locks() {
            return holders().filter(holder -> holder.session().equals(id)).toList();
        }

        long token() {
            return locks().get(0).token();
        }

        /** Sends another request. A client with a lease reuses the request number of its first request. */
        List<LockEffect> ask(Wish wish) {
            return ask(1, wish);
        }

        List<LockEffect> ask(long number, Wish wish) {
            return apply(
                    key == null
                            ? commands.acquire(id, 0, wish.request())
                            : new LeaseCommand.Acquire(key, number, 0, wish.request(), LockTimes.NONE));
        }

        void release() {
            apply(
                    key == null
                            ? commands.release(id, 0, request.resource(), false)
                            : new LeaseCommand.Release(key, 1, 0, false));
        }

        void close() {
            apply(key == null ? commands.close(id, 0) : new LeaseCommand.End(key, 0));
        }

        /** Revokes the lock with this internal name, as an operator would. */
        void revoke(String name) {
            apply(new LockCommand.RevokeLock(id, ResourceName.of(name), 1, 0, "an operator"));
        }

        /** Asks the table to resolve a deadlock that involves this client's request for the given name. */
        void endDeadlock(String name) {
            apply(new LockCommand.EndDeadlock(id, ResourceName.of(name), 1, 0));
        }
    }

    Client connect(Wish wish) {
        Client client = new Client(new SessionId(0, ++count), null, wish.request());
        apply(SessionCommands.open(client.id, 0));
        client.ask(wish);
        return client;
    }

    Client lease(Wish wish) {
        return lease(wish, LockTimes.NONE);
    }

    Client lease(Wish wish, LockTimes times) {
        LeaseKey key = new LeaseKey(++count << 5, count);
        apply(new LeaseCommand.Open(key, 0, new SessionInfo("test", "client " + count, null, 0), 3_600 * SECOND));
        apply(new LeaseCommand.Acquire(key, 1, 0, wish.request(), times));
        return new Client(key.session(), key, wish.request());
    }

    /**
     * Applies the command, followed by the ticks that finish its deferred work. Returns only the effects of the
     * command, not those of the ticks.
     */
    List<LockEffect> apply(LockCommand command) {
        List<LockEffect> own = table.apply(command);
        effects.addAll(own);
        while (table.hasOverdueWork()) {
            effects.addAll(table.apply(new LockCommand.Tick(0, monotonicMicros, true)));
        }
        return own;
    }

    void passSeconds(int seconds) {
        monotonicMicros += seconds * SECOND;
        apply(new LockCommand.Tick(0, monotonicMicros, true));
    }

    /** Simulates a failover by replacing the table with a copy that is restored from its snapshot. */
    void failOver() {
        table = WholeTable.restore(WholeTable.snapshot(table));
    }

    LockTable table() {
        return table;
    }

    /** Returns the internal names of all locks. */
    List<String> locked() {
        return holders().map(holder -> holder.name().text()).toList();
    }

    private Stream<LockView.Holder> holders() {
        return WholeTable.view(table).resources().stream().flatMap(resource -> resource.holders().stream());
    }
}
