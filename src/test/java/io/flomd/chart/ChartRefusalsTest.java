package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the chart rejects invalid values with a message that names the key. */
class ChartRefusalsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 1                                          | replicas
            replicaCount: one                                    | /replicaCount
            replicaCount: -1                                     | /replicaCount
            cluster: {majorityWaitSeconds: -1}                   | /cluster/majorityWaitSeconds
            image: {pullPolicy: Sometimes}                       | /image/pullPolicy
            image: {digest: abc}                                 | /image/digest
            image: {repo: flomd}                                 | repo
            imagePullSecrets: [registry]                         | /imagePullSecrets/0
            service: {lockPort: 70000}                           | /service/lockPort
            service: {lockPort: "28015"}                         | /service/lockPort
            service: {httpPort: 0}                               | /service/httpPort
            service: {type: ExternalName}                        | /service/type
            service: {port: 1}                                   | port
            service: {loadBalancerSourceRanges: [everybody]}     | /service/loadBalancerSourceRanges/0
            service: {annotations: {a: 1}}                       | /service/annotations/a
            discovery: {mode: multicast}                         | /discovery/mode
            discovery: {multicastAddress: 192.0.2.1}             | /discovery/multicastAddress
            discovery: {networkInterface: abcdefghijklmnop}      | /discovery/networkInterface
            config: flom                                         | /config
            config: {"flom[daemon].unicast-port": 1}             | flom[daemon].unicast-port
            config: {flom: {server: {first-message-timeout: 10}}}       | /config/flom/server/first-message-timeout
            config: {flom: {server: {first-message-timeout: "10"}}}     | /config/flom/server/first-message-timeout
            config: {flom: {server: {firstMessageTimeout: 5000}}}       | /config/flom/server/firstMessageTimeout
            config: {flom: {server: {first_message_timeout: "+5000"}}}  | /config/flom/server/first_message_timeout
            config: {flom: {server: {max-connections: 1.500}}}          | max-connections': value must be 'auto, or a whole number without separators
            config: {flom: {daemon: {unicast-adress: 0.0.0.0}}}         | at '/config/flom/daemon': additional properties 'unicast-adress' not allowed
            config: {flom: {deamon: {lifespan: 1}}}                     | at '/config/flom': additional properties 'deamon' not allowed
            config: {flom: {daemon.livespan: 1}}                        | at '/config/flom': additional properties 'daemon.livespan' not allowed
            config: {flom.daemon.livespan: 1}                           | at '/config': additional properties 'flom.daemon.livespan' not allowed
            config: {flom.daemon: {livespan: 1}}                        | at '/config/flom.daemon': additional properties 'livespan' not allowed
            config: {flom: {locking: {max-overtakes: -2}}}              | max-overtakes': minimum: got -2, want -1
            config: {flom: {locking: {maxOvertakes: many}}}             | maxOvertakes': value must be 'a whole number without separators
            config: {flom.locking.max-overtakes: many}                  | flom.locking.max-overtakes': value must be 'a whole number without separators
            config: {flom: {locking: {max-resources: atuo}}}            | max-resources': value must be 'auto, or a whole number without separators
            config: {flom: {tls: {check-peer-id: maybe}}}               | check-peer-id
            config: {flom: {lease: {MAX_TTL: 7}}}                       | MAX_TTL': value must be 'a time with its unit, such as 10s
            image: {tag: 1.20}                                   | /image/tag': value must be 'a string: put it in quotes
            extraEnv: [{name: A, value: 0123}]                   | /extraEnv/0/value': value must be 'a string: put it in quotes
            podLabels: {a: yes}                                  | /podLabels/a': value must be 'a string: put it in quotes
            config: {flom: {admin: {reader-token: 12345678901234567890}}}    | reader-token': value must be 'a string: put it in quotes
            config: {flom: {admin: {operatorToken: 0123456701234567012}}}    | operatorToken': value must be 'a string: put it in quotes
            config: {flom: {cluster: {secret: 12345678901234567890}}}        | secret': value must be 'a string: put it in quotes
            config: {flom: {cluster: {bundle: 007}}}                         | bundle': value must be 'a string: put it in quotes
            config: {flom: {locking: {time-zone: no}}}                       | time-zone': value must be 'a string: put it in quotes
            config: {flom: {metrics: {resources: [yes]}}}                    | resources/0': value must be 'a string: put it in quotes
            config: {server: {ssl: {key-store-password: 0123}}}              | key-store-password': value must be 'a string: put it in quotes
            allowedHosts: locks.example.com                      | /allowedHosts
            allowedHosts: [two words]                            | /allowedHosts/0
            clusterDomain: ""                                    | /clusterDomain
            clusterDomain: .local                                | /clusterDomain
            config: {flom: {http: {idle-timeout: 10}}}           | /config/flom/http/idle-timeout
            serviceMonitor: {interval: 30}                       | /serviceMonitor/interval
            serviceMonitor: {scrapeTimeout: "10"}                | /serviceMonitor/scrapeTimeout
            serviceAccount: {automount: true}                    | automount
            readinessProbe: {httpGet: {}}                        | httpGet
            livenessProbe: {periodSeconds: 0}                    | /livenessProbe/periodSeconds
            preStopSeconds: 5s                                   | /preStopSeconds
            podDisruptionBudget: {maxUnavailable: 50%}           | /podDisruptionBudget/maxUnavailable
            networkPolicy: {enabled: "yes"}                      | /networkPolicy/enabled
            networkPolicy: {lockFrom: [{pods: all}]}             | /networkPolicy/lockFrom/0
            serviceMonitor: {interval: often}                    | /serviceMonitor/interval
            prometheusRule: {thresholds: {heap: 85}}             | /prometheusRule/thresholds/heap
            prometheusRule: {runbookUrl: alerts.md}              | /prometheusRule/runbookUrl
            dashboard: {labels: [grafana]}                       | /dashboard/labels
            extraEnv: {TZ: UTC}                                  | /extraEnv
            extraVolumeMounts: [{name: a}]                       | mountPath
            affinity: {zone: a}                                  | zone
            tests: {timeout: 0}                                  | /tests/timeout
            """)
    void schemaRejectsInvalidValues(String values, String key) {
        assertThatThrownBy(() -> Chart.renderValues(values))
                .hasMessageContaining("values don't meet the specifications of the schema")
                .hasMessageContaining(key);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicaCount: 2                                      | replicaCount: cannot run 2 pods: each would have its own lock table
            replicaCount: 3                                      | could grant the same lock. Use 0 or 1
            {discovery: {mode: hostNetwork}, networkPolicy: {enabled: true}} | networkPolicy.enabled: a NetworkPolicy does not apply to a pod that uses host networking
            {service: {type: NodePort}, networkPolicy: {enabled: lockPort}} | networkPolicy.enabled: lockPort cannot be used with service.type NodePort
            {service: {type: NodePort}, networkPolicy: {lockFrom: []}} | networkPolicy.lockFrom: has no effect here. Set networkPolicy.enabled to true
            networkPolicy: {adminFrom: [{podSelector: {}}]}      | networkPolicy.adminFrom: has no effect here. Set networkPolicy.enabled to true
            config: {cluster: {restart-grace: 10m}}              | config.cluster.restart-grace has no effect: write it as config.flom.cluster.restart-grace
            config: {server.drainTimeout: 0s}                    | write it as config.flom.server.drain-timeout
            config: {flomd: {access: {rules: [deny]}}}           | write it as config.flom.access.rules
            podSecurityContext: null                             | podSecurityContext: null would not remove the defaults. Set single keys to null
            securityContext: null                                | securityContext: null would not remove the defaults
            resources: null                                      | resources: null would not remove the defaults
            image: {repository: "a.example:5000/flomd:1.3.0"}    | image.repository: a.example:5000/flomd:1.3.0 includes a tag or a digest. Move it to image.tag
            {preStopSeconds: 20, terminationGracePeriodSeconds: 29} | terminationGracePeriodSeconds: 29 leaves no time to shut down. It must be at least preStopSeconds (20) + 10
            ingress: {enabled: true}                             | ingress.host: must not be empty. Set it to a host name
            {ingress: {enabled: true, host: a.b}, networkPolicy: {enabled: true}} | networkPolicy.adminFrom: must not be empty, or the ingress controller
            {tls: {issuer: ca}, ingress: {enabled: true, host: a.b, tlsSecret: flomd-tls}} | ingress.tlsSecret: flomd-tls is also the Secret of the certificate for the lock port
            {tls: {existingSecret: s}, ingress: {enabled: true, host: a.b, tlsSecret: s, annotations: {cert-manager.io/issuer: ca}}} | ingress.tlsSecret: s is also the Secret
            {cluster: {enabled: true}, updateStrategy: {rollingUpdate: {maxUnavailable: 2}}} | maxUnavailable: with 2, several nodes may stop together
            service: {httpPort: 28015}                           | service.httpPort: port 28015 is already used by service.lockPort
            service: {managementPort: 8080}                      | service.managementPort: port 8080 is already used by service.httpPort
            service: {nodePort: 30015}                           | service.nodePort: cannot be used with service.type ClusterIP
            enabled: false                                       | enabled: false has no effect here
            fullnameOverride: 7-locks                            | 7-locks: not a valid Service name. It must start with a letter
            config: {flom: {server: {drain-timeout: 300s}}}      | config.flom.server.drain-timeout: Kubernetes would kill the pod before 300s have elapsed. The maximum is 15s, which is terminationGracePeriodSeconds (30)
            config: {flom.server.drain-timeout: 15001ms}         | config.flom.server.drain-timeout: Kubernetes would kill the pod before 15001ms have elapsed
            config: {flom: {server: {drainTimeout: PT1M}}}       | config.flom.server.drain-timeout: Kubernetes would kill the pod before PT1M have elapsed
            config: {server: {ssl: {bundle: a, client-auth: need}}} | config.server.ssl.client-auth: need would reject the Kubernetes probes
            config: {management.endpoints.web.base-path: /}      | config.management.endpoints.web.base-path: cannot be set here; the probes use paths under /actuator
            {tls: {existingSecret: a}, config: {flom: {tls: {certificate: /a}}}} | config.flom.tls.certificate: cannot be set here; the chart takes it from the Secret of tls.existingSecret
            {cluster: {enabled: true}, config: {flom: {cluster: {port: 1}}}} | config.flom.cluster.port: cannot be set here; set cluster.port
            extraEnv: [{name: SERVER_PORT, value: "1"}]          | extraEnv: SERVER_PORT: cannot be set here; set service.httpPort
            extraEnv: [{name: FLOM_DAEMON_UNICASTPORT, value: "1"}] | extraEnv: FLOM_DAEMON_UNICASTPORT: cannot be set here; set service.lockPort
            {javaOpts: -Xint, extraEnv: [{name: JAVA_OPTS, value: a}]} | extraEnv: JAVA_OPTS is already in use. Choose a different name
            extraVolumes: [{name: tmp, emptyDir: {}}]            | extraVolumes: tmp is already in use
            extraVolumeMounts: [{name: a, mountPath: /config/}]  | extraVolumeMounts: /config is already in use. Choose a different mountPath
            extraObjects: [text]                                 | extraObjects: "text" is not a Kubernetes object
            service: {loadBalancerSourceRanges: [192.0.2.0/24]}  | service.loadBalancerSourceRanges: cannot be used with service.type ClusterIP
            discovery: {serviceName: production}                 | discovery.serviceName: production has no effect without multicast discovery
            discovery: {mode: hostNetwork, serviceName: a_b}     | is invalid. Use the form of a host name
            config: {flom.discovery.service-name: production}    | set discovery.serviceName instead
            podDisruptionBudget: {maxUnavailable: 2}             | podDisruptionBudget.maxUnavailable: evicting 2 pods would leave no majority. The maximum is 1
            {cluster: {enabled: true, nodes: 5}, podDisruptionBudget: {maxUnavailable: 3}} | evicting 3 pods would leave no majority. The maximum is 2
            commonLabels: {app.kubernetes.io/component: locks}   | commonLabels: app.kubernetes.io/component is reserved
            podLabels: {app.kubernetes.io/component: locks}      | podLabels: app.kubernetes.io/component is reserved
            config: {flom: {daemon: {unicast-port: 1}}}          | config.flom.daemon.unicast-port: cannot be set here; set service.lockPort instead
            config: {flom.daemon.unicast-port: 1}                | config.flom.daemon.unicast-port: cannot be set here; set service.lockPort instead
            config: {flom: {daemon.unicast-port: 1}}             | config.flom.daemon.unicast-port: cannot be set here; set service.lockPort instead
            config: {server.port: 1}                             | config.server.port: cannot be set here; set service.httpPort instead
            config: {flom: {daemon: {unicastPort: 1}}}           | config.flom.daemon.unicast-port: cannot be set here; set service.lockPort instead
            config: {flom: {daemon: {multicast_port: 1}}}        | config.flom.daemon.multicast-port: cannot be set here; set discovery.multicastPort
            config: {flom: {daemon: {multicast-address: 239.1.1.1}}} | config.flom.daemon.multicast-address: cannot be set here; set discovery.multicastAddress
            config: {flom: {discovery: {enabled: true}}}         | config.flom.discovery.enabled: cannot be set here; set discovery.mode
            config: {flom: {discovery: {advertised-address: a}}} | config.flom.discovery.advertised-address: cannot be set here; set discovery.advertisedAddress
            discovery: {mode: hostNetwork, advertisedAddress: hostip} | discovery.advertisedAddress: "hostip" is invalid
            discovery: {mode: hostNetwork, advertisedAddress: "192.0.2.1:28015"} | Use interface, hostIP, an IP address or a host name
            discovery: {mode: hostNetwork, advertisedAddress: "192.0.2.256"} | "192.0.2.256" is invalid
            discovery: {mode: hostNetwork, advertisedAddress: "192.0.2"} | "192.0.2" is invalid
            discovery: {mode: hostNetwork, advertisedAddress: "0.0.0.0"} | clients cannot connect to 0.0.0.0. Use interface
            discovery: {mode: hostNetwork, advertisedAddress: "::"} | clients cannot connect to ::. Use interface
            discovery: {mode: hostNetwork, advertisedAddress: "status.hostIP"} | status.hostIP would be announced as a host name. Use hostIP
            discovery: {advertisedAddress: hostIP} | discovery.advertisedAddress: hostIP has no effect
            cluster: {paused: true, enabled: false} | cluster.paused: true is allowed only for a persistent single server
            cluster: {paused: true, enabled: true} | cluster.paused: true is allowed only for a persistent single server
            config: {flom: {network: {networkInterface: a}}}     | config.flom.network.network-interface: cannot be set here; set discovery.networkInterface
            config: {flom: {http: {allowedHosts: a}}}            | config.flom.http.allowed-hosts: cannot be set here; set allowedHosts
            config: {server: {port: 1}}                          | config.server.port: cannot be set here; set service.httpPort
            config: {management: {server: {port: 1}}}            | config.management.server.port: cannot be set here; set service.managementPort
            config: {spring: {lifecycle: {timeout-per-shutdown-phase: 1s}}} | timeout-per-shutdown-phase: cannot be set here; set terminationGracePeriodSeconds
            """)
    void templatesRejectConflictingValues(String values, String message) {
        assertThatThrownBy(() -> Chart.renderValues(values)).hasMessageContaining(message);
    }

    /** The schema must not reject a spelling that the server would accept. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{flom: {locking: {max-overtakes: 7}}}",
                "{flom: {locking: {max_overtakes: 7}}}",
                "{flom: {locking: {maxOvertakes: 7}}}",
                "{flom: {locking: {maxovertakes: '7'}}}",
                "{FLOM: {LOCKING: {MAX_OVERTAKES: 7}}}",
                "{flom: {locking: {max-overtakes: '${OVERTAKES:7}'}}}",
                "{flom: {locking.max-overtakes: 7}}",
                "{flom.locking: {max-overtakes: 7}}",
                "{flom.locking.max-overtakes: 7}"
            })
    void acceptsAlternativeSpellingsOfConfigKeys(String config) {
        assertThat(String.valueOf(
                        Chart.renderValues("config: " + config).plain().get("ConfigMap/flomd")))
                .containsPattern("(?i)max[-_]?overtakes: .*7");
    }

    @Test
    void acceptsConfigValuesCopiedFromDefaultApplicationYml() {
        Map<String, Object> all = Yamls.load(Chart.read(Path.of("application.yml")));
        Map<String, Object> flom = Yamls.map(all.get("flom"));
        // Remove these sections, because they contain settings that the chart manages itself and does not let the user
        // set.
        flom.keySet().removeAll(List.of("daemon", "discovery", "network", "http"));
        assertThat(String.valueOf(Chart.renderValues(Yamls.dump(Map.of("config", Map.of("flom", flom))))
                        .plain()
                        .get("ConfigMap/flomd")))
                .contains("max-timestamp-elements: auto");
    }

    @Test
    void acceptsUnusualButValidValues() {
        String values = """
                preStopSeconds: 20
                terminationGracePeriodSeconds: 30
                config:
                  flom:
                    daemon: {unicast-address: "::", lifespan: -1}
                    server: {first-message-timeout: 2s, node-id: 5}
                    admin: {reader-token: "12345678901234567890", operator-token: }
                    metrics: {resources: ["yes"]}
                  spring: {ssl: {bundle: {pem: {nodes: {keystore: {private-key-password: "0123"}}}}}}
                  server: {address: "::"}
                  logging: {level: {io.flomd.server: debug}}
                """;
        assertThat(String.valueOf(Chart.renderValues(values).plain().get("ConfigMap/flomd")))
                .contains("unicast-address: '::'", "private-key-password: \"0123\"")
                .contains("timeout-per-shutdown-phase: 5s")
                .contains("io.flomd.server: debug");
    }
}
