package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.flomd.client.LockNotAcquiredException.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that applications can construct the client's exceptions in their own tests. */
class ExceptionsTest extends ClientFixture {
    @ParameterizedTest
    @ValueSource(
            classes = {
                FlomException.class,
                LockNotAcquiredException.class,
                DeadlockException.class,
                ReplacedException.class,
                LockLostException.class,
                ServerUnavailableException.class
            })
    void eachExceptionHasAPublicConstructor(Class<?> type) {
        assertThat(type.getConstructors()).isNotEmpty();
    }

    @Test
    void publicConstructorDerivesReturnCodeFromRefusalReason() throws Exception {
        LockRequest busy = LockRequest.of("busy");
        client(false).acquire(busy);
        FlomClient client = client(false);
        for (LockRequest request : List.of(
                busy.notWaiting(),
                busy.waitingAtMost(Duration.ofMillis(1)),
                LockRequest.of("missing").withoutCreation().notWaiting(),
                LockRequest.of("n[2]").withQuantity(3))) {
            LockNotAcquiredException real =
                    catchThrowableOfType(LockNotAcquiredException.class, () -> client.acquire(request));
            LockNotAcquiredException made = new LockNotAcquiredException(real.reason(), real.resource(), "no", "anna");
            assertThat(made.code()).as("%s", real.reason()).isEqualTo(real.code());
            assertThat(made.holder()).isEqualTo("anna");
            assertThat(made).hasMessage("resource '" + request.resource() + "': no");
        }
    }

    @Test
    void subclassesExposeDetailsPassedToConstructor() {
        assertThat(new DeadlockException("/a", "a cycle").reason()).isEqualTo(Reason.BUSY);
        assertThat(new ReplacedException("/a", "anna").successor()).isEqualTo("anna");
        assertThat(new ReplacedException("/a", null).resource()).isEqualTo("/a");
    }
}
