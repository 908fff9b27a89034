package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the defaults and the validation of {@link ClientSettings}. */
class ClientSettingsTest {

    @Test
    void rejectsInvalidTimeouts() {
        ClientSettings.Builder settings = ClientSettings.builder(new ServerAddress.Tcp("x", 1));
        assertThat(settings.build().nodeTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(settings.build().reconnectTimeout()).isEqualTo(Duration.ofMinutes(6));
        settings.nodeTimeout(Duration.ofNanos(1))
                .reconnectTimeout(Duration.ZERO)
                .build();
        assertThatThrownBy(settings.nodeTimeout(Duration.ZERO)::build).hasMessageContaining("not positive");
        settings.nodeTimeout(Duration.ofNanos(1));
        assertThatThrownBy(settings.reconnectTimeout(Duration.ofNanos(-1))::build)
                .hasMessageContaining("is negative");
    }

    @Test
    @SuppressWarnings("deprecation")
    void deprecatedConstructorUsesDefaultsForOmittedSettings() {
        ClientSettings defaults = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1))
                .program(null)
                .build();
        assertThat(new ClientSettings(
                        defaults.server(),
                        null,
                        defaults.discovery(),
                        defaults.keepalive(),
                        defaults.connectTimeout(),
                        defaults.answerTimeout(),
                        defaults.closeTimeout(),
                        defaults.maxIdleConnections(),
                        defaults.peerId(),
                        true))
                .isEqualTo(defaults);
    }
}
