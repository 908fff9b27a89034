package io.flomd.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.flomd.client.LockLostException;
import io.flomd.spring.LockedScope;
import io.flomd.spring.jpa.Carts.Account;
import io.flomd.spring.jpa.Carts.Cart;
import io.flomd.spring.jpa.Carts.Coupon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that a lock changes nothing about a commit, unless it is lost. */
class CommitChecks {
    private final JpaApplication app = new JpaApplication(Map.of());

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void commitsJdbcTransactionThatReadsWithJpa() {
        app.locked(() -> new TransactionTemplate(app.jdbc)
                .execute(status -> new JdbcTemplate(app.jdbc.getDataSource())
                        .update("update coupon set uses = ?", app.entities.find(Account.class, 1L).balance)));
        assertThat(app.stored("select uses from coupon")).isEqualTo("100,100");
    }

    @Test
    void respectsManualFlushMode() {
        app.inTransaction(() -> {
            app.entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            app.locked(() -> app.entities.find(Coupon.class, 1L).uses++);
        });
        assertThat(app.stored("select uses from coupon")).isEqualTo("0,0");
    }

    @Test
    void rollsBackIfLockIsLostDuringTheFlushAndLeavesSessionUsable() {
        List<Integer> outcomes = new ArrayList<>();
        app.inView(() -> {
            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(() -> app.inTransaction(() -> {
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                outcomes.add(status);
                            }
                        });
                        Cart cart = app.entities.find(Cart.class, 1L);
                        cart.total = 5;
                        cart.duringFlush = () -> await().pollInSameThread()
                                .atMost(Duration.ofMinutes(1))
                                .until(() -> !LockedScope.isHeld());
                        app.locks.brief();
                    }));
            app.inTransaction(() -> app.entities.find(Cart.class, 1L).total++);
        });
        assertThat(outcomes).containsExactly(TransactionSynchronization.STATUS_ROLLED_BACK);
        assertThat(app.stored("select total from cart where id = 1")).isEqualTo("1");
    }
}
