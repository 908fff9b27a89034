package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.testing.MostlyWaits;
import org.junit.jupiter.api.Test;

/** Tests {@link FlomClient#holder}, which names the holder of a lock without acquiring it. */
@MostlyWaits
class HolderQueryTest extends ClientFixture {
    private final FlomClient client = client(false);

    @Test
    void reportsHolderOnlyIfItWouldBlockTheGivenLockRequest() throws Exception {
        LockRequest devices = LockRequest.of("d1.d2.d3");
        LockRequest units = LockRequest.of("n[3]");
        client(false).acquire(devices.withElement("d1").withReason("has d1"));
        client(false).acquire(devices.withElement("d2").withReason("has d2"));
        client(false).acquire(units.withQuantity(2));
        assertThat(client.holder(devices.withElement("d2"))).get().asString().endsWith("(has d2)");
        assertThat(client.holder(devices.withElement("d3"))).isEmpty();
        assertThat(client.holder(devices.withQuantity(2))).isPresent();
        assertThat(client.holder(units)).isEmpty();
        assertThat(client.holder(units.withQuantity(2))).isPresent();
    }

    @Test
    void holderQueryDoesNotAcquireLock() throws Exception {
        LockRequest request = LockRequest.ofText("/a/b");
        assertThat(client.holder(request)).isEmpty();
        assertThat(server.view().resources()).isEmpty();
        try (HeldLock lock = client.acquire(request.withMode(LockMode.PR))) {
            assertThat(lock)
                    .hasToString("held lock on resource '/a/b', token "
                            + lock.token().getAsLong() + ", at server " + lock.server());
            assertThat(client.holder(request)).contains(client.settings().process());
            assertThat(client.holder(LockRequest.ofText("/a"))).isPresent();
            assertThat(client.holder(LockRequest.ofText("/a/b/c"))).isPresent();
            assertThat(client.holder(LockRequest.ofText("/a/c"))).isEmpty();
            assertThat(client.holder(request.withMode(LockMode.PR))).isEmpty();
        }
        assertThat(request.notWaiting()).hasToString("request for resource '/a/b', mode EX, not waiting");
    }
}
