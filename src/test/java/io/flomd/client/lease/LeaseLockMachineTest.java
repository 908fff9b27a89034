package io.flomd.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.LockRequest;
import io.flomd.client.lease.LeaseLockMachine.Effect;
import io.flomd.client.lease.LeaseLockMachine.Message;
import io.flomd.client.lease.LeaseLockMachine.State;
import io.flomd.client.lease.LeaseLockMachine.Verb;
import io.flomd.resource.LockMode;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Feeds answers to the state machine of a lease's lock request, without a server. */
class LeaseLockMachineTest {
    private static final LockRequest PLAIN = LockRequest.of("a");
    private static final LockRequest COMPOUND = PLAIN.and(LockRequest.of("b"));
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /**
     * The columns are the state, the answer, the result if the answer is a reply, and the result if it is a
     * notification. A result is the next state followed by the effects. Terminal states are omitted, because they never
     * change.
     */
    private static final String TRANSITIONS = """
            SENT      | HELD          | HELD                          | HELD
            SENT      | WAITING       | QUEUED QUEUED                 | QUEUED QUEUED
            SENT      | BAD_VALUE     | REFUSED                       | REFUSED
            SENT      | OTHER_REQUEST | REFUSED                       | REFUSED
            SENT      | RETIRED       | DISCONNECTED                  | DISCONNECTED
            SENT      | PART_LOST     | RELEASING SEND                | RELEASING SEND
            SENT      | PART_REFUSED  | REFUSED                       | REFUSED
            SENT      | RELEASED      | DISCONNECTED                  | DISCONNECTED
            SENT      | ENDED         | REFUSED                       | REFUSED
            QUEUED    | HELD          | HELD                          | HELD
            QUEUED    | WAITING       | QUEUED QUEUED                 | QUEUED QUEUED
            QUEUED    | BAD_VALUE     | REFUSED                       | REFUSED
            QUEUED    | OTHER_REQUEST | REFUSED                       | REFUSED
            QUEUED    | RETIRED       | DISCONNECTED                  | DISCONNECTED
            QUEUED    | PART_LOST     | RELEASING SEND                | RELEASING SEND
            QUEUED    | PART_REFUSED  | REFUSED                       | REFUSED
            QUEUED    | RELEASED      | DISCONNECTED                  | DISCONNECTED
            QUEUED    | ENDED         | REFUSED                       | REFUSED
            ACCEPTING | HELD          | HELD                          | ACCEPTING
            ACCEPTING | WAITING       | QUEUED QUEUED                 | QUEUED QUEUED
            ACCEPTING | BAD_VALUE     | RELEASING SEND                | RELEASING SEND
            ACCEPTING | OTHER_REQUEST | REFUSED                       | REFUSED
            ACCEPTING | RETIRED       | DISCONNECTED                  | DISCONNECTED
            ACCEPTING | PART_LOST     | RELEASING SEND                | RELEASING SEND
            ACCEPTING | PART_REFUSED  | REFUSED                       | REFUSED
            ACCEPTING | RELEASED      | REFUSED                       | REFUSED
            ACCEPTING | ENDED         | REFUSED                       | REFUSED
            HELD      | HELD          | HELD                          | HELD
            HELD      | WAITING       | RELEASING SEND LOST           | RELEASING SEND LOST
            HELD      | BAD_VALUE     | HELD TIME_REFUSED             | HELD TIME_REFUSED
            HELD      | OTHER_REQUEST | ENDED LOST                    | ENDED LOST
            HELD      | RETIRED       | ENDED LOST                    | ENDED LOST
            HELD      | PART_LOST     | LOST LOST                     | LOST LOST
            HELD      | PART_REFUSED  | LOST LOST                     | LOST LOST
            HELD      | RELEASED      | ENDED LOST                    | ENDED LOST
            HELD      | ENDED         | ENDED LOST                    | ENDED LOST
            LOST      | HELD          | LOST                          | LOST
            LOST      | WAITING       | RELEASING SEND                | RELEASING SEND
            LOST      | BAD_VALUE     | LOST TIME_REFUSED             | LOST TIME_REFUSED
            LOST      | OTHER_REQUEST | ENDED                         | ENDED
            LOST      | RETIRED       | ENDED                         | ENDED
            LOST      | PART_LOST     | LOST                          | LOST
            LOST      | PART_REFUSED  | LOST                          | LOST
            LOST      | RELEASED      | ENDED                         | ENDED
            LOST      | ENDED         | ENDED                         | ENDED
            KEEPING   | HELD          | RELEASING SEND TIME_CONFIRMED | KEEPING
            KEEPING   | WAITING       | KEEPING                       | KEEPING
            KEEPING   | BAD_VALUE     | RELEASING SEND TIME_REFUSED   | KEEPING
            KEEPING   | OTHER_REQUEST | RELEASING SEND                | KEEPING
            KEEPING   | RETIRED       | ENDED                         | KEEPING
            KEEPING   | PART_LOST     | RELEASING SEND                | KEEPING
            KEEPING   | PART_REFUSED  | RELEASING SEND                | KEEPING
            KEEPING   | RELEASED      | ENDED                         | KEEPING
            KEEPING   | ENDED         | ENDED                         | KEEPING
            RELEASING | HELD          | RELEASING                     | RELEASING
            RELEASING | WAITING       | RELEASING                     | RELEASING
            RELEASING | BAD_VALUE     | ENDED TIME_REFUSED            | RELEASING
            RELEASING | OTHER_REQUEST | ENDED                         | RELEASING
            RELEASING | RETIRED       | ENDED                         | RELEASING
            RELEASING | PART_LOST     | ENDED                         | RELEASING
            RELEASING | PART_REFUSED  | ENDED                         | RELEASING
            RELEASING | RELEASED      | ENDED                         | RELEASING
            RELEASING | ENDED         | ENDED                         | RELEASING
            """;

    private LeaseLockMachine machine = new LeaseLockMachine(COMPOUND, HoldMargin.NONE);
    /** The simulated clock. It starts negative, because {@link System#nanoTime()} can be negative too. */
    private long now = -Duration.ofDays(1).toNanos();

    private Message send() {
        return Objects.requireNonNull(machine.nextMessage(++now));
    }

    private Set<Effect> receive(int step, LeaseAnswer answer, long leftMillis) {
        String word = switch (answer) {
            case HELD -> "held";
            case WAITING -> "waiting";
            case BAD_VALUE -> "bad-value";
            case OTHER_REQUEST -> "other-request";
            case RETIRED -> "retired";
            case PART_LOST -> "revoked";
            case PART_REFUSED -> "parent-ended";
            case RELEASED -> "released";
            case ENDED -> "refused";
        };
        ReturnCode code = answer == LeaseAnswer.PART_REFUSED ? ReturnCode.LOCK_BUSY : ReturnCode.LOCK_CANT_LOCK;
        LeaseReplyAttributes attributes = new LeaseReplyAttributes(word, 1, leftMillis, null);
        return machine.onAnswer(
                new LockAnswer(step, null, code.code(), null, null, null, attributes, 0, null), attributes);
    }

    private Set<Effect> reply(LeaseAnswer answer) {
        return receive(LockAnswer.FIRST, answer, 0);
    }

    private Set<Effect> notification(LeaseAnswer answer) {
        return receive(LockAnswer.LATER, answer, 0);
    }

    private Set<Effect> exchange(LeaseAnswer answer) {
        send();
        return reply(answer);
    }

    /** Creates a new machine and drives it to the given state, with no unanswered messages. */
    private void reach(State state, LockRequest request) {
        machine = new LeaseLockMachine(state == State.ACCEPTING ? request.keepFor(MINUTE) : request, HoldMargin.NONE);
        switch (state) {
            case SENT -> {}
            case QUEUED -> exchange(LeaseAnswer.WAITING);
            case REFUSED -> exchange(LeaseAnswer.ENDED);
            case DISCONNECTED -> exchange(LeaseAnswer.RETIRED);
            case FAILED -> machine.fail();
            case ACCEPTING, HELD, LOST, KEEPING, RELEASING, ENDED -> exchange(LeaseAnswer.HELD);
        }
        if (state == State.KEEPING) {
            machine.keepFor(MINUTE, ++now);
        }
        if (state.isReleasing()) {
            machine.release();
        } else if (state == State.LOST || state == State.ENDED) {
            notification(state == State.LOST ? LeaseAnswer.PART_LOST : LeaseAnswer.ENDED);
        }
        assertThat(machine.state()).isEqualTo(state);
    }

    private String result(Set<Effect> effects) {
        return machine.state() + effects.stream().map(effect -> " " + effect).collect(Collectors.joining());
    }

    @Test
    void followsTransitionTableForEveryStateAndAnswer() {
        List<String> rows = new ArrayList<>();
        for (State state : State.values()) {
            for (LeaseAnswer answer : LeaseAnswer.values()) {
                reach(state, COMPOUND);
                assertThat(machine.nextMessage(++now) == null).isEqualTo(state.isTerminal());
                String ofReply = result(reply(answer));
                reach(state, COMPOUND);
                String ofNotification = result(notification(answer));
                if (state.isTerminal()) {
                    assertThat(List.of(ofReply, ofNotification)).containsOnly(state.name());
                } else {
                    rows.add(state + " | " + answer + " | " + ofReply + " | " + ofNotification);
                }
            }
        }
        assertThat(rows)
                .containsExactlyElementsOf(
                        TRANSITIONS.replaceAll(" +", " ").lines().toList());
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void reachesTerminalStateWhenLeaseIsLost(State state) {
        reach(state, COMPOUND);
        assertThat(machine.onLeaseLost()).isEqualTo(state == State.HELD);
        State undecided = state == State.ACCEPTING ? State.FAILED : State.DISCONNECTED;
        assertThat(machine.state()).isEqualTo(state.isTerminal() ? state : state.isOpen() ? undecided : State.ENDED);
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void startsOnlyOneReleaseWhenReleaseIsCalledTwice(State state) {
        reach(state, COMPOUND);
        assertThat(machine.release()).isEqualTo(state.isOpen() || state.isGranted());
        assertThat(machine.release()).isFalse();
        assertThat(machine.state().isReleasing()).isNotEqualTo(state.isTerminal());
    }

    @Test
    void releasesRemainingLocksOfRequestWhenOneIsLost() {
        reach(State.HELD, PLAIN);
        assertThat(result(notification(LeaseAnswer.PART_LOST))).isEqualTo("LOST LOST");
        reach(State.LOST, COMPOUND);
        machine.onDisconnected();
        assertThat(send().verb()).isEqualTo(Verb.UPDATE);
        assertThat(result(reply(LeaseAnswer.PART_LOST))).isEqualTo("LOST");
        machine.release();
        assertThat(send().verb()).isEqualTo(Verb.RELEASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"HELD", "WAITING", "BAD_VALUE", "OTHER_REQUEST", "PART_LOST", "PART_REFUSED"})
    void doesNotTreatStaleReplyAsReleaseConfirmation(LeaseAnswer answer) {
        reach(State.HELD, COMPOUND);
        send();
        machine.release();
        reply(answer);
        assertThat(send().verb()).isEqualTo(Verb.RELEASE);
    }

    @Test
    void maximumHoldTimeStartsWhenRequestIsSentNotWhenReplyArrives() {
        reach(State.QUEUED, PLAIN.holdFor(MINUTE));
        assertThat(result(notification(LeaseAnswer.HELD))).isEqualTo("QUEUED SEND");
        long end = send().nanos() + MINUTE.toNanos();
        assertThat(result(receive(LockAnswer.FIRST, LeaseAnswer.HELD, MINUTE.toMillis())))
                .isEqualTo("HELD");
        assertThat(machine.onTime(end - 1)).isFalse();
        assertThat(machine.onTime(end)).isTrue();
        assertThat(send().verb()).isEqualTo(Verb.RELEASE);
    }

    @Test
    void waitsForPendingReplyBeforeReleasingLocksOfRefusedRequest() {
        reach(State.QUEUED, COMPOUND.holdFor(MINUTE));
        notification(LeaseAnswer.HELD);
        send();
        assertThat(result(notification(LeaseAnswer.PART_REFUSED))).isEqualTo("QUEUED");
        assertThat(result(reply(LeaseAnswer.PART_LOST))).isEqualTo("RELEASING SEND");
    }

    @Test
    void keepsGrantedLockWhenLateReplySaysRequestIsStillWaiting() {
        send();
        notification(LeaseAnswer.HELD);
        assertThat(result(reply(LeaseAnswer.WAITING))).isEqualTo("HELD");
    }

    @Test
    void doesNotTreatReplyToEarlierRequestAsConfirmationOfExtendedHoldTime() {
        reach(State.HELD, PLAIN.holdFor(MINUTE));
        send();
        machine.extend(MINUTE, ++now);
        assertThat(send().holdMillis()).isPositive();
        assertThat(reply(LeaseAnswer.HELD)).isEmpty();
        assertThat(reply(LeaseAnswer.HELD)).containsExactly(Effect.TIME_CONFIRMED);
    }

    @Test
    void doesNotResendHoldTimesThatServerHasRejected() {
        reach(State.HELD, PLAIN.holdFor(MINUTE));
        machine.extend(MINUTE, ++now);
        machine.keepFor(MINUTE, ++now);
        exchange(LeaseAnswer.BAD_VALUE);
        assertThat(send()).extracting(Message::holdMillis, Message::keepMillis).containsOnly(0L);
    }

    @Test
    void resendsUnconfirmedDowngradeAfterConnectionIsLost() {
        reach(State.HELD, PLAIN);
        send();
        machine.downgrade(Set.of(PLAIN.resource()), LockMode.PR);
        send();
        assertThat(reply(LeaseAnswer.HELD)).isEmpty();
        machine.onDisconnected();
        assertThat(send().request().mode()).isEqualTo(LockMode.PR);
        assertThat(result(reply(LeaseAnswer.HELD))).isEqualTo("HELD MODE_CONFIRMED");
    }

    @ParameterizedTest
    @EnumSource(names = {"HELD", "LOST", "KEEPING", "RELEASING"})
    void keepsStateAndModeWhenDowngradeIsRefused(State state) {
        reach(state, COMPOUND);
        machine.downgrade(Set.of(PLAIN.resource()), LockMode.PR);
        assertThat(result(exchange(LeaseAnswer.OTHER_REQUEST))).isEqualTo(state + " SEND MODE_REFUSED");
        assertThat(send().request()).isEqualTo(COMPOUND);
    }

    @Test
    void releasesImmediatelyWhenKeepTimeHasPassed() {
        reach(State.KEEPING, PLAIN);
        assertThat(send().keepMillis()).isPositive();
        now += MINUTE.toNanos();
        assertThat(send().verb()).isEqualTo(Verb.RELEASE);
    }
}
