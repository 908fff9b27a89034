package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    void settingsAreEqualOnlyIfAllTheirValuesAre() {
        ClientSettings.Builder builder = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1));
        ClientSettings defaults = builder.build();

        assertThat(builder.build()).isEqualTo(defaults).hasSameHashCodeAs(defaults);
        assertThat(builder.maxOutageWaiters(4).build()).isNotEqualTo(defaults);
        assertThat(builder.clientToken(ClientToken.of(null, "one")).build())
                .isNotEqualTo(builder.clientToken(ClientToken.of(null, "other")).build());
    }

    /** The text and the comparison use the same list of settings, so this also shows that none is left uncompared. */
    @Test
    void textNamesEverySettingButNotTheToken() {
        record Secret(String get) implements Supplier<String> {}
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1))
                .clientToken(new ClientToken(null, new Secret("swordfish")))
                .build();

        assertThat(settings.toString())
                .contains(Stream.of(ClientSettings.class.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .map(field -> field.getName() + "=")
                        .toList())
                .contains("server=127.0.0.1:1")
                .doesNotContain("swordfish");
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
