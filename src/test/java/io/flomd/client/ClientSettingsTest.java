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

    @Test
    void rejectsServiceNameThatIsInvalidOrHasNoEffect() {
        ServerAddress group = new ServerAddress.Multicast("239.255.0.1", 28_015);
        ServerAddress host = new ServerAddress.Tcp("localhost", 28_015);

        assertThatThrownBy(ClientSettings.builder(group).serviceName("two words")::build)
                .hasMessageContainingAll("'two words'", "in the form of a host name");
        assertThatThrownBy(ClientSettings.builder(host).serviceName("production")::build)
                .hasMessageContaining("'production' has no effect with the server 'localhost:28015'");
    }

    /** A further component would break the record patterns of a {@code switch} over this sealed type. */
    @Test
    void serverAddressesKeepTheirRecordComponents() {
        assertThat(ServerAddress.class.getPermittedSubclasses())
                .extracting(type -> type.getSimpleName() + "/" + type.getRecordComponents().length)
                .containsExactlyInAnyOrder("Unix/1", "Tcp/2", "Cluster/1", "Multicast/2");
    }
}
