package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.access.AccessSubject;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AcceptedTokensTest {
    private final AtomicInteger forgotten = new AtomicInteger();
    private final AcceptedTokens tokens = new AcceptedTokens(forgotten::incrementAndGet);

    @Test
    void forgetsOldestRemovedTokenAboveLimit() {
        for (int i = 0; i < AcceptedTokens.MAX_REMOVED; i++) {
            tokens.update("token" + i, "web1");
            tokens.update("token" + i, null);
        }
        assertThat(tokens.update("token0", null).isRemoved()).isTrue();
        assertThat(forgotten).hasValue(0);

        tokens.update("last", "web1");
        tokens.update("last", null);

        assertThat(tokens.update("token0", null)).isNull();
        assertThat(forgotten).hasValue(1);
    }

    @Test
    void treatsTokenWithAnotherOwnerAsRemoved() {
        AccessSubject.Token before = tokens.update("token", "web1");

        assertThat(tokens.update("token", "web2").isRemoved()).isFalse();
        assertThat(before.isRemoved()).isTrue();
    }
}
