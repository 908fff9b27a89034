package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that if several operators revoke the same lock or session, only one of them succeeds. */
class PendingRevocationsTest {
    private static final SessionId SESSION = new SessionId(1, 7);
    private static final List<LockEffect> DONE =
            List.of(new LockEffect.SessionEnded(SESSION, SessionEnd.REVOKED, null, null));

    private final PendingRevocations revocations = new PendingRevocations();

    private void revokeLock(String reason, List<LockEffect> effects) {
        revocations.onApplied(new LockCommand.RevokeLock(SESSION, ResourceName.of("r"), 3, 0, reason), effects);
    }

    private void revokeSession(String reason, List<LockEffect> effects) {
        revocations.onApplied(new LockCommand.RevokeSession(SESSION, 0, reason), effects);
    }

    @Test
    void eachOperatorGetsTheResultOfTheirOwnRevocation() {
        CompletableFuture<List<LockEffect>> alice = revocations.expect(SESSION, 3, "stuck (alice)");
        CompletableFuture<List<LockEffect>> bob = revocations.expect(SESSION, 3, "stuck (bob)");
        revokeLock("stuck (bob)", DONE);
        assertThat(alice).isNotDone();
        assertThat(bob).isCompletedWithValue(DONE);
        revokeLock("stuck (alice)", List.of());
        assertThat(alice).isCompletedWithValue(List.of());
    }

    @Test
    void ignoresResultOfRevocationRequestedOnAnotherNode() {
        CompletableFuture<List<LockEffect>> ours = revocations.expect(SESSION, "stuck (alice)");
        revokeSession("stuck (bob)", DONE);
        assertThat(ours).isNotDone();
        revokeSession("stuck (alice)", List.of());
        assertThat(ours).isCompletedWithValue(List.of());
    }

    @Test
    void deliversFirstResultToFirstCallerWhenTwoRevocationsAreIdentical() {
        CompletableFuture<List<LockEffect>> first = revocations.expect(SESSION, "stuck (alice)");
        CompletableFuture<List<LockEffect>> second = revocations.expect(SESSION, "stuck (alice)");
        revokeSession("stuck (alice)", DONE);
        assertThat(second).isNotDone();
        revokeSession("stuck (alice)", List.of());
        assertThat(first).isCompletedWithValue(DONE);
        assertThat(second).isCompletedWithValue(List.of());
    }

    @Test
    void deliversRevocationResultToRetryInsteadOfAbandonedFirstAttempt() {
        revocations.forget(revocations.expect(SESSION, "stuck (alice)"));
        CompletableFuture<List<LockEffect>> next = revocations.expect(SESSION, "stuck (alice)");
        revokeSession("stuck (alice)", DONE);
        assertThat(next).isCompletedWithValue(DONE);
    }

    @Test
    void operatorGetsResultOfRevocationEvenIfGivenReasonIsVeryLong() {
        String reason = "x".repeat(1_000);
        CompletableFuture<List<LockEffect>> ours = revocations.expect(SESSION, reason);
        revokeSession(reason, DONE);
        assertThat(ours).isCompletedWithValue(DONE);
    }
}
