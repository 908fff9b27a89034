package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rules LK-8xx: sequences. */
class SequenceRulesTest extends ServerUnderTest {
    @Test
    @Rule("LK-801")
    void limitsConcurrentHoldersToSequenceCapacity() {
        assertThat(peer().lock("_s_a[2]")).isEqualTo(GRANTED + " 1");
        assertThat(peer().lock("_s_a[2]")).isEqualTo(GRANTED + " 2");
        assertThat(peer().tryLock("_s_a[2]")).isEqualTo(BUSY);
        assertThat(peer().lock("_s_a[2]")).isEqualTo(ENQUEUED);
        assertThat(peer().tryLock("_s_none[0]")).isEqualTo(BUSY);
        assertThat(peer().lock("_S_none[0]")).isEqualTo(ENQUEUED);
    }

    @Test
    @Rule("LK-802")
    void skipsNoSequenceValueWhenWaiterDisconnects() {
        Peer holder = peer();
        Peer gone = peer();
        Peer waiter = peer();
        assertThat(holder.lock("_s_b[1]")).isEqualTo(GRANTED + " 1");
        assertThat(gone.lock("_s_b[1]")).isEqualTo(ENQUEUED);
        assertThat(waiter.lock("_s_b[1]")).isEqualTo(ENQUEUED);
        gone.leave();
        holder.release("_s_b[1]");
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER + " 2");
    }

    @Test
    @Rule("LK-803")
    void transactionalSequenceReissuesRolledBackValuesBeforeNewOnes() {
        Peer one = peer();
        Peer two = peer();
        Peer three = peer();
        assertThat(one.lock("_S_c[3]")).isEqualTo(GRANTED + " 1");
        assertThat(two.lock("_S_c[3]")).isEqualTo(GRANTED + " 2");
        assertThat(three.lock("_S_c[3]")).isEqualTo(GRANTED + " 3");
        two.release("_S_c[3]", true);
        one.leave();
        three.release("_S_c[3]", false);
        assertThat(peer().lock("_S_c[3]")).isEqualTo(GRANTED + " 2");
        assertThat(peer().lock("_S_c[3]")).isEqualTo(GRANTED + " 1");
        assertThat(peer().lock("_S_c[3]")).isEqualTo(GRANTED + " 4");
    }

    @Test
    @Rule("LK-804")
    void nonTransactionalSequenceNeverReissuesValue() {
        Peer one = peer();
        assertThat(one.lock("_s_d[1]")).isEqualTo(GRANTED + " 1");
        one.release("_s_d[1]", true);
        assertThat(one.lock("_s_d[1]")).isEqualTo(GRANTED + " 2");
        one.leave();
        assertThat(peer().lock("_s_d[1]")).isEqualTo(GRANTED + " 3");
    }

    @Test
    @Rule("LK-805")
    void closesConnectionWhenNonHolderUnlocksSequence() {
        Peer holder = peer();
        assertThat(holder.lock("_s_e[1]")).isEqualTo(GRANTED + " 1");
        Peer waiter = peer();
        assertThat(waiter.lock("_s_e[1]")).isEqualTo(ENQUEUED);
        assertThat(waiter.say(Peer.unlock("_s_e[1]", false))).isEqualTo(Peer.END);
        holder.release("_s_e[1]");
        assertThat(holder.say(Peer.unlock("_s_e[1]", false))).isEqualTo(Peer.END);
        assertThat(server().violations()).hasSize(2).containsOnly("offence WRONG_UNLOCK");
    }
}
