package io.flomd.client.failover;

import static io.flomd.testing.ScriptedServer.first;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.ScriptedServer;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.ReturnCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a server's refusals and protocol violations become exceptions. */
class RefusalsTest {
    private static final LockRequest REQUEST = LockRequest.of("r");

    private static FlomClient client(ScriptedServer server) {
        return new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())));
    }

    @ParameterizedTest
    @CsvSource({
        "4, BUSY, LOCK_BUSY",
        "5, CANNOT_WAIT, LOCK_CANT_WAIT",
        "6, IMPOSSIBLE, LOCK_IMPOSSIBLE",
        "-14, INVALID_NAME, INVALID_RESOURCE_NAME"
    })
    void mapsReturnCodeToRefusalReason(int rc, LockNotAcquiredException.Reason reason, ReturnCode code) {
        try (ScriptedServer server = new ScriptedServer(first(rc));
                FlomClient client = client(server)) {
            assertThatThrownBy(() -> client.acquire(REQUEST))
                    .asInstanceOf(type(LockNotAcquiredException.class))
                    .satisfies(e -> {
                        assertThat(e.reason()).isEqualTo(reason);
                        assertThat(e.code()).isEqualTo(code);
                        assertThat(e.resource()).isEqualTo("r");
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "24, 4, BUSY, LOCK_BUSY",
        "24, 6, IMPOSSIBLE, LOCK_IMPOSSIBLE",
        "32, 6, IMPOSSIBLE, LOCK_CANT_LOCK",
        "32, 1, OTHER, LOCK_CANT_LOCK",
        "24, 9, OTHER, LOCK_CANT_LOCK"
    })
    void throwsLockNotAcquiredWhenServerRefusesQueuedRequest(
            int step, int rc, LockNotAcquiredException.Reason reason, ReturnCode code) {
        try (ScriptedServer server = new ScriptedServer(first(2), later(step, rc));
                FlomClient client = client(server)) {
            assertThatThrownBy(() -> client.acquire(REQUEST))
                    .asInstanceOf(type(LockNotAcquiredException.class))
                    .satisfies(e -> {
                        assertThat(e.reason()).isEqualTo(reason);
                        assertThat(e.code()).isEqualTo(code);
                    });
        }
    }

    @Test
    void reportsUnknownReturnCodeAsProtocolError() {
        assertFailsWith(ReturnCode.PROTOCOL_ERROR, first(9));
    }

    @Test
    void reportsProtocolErrorWhenAnswersArriveOutOfOrder() {
        assertFailsWith(ReturnCode.PROTOCOL_ERROR, later(FlomMessage.LockAnswer.LATER, ReturnCode.OK.code()));
    }

    @Test
    void reportsInternalErrorWhenServerSendsTwoInitialAnswersToOneRequest() {
        assertFailsWith(ReturnCode.INTERNAL_ERROR, first(ReturnCode.LOCK_ENQUEUED.code()), first(ReturnCode.OK.code()));
    }

    private static void assertFailsWith(ReturnCode code, ScriptedServer.Step... script) {
        try (ScriptedServer server = new ScriptedServer(script);
                FlomClient client = client(server)) {
            assertThatThrownBy(() -> client.tryAcquire(REQUEST))
                    .isExactlyInstanceOf(FlomException.class)
                    .satisfies(e -> assertThat(((FlomException) e).code()).isEqualTo(code));
        }
    }
}
