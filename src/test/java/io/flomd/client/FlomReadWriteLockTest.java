package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.testing.Occurrences;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a {@link FlomReadWriteLock} behaves like the JDK's {@link ReentrantReadWriteLock}. */
class FlomReadWriteLockTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.ofText("/rw");

    private final Occurrences seen = new Occurrences();

    private enum Call {
        READ,
        WRITE,
        END_READING,
        END_WRITING;

        /** Returns whether the call has succeeded. */
        boolean on(ReadWriteLock both) {
            Lock lock = this == READ || this == END_READING ? both.readLock() : both.writeLock();
            if (this == READ || this == WRITE) {
                return lock.tryLock();
            }
            try {
                lock.unlock();
                return true;
            } catch (IllegalMonitorStateException notHeld) {
                return false;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void behavesLikeJdkReadWriteLock(boolean hasLease) {
        FlomReadWriteLock lock = client(hasLease).readWriteLock("/rw");
        ReentrantReadWriteLock model = new ReentrantReadWriteLock();
        Random random = new Random(7);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            // Choose unlock calls more often than lock calls, so that the lock is often free.
            Call call = Call.values()[random.nextInt(2) + (random.nextInt(5) < 2 ? 0 : 2)];
            calls.add(call);
            assertThat(call.on(lock)).as("%s", calls).isEqualTo(call.on(model));
            boolean isWriter = model.isWriteLockedByCurrentThread();
            boolean isReader = model.getReadHoldCount() > 0;
            seen.noteIf(isWriter, "writing");
            seen.noteIf(isReader, isWriter ? "reading while writing" : "reading");
            assertThat(lock.writeLock().isHeld()).as("%s", calls).isEqualTo(isWriter);
            assertThat(lock.readLock().isHeld()).as("%s", calls).isEqualTo(isReader);
            List<LockMode> expected = isWriter ? List.of(LockMode.EX) : isReader ? List.of(LockMode.PR) : List.of();
            await().pollInSameThread()
                    .pollDelay(0, TimeUnit.MILLISECONDS)
                    .pollInterval(1, TimeUnit.MILLISECONDS)
                    .atMost(LIMIT)
                    .until(() -> modesAtServer().equals(expected));
        }
        seen.require("reading", "writing", "reading while writing");
    }

    private List<LockMode> modesAtServer() {
        return server.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .map(holder -> holder.mode())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downgradesFromWriteToReadAtomically(boolean hasLease) throws Exception {
        FlomReadWriteLock lock = client(hasLease).readWriteLock("/rw");
        lock.writeLock().lock();
        var writer = client(false).acquireAsync(REQUEST);
        await().atMost(LIMIT).until(() -> waiters() == 1);
        lock.readLock().lock();
        lock.writeLock().unlock();
        assertThat(modesAtServer()).containsExactly(LockMode.PR);
        assertThat(lock.writeLock().tryLock(1, TimeUnit.DAYS)).isFalse();
        lock.readLock().unlock();
        assertThat(writer).succeedsWithin(LIMIT);
    }

    @Test
    void unlockThrowsAfterLockIsRevoked() {
        FlomReadWriteLock lock = client(true).readWriteLock("/rw");
        lock.writeLock().lock();
        lock.readLock().lock();
        revoke(REQUEST);
        await().pollInSameThread().atMost(LIMIT).until(() -> !lock.writeLock().isHeld());
        assertThatThrownBy(lock.writeLock()::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock.writeLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock.readLock()::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void doesNotReportWriteLockAsHeldWhenOnlyReadLockIsHeld() {
        FlomClient client = client(false);
        client.lock(REQUEST.withMode(LockMode.PR)).lock();
        assertThat(client.lock(REQUEST).isHeld()).isFalse();
        assertThat(client.lock(REQUEST.withMode(LockMode.CR)).isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostChildLockDoesNotKeepParentLocked(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock parent = client.acquire(REQUEST);
        FlomLock child = client.lock(LockRequest.ofText("/rw/child").under(parent));
        child.lock();
        parent.release();
        await().pollInSameThread().atMost(LIMIT).until(() -> !child.isHeld());
        assertThatThrownBy(child::unlock).isInstanceOf(LockLostException.class);
        assertThat(client(false).acquireAsync(REQUEST)).succeedsWithin(LIMIT);
    }
}
