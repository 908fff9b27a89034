package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.table.Clients.Client;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Wish;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks that a command has the same effects on an excerpt as on the table from which it was copied. */
class TableExcerptTest {
    private static final int MAX_SIZE = 100;

    private final Clients clients = new Clients();

    @Test
    void excerptContainsOnlyResourcesThatARevocationCanAffect() {
        Client holder = clients.connect(Wish.of("a"));
        clients.connect(Wish.of("b"));
        clients.connect(Wish.of("unrelated"));
        Client waiter = clients.connect(Wish.of("a", "b").priority(1));

        LockTable copy = excerpt(holder, "a", false).restore();

        assertThat(copy.resources.names()).map(ResourceName::text).containsExactly("a", "b");
        assertSameEffects(copy, revocation(holder, "a"));
        assertThat(waiter.locks()).hasSize(1);
    }

    @Test
    void dryRunOfRevokingParentLockAlsoEndsItsChildLocks() {
        Client parent = clients.lease(Wish.of("/prod"));
        Client running = clients.connect(Wish.of("/prod/db").under(parent.token()));
        Client waiting = clients.connect(Wish.of("/prod/db").under(parent.token()));

        assertSameEffects(excerpt(parent, "/prod", false).restore(), revocation(parent, "/prod"));

        assertThat(running.state()).isEqualTo("lost REVOKED");
        assertThat(waiting.state()).isEqualTo("refused PARENT_ENDED");
    }

    @Test
    void excerptContainsEveryResourceThatTheSessionHolds() {
        Client holder = clients.connect(Wish.of("a"));
        holder.ask(Wish.of("b"));
        Client waiter = clients.connect(Wish.of("b"));
        TableExcerpt excerpt = excerpt(holder, "a", true);

        assertSameEffects(excerpt.restore(), excerpt.closing(0));

        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void countsResourcesOutsideTheExcerptTowardsResourceLimit() {
        Client holder = clients.connect(Wish.of("a"));
        clients.connect(Wish.of("unrelated"));
        Client waiter = clients.connect(Wish.of("a", "b"));
        clients.apply(new LockCommand.Configure(1, 0, TestLimits.of(2, 10), TableZone.UTC));

        assertSameEffects(excerpt(holder, "a", false).restore(), revocation(holder, "a"));

        assertThat(waiter.state()).isEqualTo("refused TOO_MANY_RESOURCES");
    }

    @Test
    void returnsNullWhenPartOfTableToBeCopiedExceedsSizeLimit() {
        Client holder = clients.connect(Wish.of("a"));
        clients.connect(Wish.of("a"));
        ResourceName name = ResourceName.of("a");

        // The copy has one resource, one holder and one waiter.
        assertThat(TableExcerpt.of(clients.table(), holder.id, name, false, 3)).isNotNull();
        assertThat(TableExcerpt.of(clients.table(), holder.id, name, false, 2)).isNull();
    }

    @Test
    void returnsNoExcerptOfLockTableForClosedSession() {
        Client holder = clients.connect(Wish.of("a"));
        holder.close();

        assertThat(TableExcerpt.of(clients.table(), holder.id, ResourceName.of("a"), false, MAX_SIZE))
                .isNull();
    }

    private TableExcerpt excerpt(Client holder, String name, boolean entireSession) {
        return Objects.requireNonNull(
                TableExcerpt.of(clients.table(), holder.id, ResourceName.of(name), entireSession, MAX_SIZE));
    }

    private static LockCommand revocation(Client holder, String name) {
        return new LockCommand.RevokeLock(holder.id, ResourceName.of(name), 1, 0, "an operator");
    }

    private void assertSameEffects(LockTable copy, LockCommand command) {
        List<LockEffect> predicted = copy.apply(command);
        assertThat(predicted).isNotEmpty().isEqualTo(clients.apply(command));
    }
}
