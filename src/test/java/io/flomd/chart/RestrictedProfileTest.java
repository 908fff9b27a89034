package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the chart's pods comply with the restricted profile. The only exceptions are the host network and host
 * ports in host networking mode.
 */
@Tag("slow")
class RestrictedProfileTest {
    static List<String> modes() {
        return Chart.modes();
    }

    @Test
    void pausedPodMeetsPodSecurityStandard() {
        RenderedChart chart = Chart.renderValues("cluster: {enabled: true, nodes: 1, paused: true}");
        assertThat(RestrictedProfile.violations(server(chart))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("modes")
    void serverPodMeetsPodSecurityStandardUnlessItUsesHostNetwork(String mode) {
        List<String> violations = RestrictedProfile.violations(server(Chart.render(mode)));
        List<String> ofTheHost = List.of(
                "host network",
                "flomd: host port 28015 TCP",
                "flomd: host port 28015 UDP",
                "flomd: host port 8080 TCP");
        if (mode.equals("host-network")) {
            assertThat(violations).isEqualTo(ofTheHost);
        } else if (mode.startsWith("host-network")) {
            assertThat(violations)
                    .containsAll(ofTheHost)
                    .contains("flomd: host port 28016 TCP")
                    .hasSize(5);
        } else {
            assertThat(violations).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("modes")
    void helmTestPodMeetsRestrictedPodSecurityStandard(String mode) {
        assertThat(RestrictedProfile.violations(
                        Chart.render(mode).one(Pod.class).getSpec()))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("modes")
    void serviceAccountDoesNotMountAToken(String mode) {
        assertThat(Chart.render(mode).one(ServiceAccount.class).getAutomountServiceAccountToken())
                .isFalse();
    }

    @Test
    void podMeetsRestrictedSecurityProfileWhenItUsesDefaultServiceAccount() {
        RenderedChart chart = Chart.renderValues("serviceAccount: {create: false}");
        assertThat(chart.every(ServiceAccount.class)).isEmpty();
        assertThat(server(chart).getServiceAccountName()).isEqualTo("default");
        assertThat(RestrictedProfile.violations(server(chart))).isEmpty();
    }

    @Test
    void serverPodMeetsPodSecurityStandardWhenOpenShiftAssignsUserId() {
        PodSpec pod =
                server(Chart.renderValues("podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}"));
        assertThat(pod.getSecurityContext().getRunAsUser()).isNull();
        assertThat(RestrictedProfile.violations(pod)).isEmpty();
    }

    /**
     * Checks that {@code RestrictedProfile} detects violations, so that the other tests in this class cannot pass by
     * accident.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            podSecurityContext: {runAsUser: 0}                             | pod: user root
            podSecurityContext: {runAsNonRoot: false}                      | flomd: not held to another user than root
            podSecurityContext: {runAsNonRoot: null}                       | flomd: not held to another user than root
            podSecurityContext: {seccompProfile: null}                     | flomd: seccomp profile
            podSecurityContext: {seccompProfile: {type: Unconfined}}       | flomd: seccomp profile
            podSecurityContext: {sysctls: [{name: a, value: b}]}           | sysctls
            podSecurityContext: {seLinuxOptions: {type: spc_t}}            | SELinux type
            securityContext: {privileged: true}                            | flomd: privileged
            securityContext: {allowPrivilegeEscalation: null}              | flomd: privilege escalation
            securityContext: {allowPrivilegeEscalation: true}              | flomd: privilege escalation
            securityContext: {procMount: Unmasked}                         | flomd: proc mount
            securityContext: {runAsUser: 0}                                | flomd: user root
            securityContext: {runAsNonRoot: false}                         | flomd: not held to another user than root
            securityContext: {capabilities: null}                          | flomd: capabilities not dropped
            securityContext: {capabilities: {add: [NET_ADMIN]}}            | flomd: capabilities added
            securityContext: {readOnlyRootFilesystem: false}               | flomd: root is written to
            extraVolumes: [{name: host, hostPath: {path: /}}]              | volume host
            """)
    void reportsViolationWhenChartValuesMakeThePodInsecure(String values, String violation) {
        assertThat(RestrictedProfile.violations(server(Chart.renderValues(values))))
                .containsExactly(violation);
    }

    @ParameterizedTest
    @CsvSource({"hostPID, host PID", "hostIPC, host IPC", "automountServiceAccountToken, token"})
    void detectsInsecurePodSettings(String key, String violation) {
        PodSpec pod = Chart.renderValues("{}")
                .one(StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getSpec();
        switch (key) {
            case "hostPID" -> pod.setHostPID(true);
            case "hostIPC" -> pod.setHostIPC(true);
            default -> pod.setAutomountServiceAccountToken(true);
        }
        assertThat(RestrictedProfile.violations(pod)).containsExactly(violation);
    }

    private static PodSpec server(RenderedChart chart) {
        return chart.pods().getSpec();
    }
}
