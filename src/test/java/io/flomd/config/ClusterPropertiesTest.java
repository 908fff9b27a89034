package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.config.settings.AutoLimit;
import io.flomd.config.settings.ClusterProperties;
import io.flomd.config.settings.StartException;
import io.flomd.config.settings.TextRule;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the validation of a node's settings, including when a shared secret is required. */
@ExtendWith(OutputCaptureExtension.class)
class ClusterPropertiesTest {
    private static ClusterProperties withoutSecret(String host, String listenAddress) {
        return node(host, listenAddress, "");
    }

    /** Returns the settings of a single-node cluster without a secret. */
    static ClusterProperties node(String host, String listenAddress, String bundle) {
        return node(List.of("n1=" + host), listenAddress, bundle);
    }

    private static ClusterProperties node(List<String> members, String listenAddress, String bundle) {
        return new ClusterProperties(
                members,
                "n1",
                "disk",
                "/data",
                true,
                28_016,
                listenAddress,
                "",
                bundle,
                Duration.ofSeconds(5),
                Duration.ofMillis(500),
                Duration.ofMillis(600),
                Duration.ofSeconds(10),
                new AutoLimit(null),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1 << 24);
    }

    /** An even number of members must be accepted, because a cluster has one temporarily while it grows or shrinks. */
    @Test
    void acceptsOneToSevenMembers() {
        for (int count = 1; count <= 7; count++) {
            assertThatCode(onLoopback(count)::check).doesNotThrowAnyException();
        }
        assertThatThrownBy(onLoopback(8)::check).hasMessage("flom.cluster.members has 8 nodes; the maximum is 7");
    }

    private static ClusterProperties onLoopback(int count) {
        return node(
                IntStream.rangeClosed(1, count)
                        .mapToObj(i -> "n" + i + "=127.0.0." + i)
                        .toList(),
                "",
                "");
    }

    @Test
    void rejectsHostNameLongerThan253Characters() {
        assertThat(TextRule.HOST.accepts("a".repeat(253))).isTrue();
        assertThat(TextRule.HOST.accepts("a".repeat(254))).isFalse();
        assertThat(TextRule.HOST.accepts("fe80::1%" + "a".repeat(245))).isTrue();
        assertThat(TextRule.HOST.accepts("fe80::1%" + "a".repeat(246))).isFalse();
    }

    @Test
    void rejectsMemberPortAbove65535() {
        assertThat(TextRule.MEMBER.accepts("n1=locks:65535")).isTrue();
        assertThat(TextRule.MEMBER.accepts("n1=locks:65536")).isFalse();
        assertThat(TextRule.MEMBER.accepts("n1=[::1]:65536")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.1.2.3:28017", "localhost", "[::1]", "[::1]:28017"})
    void requiresNoSecretWhenAllMembersUseLoopback(String host) {
        assertThatCode(() -> withoutSecret(host, "").check()).doesNotThrowAnyException();
        assertThatCode(() -> withoutSecret(host, "127.0.0.1").check()).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"127.something.example", "127.0.0.1.example:28017", "localhost.example", "10.0.0.1", "[::2]"})
    void requiresClusterSecretWhenHostNameOnlyLooksLikeLoopback(String host) {
        assertThatThrownBy(() -> withoutSecret(host, "").check())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("flom.cluster.secret is empty");
    }

    @Test
    void requiresSecretWhenListeningBeyondLoopback() {
        assertThatThrownBy(() -> withoutSecret("127.0.0.1", "0.0.0.0").check())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("flom.cluster.listen-address = 0.0.0.0");
    }

    /**
     * A templating error can leave the member list empty. The node must then refuse to start, because it would
     * otherwise grant locks independently of its cluster.
     */
    @ParameterizedTest
    @ValueSource(strings = {"node=n1", "secret=hard-to-guess-0815", "bundle=nodes"})
    void failsStartupWhenNodeIsConfiguredWithoutMembers(String setting, CapturedOutput output) {
        assertThatThrownBy(() -> StartTest.start(
                        "--spring.main.web-application-type=none",
                        "--flom.discovery.enabled=false",
                        "--flom.cluster.members=",
                        "--flom.cluster." + setting))
                .isNotNull();
        assertThat(output)
                .contains("flom.cluster has " + setting.split("=")[0] + " but no members, ")
                .doesNotContain("listening for locks", "hard-to-guess", "\tat ");
    }

    @Test
    void rejectsClusterSettingsWhenMemberListIsMissing() {
        assertThatThrownBy(() ->
                        withoutMembers("n1", "/data", "hard-to-guess-0815").check())
                .isInstanceOf(StartException.class)
                .hasMessageStartingWith("flom.cluster has node, secret but no members, ");
    }

    @Test
    void clusteringIsOffWhenNoMembersAreConfigured() {
        ClusterProperties alone = withoutMembers("", "", "");
        assertThatCode(alone::check).doesNotThrowAnyException();
        assertThat(alone.isNode()).isFalse();
    }

    private static ClusterProperties withoutMembers(String node, String dataDirectory, String secret) {
        return new ClusterProperties(
                List.of(),
                node,
                "disk",
                dataDirectory,
                true,
                28_017,
                "0.0.0.0",
                secret,
                "",
                Duration.ofSeconds(6),
                Duration.ofMillis(400),
                Duration.ofMillis(700),
                Duration.ofSeconds(10),
                new AutoLimit(null),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1 << 23);
    }

    @Test
    void lowersSnapshotThresholdWhenHeapIsSmall() {
        assertThat(ClusterNode.snapshotBytes(16 << 20, 1L << 30)).isEqualTo(16 << 20);
        assertThat(ClusterNode.snapshotBytes(16 << 20, 128L << 20)).isEqualTo(8 << 20);
    }

    @Test
    void listensOnAllAddressesWhenOnlyItsOwnNameResolvesToLoopback() {
        List<String> members = List.of("n1=host1", "n2=host2", "n3=host3");
        assertThat(node(members, "", "nodes").listenHost("host1"::equals)).isNull();
        assertThat(node(members, "", "nodes").listenHost(host -> false)).isEqualTo("host1");
        assertThat(node(members, "", "nodes").listenHost(host -> true)).isEqualTo("host1");
        assertThat(node(members, "192.0.2.1", "nodes").listenHost("host1"::equals))
                .isEqualTo("192.0.2.1");
        assertThat(onLoopback(3).listenHost("127.0.0.1"::equals)).isEqualTo("127.0.0.1");
    }
}
