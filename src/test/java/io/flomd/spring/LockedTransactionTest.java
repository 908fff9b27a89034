package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.SleepingHost;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that a lock is released only after the transaction that wrote under it has completed. */
@MostlyWaits
class LockedTransactionTest {
    private final TestServer server = new TestServer(Instance.LEASES);
    private final Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30));
    private final Store store = new Store();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
            .withConfiguration(Starter.configurations())
            .withPropertyValues(
                    "flom.client.server=127.0.0.1:" + server.address().getPort())
            .withBean(PlatformTransactionManager.class, () -> store)
            .withBean(Stock.class);

    @AfterEach
    void stop() {
        other.close();
        server.close();
    }

    /** A transaction manager that records each commit and rollback, and whether the lock was free at that moment. */
    private final class Store extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1L;

        final transient List<String> ends = new CopyOnWriteArrayList<>();

        @Override
        protected Object doGetTransaction() {
            return "transaction";
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return TransactionSynchronizationManager.isActualTransactionActive();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            ends.add("commit, lock " + (isFree() ? "free" : "taken"));
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            ends.add("rollback, lock " + (isFree() ? "free" : "taken"));
        }

        @Override
        protected void doSetRollbackOnly(DefaultTransactionStatus status) {}
    }

    private boolean isFree() {
        Optional<HeldLock> lock =
                other.client.tryAcquireUninterruptibly(LockRequest.of("/stock").notWaiting());
        lock.ifPresent(HeldLock::release);
        return lock.isPresent();
    }

    static class Stock {
        @Locked("/stock")
        @Transactional
        public long take() {
            return LockedScope.token().orElseThrow();
        }

        @Locked("/other")
        public void other() {}

        @Locked(value = "/stock", onLost = Locked.OnLost.REPORT)
        @Transactional
        public void count(Runnable work) {
            work.run();
        }
    }

    @Test
    void holdsLockUntilEnclosingTransactionEnds() {
        runner.withUserConfiguration(Transactions.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            new TransactionTemplate(store).executeWithoutResult(status -> {
                long token = stock.take();
                assertThat(isFree()).isFalse();
                // The second call reuses the lock that the transaction already holds.
                assertThat(stock.take()).isEqualTo(token);
                stock.other();
                status.setRollbackOnly();
            });
            await().atMost(Instance.LIMIT).until(this::isFree);
            new TransactionTemplate(store).executeWithoutResult(status -> stock.take());
            await().atMost(Instance.LIMIT).until(this::isFree);
            assertThat(store.ends).containsExactly("rollback, lock taken", "commit, lock taken");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Transactions.class, OuterTransactions.class})
    void holdsLockDuringCommitRegardlessOfAopAdviceOrder(Class<?> order) {
        runner.withUserConfiguration(order)
                .run(context -> context.getBean(Stock.class).take());
        assertThat(store.ends).containsExactly("commit, lock taken");
        await().atMost(Instance.LIMIT).until(this::isFree);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Transactions {}

    /** Orders the transaction advice first, so that the transaction begins before the lock is requested. */
    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(order = 0)
    static class OuterTransactions {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rollsBackWhenLockIsLostBetweenMethodReturnAndCommit(boolean isManagerABean) {
        Store manager = isManagerABean ? store : new Store();
        runner.withUserConfiguration(Transactions.class)
                .run(context -> assertThatExceptionOfType(LockLostException.class)
                        .isThrownBy(() -> new TransactionTemplate(manager).executeWithoutResult(status -> {
                            context.getBean(Stock.class).take();
                            // Closing the client causes the lock to be lost.
                            context.getBean(FlomClient.class).close();
                        })));
        assertThat(manager.ends).singleElement().asString().startsWith("rollback");
    }

    @Test
    void rollsBackWhenLockIsLostWhileLockedMethodRuns() {
        runner.withUserConfiguration(Transactions.class)
                .run(context -> assertThatExceptionOfType(LockLostException.class)
                        .isThrownBy(() -> context.getBean(Stock.class)
                                .count(() -> context.getBean(FlomClient.class).close())));
        assertThat(store.ends).singleElement().asString().startsWith("rollback");
    }

    /** The client's host sleeps during the transaction, so another client may have held the lock in the meantime. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollsBackWhenLockMayHaveBeenLostDuringSystemSleep(boolean isOfCaller) {
        SleepingHost host = new SleepingHost();
        ServerPlace place = new ServerPlace(server.address().getPort());
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                .lease(Duration.ofHours(1))
                .tryTimeout(Duration.ofMillis(500))
                .build();
        runner.withUserConfiguration(Transactions.class)
                .withBean(FlomClient.class, () -> host.client(settings))
                .run(context -> {
                    Runnable call = () -> context.getBean(Stock.class).count(() -> {
                        place.freeze();
                        host.sleep(Duration.ofMinutes(1));
                    });
                    assertThatExceptionOfType(LockLostException.class)
                            .isThrownBy(() -> {
                                if (isOfCaller) {
                                    new TransactionTemplate(store).executeWithoutResult(status -> call.run());
                                } else {
                                    call.run();
                                }
                            })
                            .withMessageContaining("since this host was suspended");
                    place.thaw();
                });
        place.close();
        assertThat(store.ends).containsExactly("rollback, lock taken");
    }
}
