package io.flomd.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.spring.jpa.Carts.Account;
import io.flomd.spring.jpa.Carts.Cart;
import io.flomd.spring.jpa.Carts.Coupon;
import io.flomd.spring.jpa.Carts.Line;
import io.flomd.spring.jpa.Carts.Preferences;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.StaleStateException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/**
 * One run of random JPA operations. Runs with the same seed make the same choices, with or without locked calls. An
 * operation may have a second half that runs later, so that references and computed values outlive a locked call.
 */
final class RandomProgram {
    /** Without this, H2 accepts a reference to a cart that an open transaction has deleted. */
    private static final String LOCK_CARTS = "select id from cart for update; ";

    private static final List<String> OTHER_WRITES = List.of(
            "update account set balance = balance - 1, version = version + 1 where id = ?",
            "update account set version = version + 1 where id = ?",
            "update line set quantity = quantity + 1, version = version + 1 where id = ?",
            LOCK_CARTS + "update line set cart_id = 2, version = version + 1 where id = ?",
            "update coupon set uses = uses + 1 where id = ?",
            "update cart set stamp = stamp + 1 where id = ?",
            "update cart set stamp = stamp + 1, city = 'other', preferences = 'other' where id = ?",
            "insert into cart_tags(cart_id, tags) values (?, 'other')",
            LOCK_CARTS + "insert into line(id, version, quantity, cart_id) values (50, 0, 1, ?)",
            "delete from line where id = ?",
            "delete from coupon where id = ?");

    /** The classes of the exception and its causes, and the rows of all tables. */
    record Outcome(List<Class<?>> failure, List<String> rows) {
        boolean isConflict() {
            return failure.stream()
                    .anyMatch(type -> Stream.of(
                                    OptimisticLockingFailureException.class,
                                    OptimisticLockException.class,
                                    StaleStateException.class)
                            .anyMatch(conflict -> conflict.isAssignableFrom(type)));
        }
    }

    private record Operation(String name, Runnable action) {}

    private record Row(String entityName, Object id) {}

    final List<String> trace = new ArrayList<>();

    /** The number of rows that bulk statements have deleted. */
    int bulkDeletions;

    /** The number of locked calls that were refused because of those rows. */
    int bulkRefusals;

    /** The rows that bulk statements have deleted, and whose entities were not detached. */
    private final Set<Row> leftManaged = new HashSet<>();

    private final JpaApplication application;
    private final EntityManager entities;
    private final SplittableRandom random;
    private final boolean hasLocks;
    private final boolean hasOtherUser;
    private final List<Runnable> secondHalves = new ArrayList<>();
    private final List<Cart> carts = new ArrayList<>();

    RandomProgram(JpaApplication application, long seed, boolean hasLocks, boolean hasOtherUser) {
        this.application = application;
        this.entities = application.entities;
        this.random = new SplittableRandom(seed);
        this.hasLocks = hasLocks;
        this.hasOtherUser = hasOtherUser;
    }

    Outcome run() {
        Carts.reset(application.other);
        List<Class<?>> failure = new ArrayList<>();
        try {
            if (random.nextBoolean()) {
                trace.add("open-in-view");
                application.inView(() -> transactions(3));
            } else {
                transactions(1);
            }
        } catch (RuntimeException e) {
            trace.add(e.toString());
            Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .forEach(cause -> failure.add(cause.getClass()));
        }
        return new Outcome(
                failure,
                Carts.TABLES.stream()
                        .flatMap(table -> application.other.queryForList("select * from " + table).stream()
                                .map(row -> table + row))
                        .sorted()
                        .toList());
    }

    private void transactions(int count) {
        for (int i = 0; i < count; i++) {
            application.inTransaction(() -> {
                for (int step = 0; step < 12 / count; step++) {
                    step();
                    gap();
                }
                trace.add("commit");
            });
            gap();
        }
    }

    private void step() {
        long id = 1L + random.nextInt(2);
        List<Operation> all = operations(id, random.nextInt(1000));
        Operation operation = all.get(random.nextInt(all.size()));
        trace.add(operation.name + " " + id);
        operation.action.run();
    }

    private void gap() {
        if (hasOtherUser && random.nextInt(3) == 0) {
            String statement = OTHER_WRITES
                    .get(random.nextInt(OTHER_WRITES.size()))
                    .replace("?", String.valueOf(1 + random.nextInt(2)));
            try {
                application.other.execute(statement);
                trace.add(statement);
            } catch (DataAccessException rowIsLockedOrGone) {
                trace.add("refused: " + statement);
            }
        }
        if (random.nextBoolean() && hasLocks) {
            trace.add("LOCK");
            lock();
        }
        if (random.nextBoolean() && !secondHalves.isEmpty()) {
            trace.add("second half");
            secondHalves.remove(0).run();
        }
    }

    /** Makes a locked call. If the program's own bulk deletion is reported, it calls a method that compares nothing. */
    private void lock() {
        try {
            application.locked(this::requireFreshCarts);
        } catch (ObjectOptimisticLockingFailureException e) {
            if (!leftManaged.contains(new Row(e.getPersistentClassName(), e.getIdentifier()))) {
                throw e;
            }
            bulkRefusals++;
            trace.add("LOCK without a refresh");
            application.locks.callWithOwnMode("off" + bulkRefusals, () -> null);
        }
    }

    private void deleteInBulk(Object entity, long id, boolean detaches) {
        String name = entity.getClass().getName();
        int rows = entities.createQuery("delete from " + name + " where id = :id")
                .setParameter("id", id)
                .executeUpdate();
        bulkDeletions += rows;
        if (detaches) {
            entities.detach(entity);
        } else if (rows > 0) {
            leftManaged.add(new Row(name, id));
        }
    }

    private Void requireFreshCarts() {
        for (Cart cart : carts) {
            if (entities.contains(cart)) {
                assertThat(application.stored("select stamp from cart where id = " + cart.id))
                        .as("the stamp that the locked method sees after %s", trace)
                        .isEqualTo(String.valueOf(cart.stamp));
            }
        }
        return null;
    }

    private List<Operation> operations(long id, int number) {
        String text = "t" + number;
        return List.of(
                new Operation("flush", entities::flush),
                new Operation(
                        "query lines",
                        () -> entities.createQuery("from line order by id", Line.class)
                                .getResultList()),
                on(
                        "withdraw",
                        Account.class,
                        id,
                        account -> later(account.balance - 1, rest -> account.balance = rest)),
                on("set preferences", Account.class, id, account -> account.preferences = new Preferences(text)),
                on("add role", Account.class, id, account -> later(account.roles, roles -> roles.add(text))),
                on("check version", Account.class, id, account -> entities.lock(account, LockModeType.OPTIMISTIC)),
                on("use coupon", Coupon.class, id, coupon -> later(coupon.uses + 1, uses -> coupon.uses = uses)),
                on("remove coupon", Coupon.class, id, entities::remove),
                on("bulk-delete coupon", Coupon.class, id, coupon -> deleteInBulk(coupon, id, false)),
                on("bulk-delete and detach coupon", Coupon.class, id, coupon -> deleteInBulk(coupon, id, true)),
                on("bulk-delete line", Line.class, id, line -> deleteInBulk(line, id, false)),
                on("merge coupon", Coupon.class, id, coupon -> {
                    entities.detach(coupon);
                    coupon.uses = number;
                    entities.merge(coupon);
                }),
                on("raise quantity", Line.class, id, line -> later(line.quantity + 1, more -> line.quantity = more)),
                on("orphan line", Line.class, id, line -> later(line.cart.lines, lines -> lines.remove(line))),
                on("remove line", Line.class, id, line -> {
                    entities.remove(line);
                    later(line.cart.lines, lines -> lines.remove(line));
                }),
                on(
                        "move line",
                        Line.class,
                        id,
                        line -> line.cart = Objects.requireNonNullElse(entities.find(Cart.class, 2L), line.cart)),
                on(
                        "count",
                        Cart.class,
                        id,
                        cart -> cart.total = cart.lines.size() + cart.tags.size() + cart.steps.size()),
                on("cascade line", Cart.class, id, cart -> cart.lines.add(Line.of(cart))),
                on("persist line", Cart.class, id, cart -> {
                    cart.total = cart.lines.size();
                    Line line = Line.of(cart);
                    entities.persist(line);
                    later(cart.lines, lines -> lines.add(line));
                }),
                on("set zip", Cart.class, id, cart -> later(cart.address, address -> address.zip = number)),
                on(
                        "set theme",
                        Cart.class,
                        id,
                        cart -> later(cart.preferences, preferences -> preferences.theme = text)),
                on("add tag", Cart.class, id, cart -> later(cart.tags, tags -> tags.add(text))),
                on("replace tags", Cart.class, id, cart -> cart.tags = new HashSet<>(Set.of(text))),
                on("prepend step", Cart.class, id, cart -> cart.steps.add(0, text)),
                on("set account", Cart.class, id, cart -> cart.account = entities.find(Account.class, 3 - id)),
                on("remove cart", Cart.class, id, entities::remove));
    }

    private <T> Operation on(String name, Class<T> type, long id, Consumer<T> action) {
        return new Operation(name, () -> {
            T entity = entities.find(type, id);
            if (entity instanceof Cart cart) {
                carts.add(cart);
            }
            if (entity != null) {
                action.accept(entity);
            }
        });
    }

    private <T> void later(T value, Consumer<T> use) {
        secondHalves.add(() -> use.accept(value));
    }
}
