package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.INVALID_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rules LK-6xx: resource sets. */
class SetRulesTest extends ServerUnderTest {
    @Test
    @Rule("LK-601")
    void givesEachHolderADifferentElementOfResourceSet() {
        assertThat(peer().lock("red.blue")).isEqualTo(GRANTED + " red");
        assertThat(peer().lock("red.blue")).isEqualTo(GRANTED + " blue");
        assertThat(peer().tryLock("red.blue")).isEqualTo(BUSY);
        assertThat(peer().lock("red.blue")).isEqualTo(ENQUEUED);
    }

    @Test
    @Rule("LK-602")
    void searchesResourceSetForFreeElementInRoundRobinOrder() {
        Peer kept = peer();
        Peer peer = peer();
        assertThat(kept.lock("a.b.c")).isEqualTo(GRANTED + " a");
        assertThat(lockAndRelease(peer)).isEqualTo(GRANTED + " b");
        assertThat(lockAndRelease(peer)).isEqualTo(GRANTED + " c");
        // This search starts at "a", which is held, and so grants "b". The starting point advances by only one element,
        // so the next search starts at "b" and grants it again.
        assertThat(lockAndRelease(peer)).isEqualTo(GRANTED + " b");
        assertThat(lockAndRelease(peer)).isEqualTo(GRANTED + " b");
    }

    @Test
    @Rule("LK-603")
    void grantsElementToTwoClientsWhenResourceSetListsItTwice() {
        assertThat(peer().lock("same.same")).isEqualTo(GRANTED + " same");
        assertThat(peer().lock("same.same")).isEqualTo(GRANTED + " same");
        assertThat(peer().tryLock("same.same")).isEqualTo(BUSY);
    }

    @Test
    @Rule("LK-604")
    void grantsReleasedElementOfResourceSetToFirstWaiter() {
        Peer red = peer();
        Peer green = peer();
        Peer first = peer();
        Peer second = peer();
        red.lock("red.green");
        green.lock("red.green");
        assertThat(first.lock("red.green")).isEqualTo(ENQUEUED);
        assertThat(second.lock("red.green")).isEqualTo(ENQUEUED);
        green.release("red.green");
        assertThat(first.next()).isEqualTo(GRANTED_LATER + " green");
        second.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-605")
    void rejectsElementNameThatIsTooLong() {
        String longest = "e".repeat(400);
        assertThat(peer().lock("a." + longest)).isEqualTo(GRANTED + " a");
        assertThat(peer().lock("a." + longest)).isEqualTo(GRANTED + " " + longest);
        Peer peer = peer();
        assertThat(peer.lock("a." + longest + "e")).isEqualTo(INVALID_NAME);
        assertThat(peer.next()).isEqualTo(Peer.END);
    }

    private static String lockAndRelease(Peer peer) {
        String answer = peer.lock("a.b.c");
        peer.release("a.b.c");
        return answer;
    }
}
