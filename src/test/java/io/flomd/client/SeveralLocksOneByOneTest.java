package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests with more locks than fit in one message, which the client acquires one at a time. */
@MostlyWaits
class SeveralLocksOneByOneTest extends SeveralLocksContract {
    /** The prefix of additional locks, which block nobody and are acquired last. */
    private static final String PADDING = "zPadding";

    SeveralLocksOneByOneTest() {
        super(new TestServer(LIMITS));
    }

    @Override
    LockRequest several(LockRequest first, LockRequest... more) {
        LockRequest request = super.several(first, more);
        for (int i = 0; !SeveralLocks.isOversized(request); i++) {
            request = request.and(LockRequest.of(PADDING + i).withMode(LockMode.NL));
        }
        return request;
    }

    @Override
    List<String> held() {
        return super.held().stream().filter(name -> !name.startsWith(PADDING)).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reacquiresFirstLockIfItIsRevokedWhileWaitingForTheSecond(boolean hasLease) throws Exception {
        HeldLock busy = client(false).acquire(B);
        CompletableFuture<HeldLock> both = client(hasLease).acquireAsync(several(A, B));
        await().atMost(LIMIT).until(() -> waiters() == 1);
        revoke(A);
        await().atMost(LIMIT).until(() -> !held().contains("a") && waiters() == 1);
        busy.release();
        HeldLock lock = both.get(60, TimeUnit.SECONDS);
        assertThat(lock.isHeld()).isTrue();
        assertThat(held()).containsExactlyInAnyOrder("a", "b");
    }
}
