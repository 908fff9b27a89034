package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.flomd.client.DeadlockException;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockView;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the rules of {@link ThreadLocks} and {@link LockSelection} by example, with a real database. */
@MostlyWaits
class ThreadLocksTest {
    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
    private final JdbcTemplate database = new JdbcTemplate(pool);
    private final DataSourceTransactionManager manager = new DataSourceTransactionManager(pool);
    private ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
            .withConfiguration(Starter.configurations())
            .withUserConfiguration(Transactions.class)
            .withBean("first", PlatformTransactionManager.class, () -> manager, bean -> bean.setPrimary(true))
            .withBean(Shop.class);
    private TestServer server;
    private Instance other;
    private FlomClient client;

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    @EnableTransactionManagement
    static class Transactions {}

    interface Work {
        void run() throws Exception;
    }

    interface Example {
        void run(Shop shop) throws Exception;
    }

    static class Shop {
        @Locked(value = "/stock", onLost = Locked.OnLost.REPORT)
        public void take(Work work) throws Exception {
            work.run();
        }

        @Locked("/stock")
        @Transactional
        public void takeInterruptibly(Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/stock", mode = LockMode.PR)
        public void count() {}

        @Locked(value = "/stock", onBusy = Locked.OnBusy.SKIP)
        public void takeOrSkip() {}

        @Locked("/orders/#{#id}")
        public void order(int id) {}

        @Locked("/orders/#{#id}")
        public void withOrder(int id, Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/stock", mode = LockMode.PR, keepFor = "1h")
        public void countOnce(Work work) throws Exception {
            work.run();
        }

        @Locked("/orders")
        public void allOrders(Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/accounts/#{#from}", and = "/accounts/#{#to}")
        public void transfer(int from, int to) {}

        @Locked("/items")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void item() {}

        @Locked(value = "/orders/mail", onBusy = Locked.OnBusy.SKIP, keepFor = "1h")
        public Optional<String> mail() {
            return Optional.of("sent");
        }

        @Locked("/orders/mail")
        public void editMail() {}

        @Locked(value = "/limited", keepFor = "300ms", waitFor = "1m")
        public void limited() {}

        @Locked(value = "/held", holdFor = "1m")
        public void brief() {}

        @Locked(value = "/held", holdFor = "1h")
        public void lengthy() {}

        @Locked("/orders/#{#ids}")
        public void withOrders(List<Integer> ids, Work work) throws Exception {
            work.run();
        }

        @Locked("/spring/shop/key")
        public void withKey(Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/orders/#{#ids}", holdFor = "1h", waitFor = "1m", group = "shipping")
        public void ship(List<Integer> ids, Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/orders/#{#ids}", holdFor = "3s", onLost = Locked.OnLost.REPORT)
        public void shipBriefly(List<Integer> ids, Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/orders/#{#ids}", keepFor = "1h", onBusy = Locked.OnBusy.SKIP)
        public Optional<String> shipOnce(List<Integer> ids) {
            return Optional.of("shipped");
        }

        @Retryable(delay = 1)
        @Locked("/stock")
        public void takeWithRetry(Work work) throws Exception {
            work.run();
        }

        @Retryable(delay = 1)
        public void retry(Work work) throws Exception {
            work.run();
        }

        @Retryable(delay = 1)
        @Locked(value = "/nightly", onBusy = Locked.OnBusy.SKIP, keepFor = "1h")
        public void nightly(AtomicInteger runs) {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("the first attempt fails");
            }
        }
    }

    @AfterEach
    void stop() {
        other.close();
        server.close();
        pool.dispose();
    }

    private void run(Example example) {
        server = new TestServer(Instance.LEASES);
        other = new Instance(server.address().getPort(), Duration.ofSeconds(30));
        database.execute("create table writes(id int)");
        runner.withPropertyValues(
                        "flom.client.server=127.0.0.1:" + server.address().getPort())
                .run(context -> {
                    client = context.getBean(FlomClient.class);
                    example.run(context.getBean(Shop.class));
                });
    }

    /**
     * Runs the work in a new transaction. Like {@code @Transactional}, it commits the transaction if the work throws a
     * checked exception.
     */
    private static void inTransaction(PlatformTransactionManager manager, Work work) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        template.executeWithoutResult(status -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                assertThat(e).isInstanceOf(InterruptedException.class);
            }
        });
    }

    private void write() {
        database.update("insert into writes values (1)");
    }

    private void lose() {
        Instance.revokeAll(server);
        await().pollInSameThread().atMost(Instance.LIMIT).until(() -> !LockedScope.isHeld());
    }

    private boolean isFree(String name) {
        Optional<HeldLock> lock =
                other.client.tryAcquireUninterruptibly(LockRequest.of(name).notWaiting());
        lock.ifPresent(HeldLock::release);
        return lock.isPresent();
    }

    private void awaitFree(String name) {
        await().atMost(Instance.LIMIT).until(() -> isFree(name));
    }

    private void assertRolledBack(Work work) {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> inTransaction(manager, work));
        assertThat(database.queryForList("select id from writes")).isEmpty();
    }

    @Test
    void rollsBackTransactionEvenIfCallerCatchesLockLostException() {
        run(shop -> assertRolledBack(() -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> shop.take(() -> {
                    write();
                    lose();
                }))));
    }

    @Test
    void rollsBackTransactionWhenLosingTheLockInterruptsTheMethod() {
        run(shop -> assertRolledBack(() -> {
            // The second call only reuses the lock that the first call acquired, but it must still be interrupted when
            // that lock is lost.
            shop.take(this::write);
            shop.takeInterruptibly(() -> {
                Instance.revokeAll(server);
                new CountDownLatch(1).await();
            });
        }));
    }

    @Test
    void rollsBackInnerTransactionWhenOuterLockIsLost() {
        run(shop -> assertRolledBack(() -> {
            shop.take(() -> {});
            assertRolledBack(() -> {
                shop.take(this::write);
                lose();
            });
        }));
    }

    @Test
    void commitsIndependentInnerTransactionEvenIfOuterOneLostItsLock() {
        run(shop -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> inTransaction(manager, () -> {
                    shop.take(this::write);
                    lose();
                    inTransaction(manager, this::write);
                })));
        assertThat(database.queryForList("select id from writes")).hasSize(1);
    }

    @Test
    void rollsBackWhenLockIsLostInPreCommitCallback() {
        run(shop -> assertRolledBack(
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        shop.order(1);
                        write();
                        lose();
                    }
                })));
    }

    @Test
    void holdsLockUntilOutermostTransactionEnds() {
        DataSource source = new DelegatingDataSource(pool);
        PlatformTransactionManager second = new DataSourceTransactionManager(source);
        runner = runner.withBean("second", PlatformTransactionManager.class, () -> second);
        run(shop -> assertRolledBack(() -> {
            shop.item();
            awaitFree("/items");
            inTransaction(second, () -> shop.take(this::write));
            assertThat(LockedScope.isHeld()).isTrue();
            lose();
        }));
    }

    @Test
    void transactionNeverWaitsForItsOwnLocks() {
        run(shop -> {
            inTransaction(manager, () -> {
                shop.count();
                shop.take(this::write);
                shop.order(7);
                shop.allOrders(this::write);
                IntStream.range(2, 100).forEach(to -> shop.transfer(1, to));
                assertThat(List.of("/stock", "/orders/8", "/accounts/1", "/accounts/99"))
                        .noneMatch(this::isFree);
            });
            List.of("/stock", "/orders", "/accounts").forEach(this::awaitFree);
        });
    }

    @Test
    void rejectsUpgradeWhenThreadItselfHoldsMoreThan64ConflictingLocks() {
        run(shop -> {
            inTransaction(manager, () -> {
                IntStream.range(0, LockSelection.MAX_BESIDE).forEach(shop::order);
                shop.allOrders(() -> {});
            });
            inTransaction(manager, () -> {
                IntStream.rangeClosed(0, LockSelection.MAX_BESIDE).forEach(shop::order);
                assertThatIllegalStateException()
                        .isThrownBy(() -> shop.allOrders(() -> {}))
                        .withMessageContaining("holds 65 locks that block it, and at most 64 are allowed");
            });
        });
    }

    @Test
    void methodWithOwnTransactionReleasesLockBeforeOuterTransactionEnds() {
        run(shop -> inTransaction(manager, () -> {
            shop.item();
            awaitFree("/items");
        }));
    }

    @Test
    void keepTimeBlocksReacquiringLockEvenInSameTransaction() {
        run(shop -> inTransaction(manager, () -> {
            assertThat(shop.mail()).isPresent();
            assertThat(shop.mail()).isEmpty();
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(shop::editMail)
                    .isNotInstanceOf(DeadlockException.class);
            long begin = System.nanoTime();
            shop.limited();
            shop.limited();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
        }));
    }

    @Test
    void honorsKeepTimeEvenIfThreadAlreadyHoldsParentPath() {
        run(shop -> inTransaction(manager, () -> {
            shop.allOrders(() -> {});
            shop.withOrder(
                    7,
                    () -> assertThat(List.of(shop.mail(), shop.mail()))
                            .containsExactly(Optional.of("sent"), Optional.empty()));
        }));
    }

    @Test
    void nestedMethodCanReenterLockThatHasAKeepTime() {
        run(shop -> shop.countOnce(() -> shop.take(this::write)));
        assertThat(database.queryForList("select id from writes")).hasSize(1);
    }

    @Test
    void innerLockWithKeepTimeOutlivesOuterLock() {
        run(shop -> {
            shop.allOrders(() -> assertThat(List.of(shop.mail(), shop.mail())).allMatch(Optional::isPresent));
            awaitFree("/orders/7");
            assertThat(isFree("/orders/mail")).isFalse();
        });
    }

    @Test
    void extendsHoldTimeWhenSameTransactionRequestsLockAgainForLonger() {
        run(shop -> inTransaction(manager, () -> {
            shop.brief();
            shop.lengthy();
            await().atMost(Instance.LIMIT)
                    .until(() -> server.applied.stream()
                            .anyMatch(command -> command instanceof LeaseCommand.Acquire asked
                                    && asked.times().holdMicros() > TimeUnit.MINUTES.toMicros(30)));
        }));
    }

    @Test
    void rollsBackOnLockLossEvenIfApplicationHasItsOwnTransactionListeners() {
        TransactionExecutionListener own = new TransactionExecutionListener() {};
        manager.setTransactionExecutionListeners(List.of(own));
        run(shop -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> shop.take(() -> assertRolledBack(() -> {
                    write();
                    lose();
                }))));
        assertThat(manager.getTransactionExecutionListeners()).contains(own);
    }

    @Test
    void refusesOtherPartOfLostLockUntilTransactionEnds() {
        run(shop -> assertRolledBack(() -> {
            shop.transfer(1, 2);
            LockView.Holder first = server.view().resources().stream()
                    .flatMap(resource -> resource.holders().stream())
                    .filter(holder -> holder.name().text().equals("/accounts/1"))
                    .findFirst()
                    .orElseThrow();
            server.engine.revoke(first.session(), first.name(), first.request(), "taken by a test");
            await().pollInSameThread().atMost(Instance.LIMIT).until(() -> !LockedScope.isHeld());
            assertLost(() -> shop.transfer(2, 3));
            write();
        }));
    }

    private static void assertLost(Work work) {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(work::run);
    }

    @Test
    void lossStaysInAllInterfacesUntilOutermostHolderHasLeft() {
        run(shop -> {
            Lock plain = client.lock("/spring/shop/key");
            Lock ofRegistry = new FlomLockRegistry(client, "shop").obtain("key");
            plain.lock();
            ofRegistry.lock();
            assertLost(() -> shop.withKey(() -> {
                Instance.revokeAll(server);
                assertThatExceptionOfType(InterruptedException.class).isThrownBy(new CountDownLatch(1)::await);
            }));
            assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(ofRegistry::unlock);
            for (int i = 0; i < 2; i++) {
                assertLost(() -> shop.withKey(this::write));
                assertLost(plain::lock);
                assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(ofRegistry::lock);
            }
            assertLost(plain::unlock);
            shop.withKey(this::write);
            assertThat(database.queryForList("select id from writes")).hasSize(1);
        });
    }

    @Test
    void transactionKeepsLockThatWasFirstTakenThroughAnotherInterface() {
        run(shop -> {
            inTransaction(manager, () -> {
                Lock plain = client.lock("/stock");
                plain.lock();
                try {
                    shop.take(this::write);
                } finally {
                    plain.unlock();
                }
                assertThat(LockedScope.isHeld()).isTrue();
            });
            awaitFree("/stock");
        });
    }

    @Test
    void returnsNormallyIfLockIsLostAfterOwnCommit() {
        run(shop -> shop.takeInterruptibly(() -> {
            write();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    lose();
                }
            });
        }));
        assertThat(database.queryForList("select id from writes")).hasSize(1);
    }

    @Test
    void doesNotInviteRetryIfLockIsLostAfterInnerCommit() {
        run(shop -> assertThatExceptionOfType(LockLostAfterCommitException.class)
                .isThrownBy(() -> shop.take(() -> {
                    inTransaction(manager, this::write);
                    lose();
                }))
                .withNoCause());
    }

    @Test
    void retriedCallerDoesNotRepeatACommitButANewCallRuns() {
        run(shop -> {
            assertThatExceptionOfType(LockLostAfterCommitException.class)
                    .isThrownBy(() -> shop.retry(() -> shop.take(() -> {
                        inTransaction(manager, this::write);
                        lose();
                    })));
            assertThat(database.queryForList("select id from writes")).hasSize(1);
            shop.retry(() -> shop.take(this::write));
            assertThat(database.queryForList("select id from writes")).hasSize(2);
        });
    }

    @Test
    void doesNotRetryMethodThatTheLossInterruptsAfterACommit() {
        run(shop -> assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> shop.takeWithRetry(() -> {
                    inTransaction(manager, this::write);
                    Instance.revokeAll(server);
                    new CountDownLatch(1).await();
                }))
                .satisfies(e ->
                        assertThat(e.getSuppressed()).hasAtLeastOneElementOfType(LockLostAfterCommitException.class)));
        assertThat(database.queryForList("select id from writes")).hasSize(1);
    }

    @Test
    void retriesMethodThatLosesItsLockBeforeAnyCommit() {
        AtomicInteger runs = new AtomicInteger();
        run(shop -> shop.takeWithRetry(() -> {
            if (runs.incrementAndGet() == 1) {
                Instance.revokeAll(server);
                new CountDownLatch(1).await();
            }
        }));
        assertThat(runs).hasValue(2);
    }

    private static List<Integer> ids(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16, LockedName.MAX_ELEMENTS})
    void locksEveryElementOfAListWithHoldTimeAndGroup(int count) {
        run(shop -> {
            shop.ship(ids(count), () -> assertThat(ids(count)).noneMatch(id -> isFree("/orders/" + id)));
            awaitFree("/orders");
        });
    }

    @Test
    void holdTimeEndsAllLocksOfALongListWhileMethodRuns() {
        run(shop -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> shop.shipBriefly(ids(20), () -> awaitFree("/orders")))
                .withMessageContaining("hold time"));
    }

    @Test
    void keepsAllLocksOfALongListOnlyIfMethodRuns() {
        run(shop -> {
            HeldLock blocker = client.acquire(LockRequest.of("/orders/9"));
            assertThat(shop.shipOnce(ids(20))).isEmpty();
            blocker.release();
            awaitFree("/orders");
            shop.withOrder(3, () -> assertThat(shop.shipOnce(ids(20))).isPresent());
            client.close();
            assertThat(ids(20)).noneMatch(id -> isFree("/orders/" + id));
        });
    }

    @Test
    void tokenOfNameNeverDecreases() {
        List<Long> tokens = new ArrayList<>();
        Work note = () -> tokens.add(LockedScope.token().orElseThrow());
        run(shop -> {
            inTransaction(manager, () -> {
                for (int second : List.of(2, 3, 2)) {
                    shop.withOrders(List.of(1, second), note);
                }
            });
            shop.withOrder(1, () -> {
                shop.allOrders(note);
                note.run();
            });
        });
        assertThat(tokens).hasSize(5).isSorted();
    }

    @Test
    void locksEachElementOfListUpToLimit() {
        run(shop -> {
            for (int size : List.of(2, 40)) {
                shop.withOrders(
                        IntStream.range(0, size).boxed().toList(),
                        () -> assertThat(List.of("/orders/0", "/orders/" + (size - 1)))
                                .noneMatch(this::isFree));
            }
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> shop.withOrders(
                            IntStream.rangeClosed(0, LockedName.MAX_ELEMENTS)
                                    .boxed()
                                    .toList(),
                            this::write))
                    .withMessageContaining("at most 1000");
        });
    }

    @Test
    void keepsRetriedJobOnlyAfterItHasSucceeded() {
        AtomicInteger runs = new AtomicInteger();
        run(shop -> {
            shop.nightly(runs);
            assertThat(runs).hasValue(2);
            shop.nightly(runs);
            assertThat(runs).hasValue(2);
        });
    }
}
