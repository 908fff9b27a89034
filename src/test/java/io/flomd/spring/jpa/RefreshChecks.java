package io.flomd.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flomd.spring.jpa.Carts.Account;
import io.flomd.spring.jpa.Carts.Address;
import io.flomd.spring.jpa.Carts.Cart;
import io.flomd.spring.jpa.Carts.Coupon;
import io.flomd.spring.jpa.Carts.Line;
import io.flomd.spring.jpa.Carts.Preferences;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/** Checks by example what a locked call does with entities that were read before the lock. */
class RefreshChecks {
    private static final String WITHDRAWAL = "update account set balance = 99, version = 1 where id = 1";
    private static final String NEW_LINE = "insert into line(id, version, quantity, cart_id) values (9, 0, 1, 1)";

    private JpaApplication app = new JpaApplication(Map.of());

    @AfterEach
    void stop() {
        app.close();
    }

    private void useMode(String mode) {
        app.close();
        app = new JpaApplication(Map.of("flom.client.jpa-refresh", mode));
    }

    private void useModes(String ofApplication, String ofMethod) {
        app.close();
        app = new JpaApplication(Map.of("flom.client.jpa-refresh", ofApplication, "own-mode", ofMethod));
    }

    private static void assertConflict(Runnable call) {
        assertThatExceptionOfType(ObjectOptimisticLockingFailureException.class)
                .isThrownBy(call::run)
                .withMessageContainingAll("@Locked(jpaRefresh)", "bulk statement");
    }

    /** Runs the work in a transaction that has read the first cart with its collections. */
    private void withCart(Consumer<Cart> work) {
        app.inTransaction(() -> {
            Cart cart = app.entities.find(Cart.class, 1L);
            Stream.of(cart.lines, cart.tags).forEach(Hibernate::initialize);
            work.accept(cart);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                WITHDRAWAL,
                "update line set version = 1",
                "delete from line",
                "update coupon set uses = 1",
                "delete from coupon"
            })
    void refusesCallAndRefreshesNothingIfHibernateWouldRejectAWrite(String change) {
        withCart(cart -> {
            app.entities.find(Coupon.class, 1L);
            app.other.execute("update cart set total = 5; " + change);
            assertThatExceptionOfType(ObjectOptimisticLockingFailureException.class)
                    .isThrownBy(() -> app.locked(() -> cart.total = 7))
                    .withMessageContaining("flom.client.jpa-refresh");
            assertThat(cart.total).isZero();
        });
    }

    @Test
    void adoptsVersionsAndDeletionsIfConfigured() {
        useMode("adopt");
        withCart(cart -> {
            app.other.execute(WITHDRAWAL + "; delete from line where id = 1");
            app.locked(() -> cart.account.balance -= cart.lines.size());
            assertThat(app.entities.find(Line.class, 1L)).isNull();
        });
        assertThat(app.stored("select balance || ' ' || version from account where id = 1"))
                .isEqualTo("98 2");
    }

    @Test
    void adoptedDeletionDoesNotDetachOtherEntities() {
        useMode("adopt");
        withCart(cart -> {
            app.other.execute("delete from line; delete from cart_tags; delete from cart");
            app.lock();
            cart.account.balance = 7;
        });
        assertThat(app.stored("select balance from account where id = 1")).isEqualTo("7");
    }

    @Test
    void adoptsNoVersionOfAnEntityWithPendingChanges() {
        useMode("adopt");
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> withCart(cart -> {
                    cart.account.roles.add("buyer");
                    app.other.execute(WITHDRAWAL);
                    app.lock();
                }))
                .withMessageContaining("both by the caller and in the database");
    }

    @Test
    void sendsNoStatementIfTurnedOff() {
        useMode("off");
        withCart(cart -> {
            app.other.execute(WITHDRAWAL);
            assertThat(app.statementsOf(app::lock)).isZero();
        });
    }

    @Test
    void refusesUnknownModeAtStartup() {
        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(() -> useMode("sometimes"))
                .withStackTraceContaining("flom.client.jpa-refresh");
    }

    @Test
    void refusesUnknownModeOfAMethodAtStartup() {
        assertThatExceptionOfType(RuntimeException.class)
                .isThrownBy(() -> useModes("safe", "sometimes"))
                .withStackTraceContaining("jpaRefresh 'sometimes' is not safe, adopt or off");
    }

    @ParameterizedTest
    @CsvSource({"adopt, 99", "ADOPT, 99", "off, 100", "false, 100"})
    void oneMethodMayBeMoreLenientThanTheApplication(String mode, int balance) {
        useModes("safe", mode);
        withCart(cart -> {
            app.other.execute(WITHDRAWAL);
            assertConflict(app::lock);
            assertThat(app.locks.callWithOwnMode("own", () -> cart.account.balance))
                    .isEqualTo(balance);
        });
    }

    @Test
    void oneMethodMayBeStricterThanTheApplication() {
        useModes("off", "safe");
        withCart(cart -> {
            app.other.execute(WITHDRAWAL);
            app.lock();
            assertConflict(() -> app.locks.callWithOwnMode("own", () -> null));
        });
    }

    @Test
    void refreshesUnderAReusedLockOnlyIfTheFirstCallDidNot() {
        withCart(cart -> {
            app.other.execute("update cart set total = 5");
            assertThat(app.locks.callWithOwnMode("earlier", () -> cart.total)).isZero();
            assertThat(app.locks.call("earlier", () -> cart.total)).isEqualTo(5);

            app.other.execute("update cart set total = 6");
            assertThat(app.locks.callWithOwnMode("outer", () -> app.locks.call("outer", () -> cart.total)))
                    .isEqualTo(6);

            app.locks.call("compared", () -> null);
            app.locks.callWithOwnMode("compared", () -> null);
            assertThat(app.statementsOf(() -> app.locks.call("compared", () -> null)))
                    .isZero();
        });
    }

    @Test
    void ownBulkDeletionIsAConflictUntilTheEntityIsDetached() {
        app.inTransaction(() -> {
            Coupon coupon = app.entities.find(Coupon.class, 1L);
            app.entities.createQuery("delete from coupon").executeUpdate();
            assertConflict(app::lock);
            app.entities.detach(coupon);
            app.lock();
        });
        assertThat(app.stored("select id from coupon")).isEmpty();
    }

    @Test
    void changeOfABulkDeletedEntityFailsEvenIfTheMethodComparesNothing() {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> app.inTransaction(() -> {
                    Coupon coupon = app.entities.find(Coupon.class, 1L);
                    app.entities.createQuery("delete from coupon").executeUpdate();
                    app.locks.callWithOwnMode("own", () -> coupon.uses++);
                }))
                .withMessageNotContaining("@Locked");
    }

    @Test
    void changeAfterOwnBulkUpdateIsAConflictUnlessTheMethodComparesNothing() {
        withCart(cart -> {
            app.entities.createQuery("update cart set total = 5").executeUpdate();
            cart.total = 7;
            assertConflict(app::lock);
            app.locks.callWithOwnMode("own", () -> null);
        });
        assertThat(app.stored("select total from cart order by id")).isEqualTo("7,5");
    }

    @Test
    void refreshesReadOnlyEntityButKeepsItsVersion() {
        withCart(cart -> {
            app.entities.unwrap(Session.class).setReadOnly(cart.account, true);
            app.other.execute(WITHDRAWAL);
            assertThat(app.locked(() -> List.of(cart.account.balance, cart.account.version)))
                    .containsExactly(99, 0);
        });
    }

    @Test
    void keepsUnchangedObjectsOfRefreshedEntityAndRunsItsCallback() {
        withCart(cart -> {
            Address address = cart.address;
            Preferences preferences = cart.preferences;
            Set<String> tags = cart.tags;
            app.other.execute("update cart set total = 5, account_id = 2");
            assertThat(app.locked(() -> cart.totalAtLoad + " " + cart.account.id))
                    .isEqualTo("5 2");
            address.city = "b";
            preferences.theme = "light";
            tags.clear();
        });
        assertThat(app.stored("select total || city || preferences from cart where id = 1"))
                .isEqualTo("5blight");
        assertThat(app.stored("select tags from cart_tags")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"address", "preferences", "tags", "lines"})
    void failsCommitIfCallerChangesAReplacedObject(String attribute) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> withCart(cart -> {
                    Address address = cart.address;
                    Preferences preferences = cart.preferences;
                    Map<String, Runnable> changes = Map.of(
                            "address",
                            () -> address.zip = 2,
                            "preferences",
                            () -> preferences.theme = "light",
                            "tags",
                            cart.tags::clear,
                            "lines",
                            cart.lines::clear);
                    app.other.execute("update cart set city = 'b', preferences = 'b'; update cart_tags set tags = 'b'; "
                            + NEW_LINE);
                    app.lock();
                    changes.get(attribute).run();
                }))
                .withMessageContaining("'" + attribute + "'");
    }

    @Test
    void seesValuesThatOthersHaveSetToNull() {
        withCart(cart -> {
            app.other.execute("update cart set account_id = null, city = null, zip = null, preferences = null");
            assertThat(app.locked(() -> Stream.of(cart.account, cart.address, cart.preferences)
                            .toList()))
                    .containsOnlyNulls();
        });
    }

    @Test
    void callerMayIterateOverACollectionThatIsRefreshed() {
        withCart(cart -> {
            app.other.execute(NEW_LINE);
            for (Line line : cart.lines) {
                app.locked(() -> line.quantity = cart.lines.size());
            }
        });
        assertThat(app.stored("select quantity from line where cart_id = 1 order by id"))
                .isEqualTo("3,3,1");
    }

    @Test
    void mergesPendingChildrenWithThoseOfOthers() {
        withCart(cart -> {
            cart.lines.remove(0);
            cart.lines.add(Line.of(cart));
            app.other.execute(NEW_LINE);
            assertThat(app.locked(() -> cart.lines)).hasSize(3);
        });
        assertThat(app.stored("select id from line where cart_id = 1 order by id"))
                .isEqualTo("2,9,100");
    }

    @Test
    void seesChildOfOthersThatTheCallerHasAlreadyRead() {
        withCart(cart -> {
            app.other.execute(NEW_LINE);
            Line line = app.entities.find(Line.class, 9L);
            assertThat(app.locked(() -> cart.lines)).contains(line);
        });
    }

    @Test
    void sendsOneQueryForEachTypeAndCollection() {
        withCart(cart -> {
            Hibernate.initialize(app.entities.find(Cart.class, 2L).lines);
            assertThat(app.statementsOf(app::lock))
                    .as("carts, accounts and lines, and two collections")
                    .isEqualTo(5);
        });
    }

    @Test
    void comparesOnlyArgumentsAndWarnsAfterTheLimit() {
        app.other.execute("insert into account(id, version, balance) select x, 0, 0 from system_range(3, 10000)");
        app.inTransaction(() -> {
            List<Account> accounts = app.entities
                    .createQuery("from account order by id", Account.class)
                    .getResultList();
            IntStream.range(0, 10).forEach(call -> app.lock());
            assertThat(app.warnings()).isEmpty();
            app.other.execute("update account set balance = 7 where id <= 2");
            assertThat(app.locks.call(1L, () -> accounts.get(0).balance + " " + accounts.get(1).balance))
                    .isEqualTo("7 100");
            assertThat(app.warnings()).singleElement().asString().contains("100000 comparisons");

            app.entities.clear();
            app.entities
                    .createQuery("from account where id <= 100", Account.class)
                    .getResultList();
            assertThat(app.statementsOf(app::lock)).isOne();
            app.entities.find(Account.class, 101L);
            assertThat(app.statementsOf(app::lock)).isZero();
        });
    }

    @Test
    void warnsInsteadOfRefreshingDuringAFlush() {
        withCart(cart -> {
            cart.duringFlush = app::lock;
            app.other.execute(NEW_LINE);
        });
        assertThat(app.warnings()).singleElement().asString().contains("entity callback");
    }
}
