package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.CANNOT_WAIT;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.IMPOSSIBLE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rules LK-5xx: numeric resources. */
class NumericRulesTest extends ServerUnderTest {
    @Test
    @Rule("LK-501")
    void grantsUnitsOfNumericResourceAsLongAsEnoughAreFree() {
        assertThat(peer().ask("a[5]", "create=1 quantity=3")).isEqualTo(GRANTED);
        assertThat(peer().ask("a[5]", "quantity=3")).isEqualTo(BUSY);
        assertThat(peer().ask("a[5]", "quantity=2")).isEqualTo(GRANTED);
        assertThat(peer().ask("a[5]", "quantity=1 wait=1")).isEqualTo(ENQUEUED);
    }

    @Test
    @Rule("LK-502")
    void refusesQuantityAboveSemaphoreCapacity() {
        assertThat(peer().ask("b[5]", "wait=1 create=1 quantity=6")).isEqualTo(IMPOSSIBLE);
        assertThat(peer().ask("b[5]", "quantity=5")).isEqualTo(GRANTED);
        assertThat(peer().ask("zero[0]", "wait=1 create=1 quantity=1")).isEqualTo(IMPOSSIBLE);
    }

    @Test
    @Rule("LK-503")
    void requestForZeroPermitsSucceedsAndConsumesNone() {
        assertThat(peer().ask("c[1]", "create=1 quantity=1")).isEqualTo(GRANTED);
        assertThat(peer().ask("c[1]", "quantity=0")).isEqualTo(GRANTED);
        assertThat(peer().ask("c[1]", "")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-504")
    void negativeQuantityClosesConnection() {
        assertThat(peer().ask("d[1]", "create=1 quantity=-1")).isEqualTo(Peer.END);
        assertThat(server().violations()).containsExactly("offence BAD_VALUE");
        assertThat(peer().ask("d[1]", "quantity=1")).isEqualTo(CANNOT_WAIT);
    }

    @Test
    @Rule("LK-505")
    void grantsSmallRequestWhileLargerRequestsWaitForFreeUnits() {
        Peer holder = peer();
        Peer large = peer();
        Peer middle = peer();
        holder.ask("e[5]", "create=1 quantity=3");
        assertThat(large.ask("e[5]", "wait=1 quantity=5")).isEqualTo(ENQUEUED);
        assertThat(middle.ask("e[5]", "wait=1 quantity=3")).isEqualTo(ENQUEUED);
        assertThat(peer().ask("e[5]", "quantity=1")).isEqualTo(GRANTED);
        holder.release("e[5]");
        assertThat(middle.next()).isEqualTo(GRANTED_LATER);
        large.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-506")
    void unlockReturnsAllPermitsThatTheClientHeld() {
        Peer holder = peer();
        holder.ask("f[5]", "create=1 quantity=4");
        holder.release("f[5]");
        assertThat(peer().ask("f[5]", "quantity=5")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-507")
    void numericResourceIgnoresLockMode() {
        assertThat(peer().ask("g[2]", "create=1 quantity=1 mode=5")).isEqualTo(GRANTED);
        assertThat(peer().ask("g[2]", "quantity=1 mode=5")).isEqualTo(GRANTED);
        assertThat(peer().ask("g[2]", "quantity=1 mode=0")).isEqualTo(BUSY);
    }
}
