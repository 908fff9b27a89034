package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.CANNOT_WAIT;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.ENQUEUED_LATER;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.INVALID_NAME;
import static io.flomd.testing.Answers.WAITING_FOR_CREATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestClient;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import org.junit.jupiter.api.Test;

/** Tests the rules LK-7xx: hierarchical resources. */
class HierarchyRulesTest extends ServerUnderTest {
    private static final String PR = "mode=3 wait=1 create=1";

    @Test
    @Rule("LK-701")
    void treatsPathsWithCommonRootAsOneResource() {
        Peer peer = peer();
        assertThat(peer.lock("/a701/x")).isEqualTo(GRANTED);
        assertThat(peer.ask("/a701/y", "mode=5 create=0")).isEqualTo(GRANTED);
        assertThat(peer().ask("/b701/x", "mode=5 create=0")).isEqualTo(CANNOT_WAIT);
    }

    @Test
    @Rule("LK-702")
    void lockOnPathBlocksThatPathAndItsAncestorsAndDescendants() {
        peer().ask("/h/b/c", "mode=5 create=1");
        for (String path : new String[] {"/h", "/h/b", "/h/b/c", "/h/b/c/d", "/h/b/c/d/e"}) {
            assertThat(peer().ask(path, "mode=1")).as(path).isEqualTo(BUSY);
            assertThat(peer().ask(path, "mode=0")).as(path).isEqualTo(GRANTED);
        }
        for (String path : new String[] {"/h/c", "/h/b/d", "/h/b/cc", "/h/x/c"}) {
            assertThat(peer().ask(path, "mode=5")).as(path).isEqualTo(GRANTED);
        }
    }

    @Test
    @Rule("LK-703")
    void modeCompatibilityAppliesToAncestorsAndDescendants() {
        peer().ask("/m/b", "mode=3 create=1");
        assertThat(peer().ask("/m", "mode=2")).isEqualTo(BUSY);
        assertThat(peer().ask("/m/b/c", "mode=4")).isEqualTo(BUSY);
        assertThat(peer().ask("/m", "mode=3")).isEqualTo(GRANTED);
        assertThat(peer().ask("/m/b/c", "mode=1")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-704")
    void keepsLockWhenHolderUnlocksADifferentPath() {
        Peer holder = peer();
        holder.lock("/u/b");
        for (String other : new String[] {"/u", "/u/b/c", "/u/x"}) {
            holder.release(other);
            assertThat(peer().tryLock("/u/b")).as(other).isEqualTo(BUSY);
        }
        holder.release("/u/b");
        assertThat(peer().tryLock("/u/b")).isEqualTo(GRANTED);
        assertThat(server().violations()).isEmpty();
    }

    @Test
    @Rule("LK-705")
    void releasesLocksOnAllPathsWhenClientDisconnects() {
        Peer creator = peer();
        Peer holder = peer();
        creator.lock("/e/a");
        holder.lock("/e/b");
        holder.lock("/e/c");
        creator.release("/e/a");
        holder.leave();
        assertThat(peer().tryLock("/e")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-706")
    void requestWaitsUntilMissingPathHierarchyIsCreated() {
        Peer waiter = peer();
        Peer blocked = peer();
        assertThat(waiter.ask("/w/x", "mode=5 wait=1")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(blocked.ask("/w/y/z", "mode=5 wait=1")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(peer().lock("/w/y")).isEqualTo(GRANTED);
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
        assertThat(blocked.next()).isEqualTo(ENQUEUED_LATER);
    }

    @Test
    @Rule("LK-707")
    void acceptsAnyCharacterInPathExceptReservedOnes() {
        String message = Peer.request("NAME", Peer.EX);
        // The name consists of the bytes "/", 0xFF and 0xFE, which are not valid UTF-8.
        assertThat(peer().say(message.replace(TestClient.base64("NAME"), "L//+")))
                .isEqualTo(GRANTED);
        assertThat(peer().lock("/.[1] \u00e9/#")).isEqualTo(GRANTED);
        for (String name : new String[] {"/a//b", "/a\\b", "/a\nb", "/a\0b"}) {
            assertThat(peer().lock(name)).as(name).isEqualTo(INVALID_NAME);
        }
    }

    @Test
    @Rule("LK-708")
    void grantsLocksOnSiblingPathWithoutCountingThemAsOvertakingAWaiter() {
        peer().ask("/o/a", PR);
        Peer writer = peer();
        assertThat(writer.lock("/o/a")).isEqualTo(ENQUEUED);
        for (int i = 0; i < LockLimits.INITIAL.get(TableLimit.OVERTAKES); i++) {
            assertThat(peer().ask("/o/b", PR)).isEqualTo(GRANTED);
        }
        for (int i = 0; i < LockLimits.INITIAL.get(TableLimit.OVERTAKES); i++) {
            assertThat(peer().ask(i % 2 == 0 ? "/o" : "/o/a/c", PR)).isEqualTo(GRANTED);
        }
        assertThat(peer().ask("/o/a", PR)).isEqualTo(ENQUEUED);
        assertThat(peer().ask("/o/b", PR)).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-709")
    void limitsPathTo64Levels() {
        assertThat(peer().lock("/l709".repeat(64))).isEqualTo(GRANTED);
        Peer peer = peer();
        assertThat(peer.lock("other")).isEqualTo(GRANTED);
        assertThat(peer.lock("/l709".repeat(65))).isEqualTo(INVALID_NAME);
        assertThat(peer.lock("/l709".repeat(64) + "/")).isEqualTo(INVALID_NAME);
        assertThat(peer.tryLock("/l709")).isEqualTo(BUSY);
        // If a path that is too deep is the connection's first request, the server closes the connection, as it does
        // for any invalid name.
        Peer first = peer();
        assertThat(first.lock("/l709".repeat(65))).isEqualTo(INVALID_NAME);
        assertThat(first.next()).isEqualTo(Peer.END);
    }
}
