package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server closes the connection if a request is too long. Checks that only this request fails as a result. */
@MostlyWaits
class OversizedRequestTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.of("r");
    /** A set of a thousand host names, which exceeds the server's message size. */
    private static final LockRequest TOO_LONG =
            LockRequest.of(IntStream.range(0, 1000).mapToObj(i -> "host" + i).collect(Collectors.joining(".")));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oversizedRequestFailsWithoutAffectingOtherLocks(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock held = client.acquire(REQUEST);
        for (LockRequest request : new LockRequest[] {TOO_LONG, TOO_LONG.withPriority(1), TOO_LONG.notWaiting()}) {
            assertThat(client.acquireAsync(request))
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(FlomException.class);
            client.acquireAsync(LockRequest.of("s"))
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .release();
        }
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void hintsAtMessageSizeLimitWhenServerKeepsDisconnecting() {
        assertThat(client(true).acquireAsync(TOO_LONG))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .withMessageMatching("resource 'host0.*': 3 connections closed before server .* answered the request, "
                        + "which may be too long at \\d+ bytes \\(flom.server.max-message-bytes\\)");
    }
}
