package io.flomd.server.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.OtherPool;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.text.BoundedText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that no answer exceeds the 1,023 bytes that FLoM's clients read. The server must refuse any request that would
 * cause a longer answer.
 */
class AnswerLengthTest {
    private static final int CLIENT_LIMIT_BYTES = 1_023;
    private static final int ELEMENT_LIMIT_BYTES = 400;
    private static final SessionId A = new SessionId(0, 1);
    private static final String WARNING = OtherPool.about(ResourceName.of("x".repeat(1_000) + ".y"));
    private static final LockAnswers ANSWERS = new LockAnswers("0".repeat(32));

    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, Long.MAX_VALUE - 1);
    private final SessionCommands commands = new SessionCommands();

    /**
     * Returns resource names of each type. In each name, the longest element has exactly the maximum size that is
     * allowed in an answer.
     */
    static Stream<String> names() {
        return longest(ELEMENT_LIMIT_BYTES);
    }

    static Stream<String> namesOnePast() {
        return longest(ELEMENT_LIMIT_BYTES + 1);
    }

    private static Stream<String> longest(int bytes) {
        return Stream.of(
                "x".repeat(bytes) + ".short",
                "short." + "x".repeat(bytes),
                "_t_%H:%M:%S" + "x".repeat(bytes - 8) + "[1]",
                "_t_%c" + "x".repeat(bytes - 24) + "[1]",
                "_t_%H%M%S" + "%n".repeat(60) + "x".repeat(bytes - 306) + "[1]",
                "_t_%H%M%S" + "%t".repeat(60) + "x".repeat(bytes - 246) + "[1]",
                "_t_%H%M%S" + "%%".repeat(60) + "x".repeat(bytes - 66) + "[1]",
                "_t_" + "#ffffff".repeat(56) + "x".repeat(bytes - 392) + "[1]");
    }

    @ParameterizedTest
    @MethodSource("names")
    void longestGrantMessageFitsClientBuffer(String name) {
        for (LockEffect effect : acquire(name)) {
            if (effect instanceof LockEffect.Granted granted) {
                byte[] answer = ANSWERS.granted(granted, true, WARNING);
                assertThat(answer.length).as(new String(answer)).isLessThanOrEqualTo(CLIENT_LIMIT_BYTES);
                return;
            }
        }
        throw new AssertionError("not granted: " + name);
    }

    @ParameterizedTest
    @MethodSource("namesOnePast")
    void refusesLockWhenAnswerWouldBeTooLong(String name) {
        assertThat(acquire(name)).singleElement().isInstanceOfSatisfying(LockEffect.Refused.class, refused -> {
            assertThat(refused.refusal()).isIn(Refusal.FORMAT_TOO_LONG, Refusal.ELEMENT_TOO_LONG);
            assertThat(new String(ANSWERS.refused(refused, true, true, false), StandardCharsets.UTF_8))
                    .contains(" rc=\"-14\"");
        });
        assertThat(table.counts().bytes()).isZero();
    }

    @Test
    void clientBufferIsLargeEnoughForLongestGrantOfSequenceNumber() {
        LockEffect.Granted granted = new LockEffect.Granted(
                A, 1, ResourceName.of("_S_x[1]"), LockMode.EX, 0, "4294967295", Long.MIN_VALUE, true, 0);
        assertThat(ANSWERS.granted(granted, true, WARNING).length).isLessThan(CLIENT_LIMIT_BYTES);
    }

    @Test
    void revocationMessageFitsClientBufferEvenWithLongestReason() {
        LeaseAnswers answers = new LeaseAnswers(ANSWERS);
        String words = "\"".repeat(BoundedText.MAX_LENGTH);
        byte[] revoked =
                answers.revoked(new LockEffect.Revoked(A, Long.MAX_VALUE, ResourceName.of("a"), LockMode.EX, words));
        assertThat(new String(revoked, StandardCharsets.UTF_8)).contains("&quot;".repeat(128));
        assertThat(revoked.length).isLessThanOrEqualTo(CLIENT_LIMIT_BYTES);
    }

    @Test
    void keepsEvenTheLongestLeaseAnswerWithinClientBufferSize() {
        LeaseAnswers answers = new LeaseAnswers(ANSWERS);
        answers.wantTokens(true);
        LeasedLock lock = new LeasedLock(
                ResourceName.of("a.b"),
                LockMode.EX,
                0,
                "x".repeat(ELEMENT_LIMIT_BYTES),
                Long.MAX_VALUE,
                0,
                AcquireOptions.NONE);
        LockEffect.LeaseReply reply =
                new LockEffect.LeaseReply(A, Long.MAX_VALUE, LeaseStatus.HELD, lock, null, Long.MAX_VALUE);
        assertThat(answers.status(reply, false, new LeaseAnswers.Details(null, null, null, WARNING), 0).length)
                .isLessThanOrEqualTo(CLIENT_LIMIT_BYTES);
        LockEffect.LeaseReply refused = new LockEffect.LeaseReply(
                A, Long.MAX_VALUE, LeaseStatus.REFUSED, null, Refusal.TOO_MANY_RESOURCES_OF_SOURCE, 0);
        String holder = "\"".repeat(SessionInfo.MAX_PROCESS_LENGTH);
        assertThat(answers.status(refused, false, new LeaseAnswers.Details(holder, null, null, null), 0).length)
                .isLessThanOrEqualTo(CLIENT_LIMIT_BYTES);
    }

    @Test
    void messageAboutRevokedLockFitsClientBufferEvenWithLongestReason() {
        String reason = "\"".repeat(BoundedText.MAX_LENGTH);
        LockEffect.LeaseReply revoked =
                new LockEffect.LeaseReply(A, Long.MAX_VALUE, LeaseStatus.REVOKED, null, null, 0);
        byte[] answer = new LeaseAnswers(ANSWERS)
                .status(revoked, false, new LeaseAnswers.Details(reason, null, reason, null), 0);
        byte[] notice = LockAnswers.lost(LeaseStatus.REVOKED, ResourceName.of("/" + "x".repeat(2_000)), reason);

        assertThat(List.of(answer, notice)).allSatisfy(message -> {
            assertThat(new String(message, StandardCharsets.UTF_8)).contains("&quot;".repeat(100));
            assertThat(message.length).isLessThanOrEqualTo(CLIENT_LIMIT_BYTES);
        });
    }

    private List<LockEffect> acquire(String name) {
        // 2022-09-28 22:59:59.999999, a Wednesday.
        long now = 1_664_405_999_999_999L;
        table.apply(SessionCommands.open(A, now));
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        return table.apply(commands.acquire(A, now, request));
    }
}
