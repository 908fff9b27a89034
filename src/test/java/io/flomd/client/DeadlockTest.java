package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.testing.MostlyWaits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deadlock detection between the threads of one client, and between nested commands. */
@MostlyWaits
@Timeout(120)
class DeadlockTest extends ClientFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesRequestThatWouldCompleteDeadlockCycle(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            Lock a = client.lock("a");
            Lock b = client.lock("b");
            a.lock();
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
                b.lock();
                a.lock();
                a.unlock();
                b.unlock();
            });
            await().until(() -> waiters() == 1);
            assertThatThrownBy(b::lockInterruptibly)
                    .isInstanceOf(DeadlockException.class)
                    .hasMessageContaining("deadlock detected at server 127.0.0.1:")
                    .hasMessageContaining(" has it and waits for 'a', which ");
            a.unlock();
            other.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        // The server notifies its observer only after it has answered the client.
        await().untilAsserted(() -> assertThat(server.deadlocks).hasSize(1));
    }

    @Test
    void detectsDeadlockBetweenNestedTasks() throws Exception {
        try (FlomClient outer = new FlomClient(settings().task("1.a").build());
                FlomClient inner = new FlomClient(settings().task("1.a:2.b").build())) {
            outer.acquire(LockRequest.ofText("a"));
            assertThatThrownBy(() -> inner.acquire(LockRequest.ofText("a")))
                    .isInstanceOf(DeadlockException.class)
                    .hasMessageContaining(" has it and cannot go on before this request");
            assertThat(inner.tryAcquire(LockRequest.ofText("a").waitingAtMost(LIMIT)))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void throwsImmediatelyWhenThreadWouldWaitForItself(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            Lock tree = client.lock("/tree");
            tree.lock();
            for (String name : List.of("/tree/leaf", "/tree/leaf/x")) {
                assertThatThrownBy(client.lock(name)::lock)
                        .isInstanceOf(DeadlockException.class)
                        .hasMessageContaining("it holds '/tree' in mode EX");
                assertThat(client.lock(name).tryLock()).isFalse();
                assertThat(client.lock(name).tryLock(1, TimeUnit.HOURS)).isFalse();
            }
            LockRequest above = LockRequest.ofText("/tree").ownedByThread();
            assertThatThrownBy(() -> client.acquire(above)).isInstanceOf(DeadlockException.class);
            client.lock("/treetop").lock();
            tree.unlock();
            Lock reader = client.lock(above.withMode(LockMode.PR));
            reader.lock();
            client.lock(LockRequest.ofText("/tree/leaf").withMode(LockMode.PR)).lock();
            assertThatThrownBy(client.lock("/tree/other")::lock).isInstanceOf(DeadlockException.class);
            reader.unlock();
            client.lock("/tree/other").lock();
        }
        assertThat(server.deadlocks).isEmpty();
    }

    @Test
    void reportsNoDeadlockWhenThreadWaitsForItsOwnLock() throws Exception {
        try (FlomClient client = client(false)) {
            HeldLock held = client.acquire(LockRequest.ofText("/tree"));
            CompletableFuture<Void> release = CompletableFuture.runAsync(() -> {
                await().until(() -> waiters() == 1);
                held.release();
            });
            client.acquire(LockRequest.ofText("/tree/leaf")).release();
            release.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /**
     * These locks are not owned by a thread, so any thread may release them. A cycle of waits for such locks is
     * therefore not a deadlock.
     */
    @Test
    void skipsDeadlockDetectionForLocksNotOwnedByThreads() throws Exception {
        try (FlomClient client = client(false);
                FlomClient other = client(false)) {
            HeldLock a = client.acquire(LockRequest.ofText("a"));
            HeldLock b = other.acquire(LockRequest.ofText("b"));
            CompletableFuture<HeldLock> waits =
                    CompletableFuture.supplyAsync(() -> client.acquireUninterruptibly(LockRequest.ofText("b")));
            CompletableFuture<HeldLock> awaits =
                    CompletableFuture.supplyAsync(() -> other.acquireUninterruptibly(LockRequest.ofText("a")));
            await().until(() -> waiters() == 2);
            a.release();
            awaits.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            b.release();
            waits.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(server.deadlocks).isEmpty();
    }
}
