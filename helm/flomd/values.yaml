# -- Condition for a chart that has this one among its dependencies: `condition: flomd.enabled`.
enabled: true

# Values that a chart with several others gives to all of them.
global:
  # -- Registry of all images. It replaces the one of `image`.
  imageRegistry: ""
  # -- More Secrets for pulling images: names, or a list of `name: …`.
  imagePullSecrets: []
  # -- Storage class of all volumes that have none of their own.
  storageClass: ""

# -- Whether the service runs: 1, or 0 to switch it off, also all pods of a cluster. More is refused: the lock table lives
# in the memory of one process, and two of them would grant the same lock twice.
replicaCount: 1

cluster:
  # -- Run pods with one lock table on their disks, which survives the loss of a pod.
  enabled: false
  # -- Number of pods: 3 survive the loss of one, 5 of two, 7 of three; 1 keeps leases and counters over its own restart.
  # src/docs/cluster.md says how to change it later.
  nodes: 3
  # -- TCP port on which the pods talk to each other.
  port: 28016
  # -- Name of a Secret whose key `secret` has the common secret of the pods, at least 16 characters. Empty: the chart makes
  # one at the installation and keeps it. Tools that render the chart without the cluster, as Argo CD does, need a name here.
  secretName: ""
  # -- Seconds for which a terminating pod keeps running while the majority needs it; 0 for no wait. They are added to the
  # grace period of the pod, so a sidecar that ignores SIGTERM delays each stop by this time.
  majorityWaitSeconds: 3600
  # -- Keep the volumes when the release is uninstalled, or its StatefulSet deleted.
  keepVolumes: true
  # -- Size of each pod's volume. The runbook FlomdDiskNearFull says how to change it later.
  storage: 4Gi
  # -- Storage class of the volumes; empty for the cluster's default. A lock waits for the disks: use fast ones.
  storageClass: ""

image:
  # -- Registry that the image was pushed to, such as registry.example.com; empty if `repository` has it.
  registry: ""
  # -- Name of the image, also with its registry in front.
  repository: flomd
  # -- Tag; empty for the chart's appVersion.
  tag: ""
  # -- Digest as sha256:…; replaces the tag.
  digest: ""
  # -- When the node pulls the image: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# -- Secrets for pulling the image, as a list of `name: …`.
imagePullSecrets: []

# -- Replaces the chart's name in names and labels.
nameOverride: ""

# -- Replaces the whole name of every object.
fullnameOverride: ""

# -- Settings of the service, as in its application.yml: keys below `flom`, `logging`, `management`, `spring`, and so on.
# The chart refuses unknown keys below `flom`, values that they do not allow, and settings that other values of the chart
# decide (ports, discovery). Write numbers without separators, because Helm reads 60.000 as 60. Put texts that look like
# numbers, such as a token of digits, in quotes.
config: {}

tokens:
  # -- Name of a Secret whose key `operator-token` has the token with which clients may see and end locks over HTTP. Empty:
  # the chart makes one at the installation and keeps it, with the tokens of `config.flom.admin`. Tools that render the
  # chart without the cluster, as Argo CD does, would change the token each time: name a Secret for them.
  existingSecret: ""

tls:
  # -- Name of a Secret with `tls.crt`, `tls.key` and `ca.crt`, as cert-manager makes it. Clients then need TLS and a
  # certificate of the authority in `ca.crt`. The service takes changed files without a restart.
  existingSecret: ""
  # -- Name of an issuer of cert-manager, which then makes this Secret.
  issuer: ""
  # -- Kind of the issuer: Issuer or ClusterIssuer.
  issuerKind: Issuer

# -- Options of the JVM, such as -Xlog:gc.
javaOpts: ""

discovery:
  # -- Whether clients can find the service by multicast. `none`: no, they use its name; pod networks carry no multicast.
  # `hostNetwork`: yes, each pod runs in its host's network and takes the ports there, so no two pods share a host.
  mode: none
  # -- Multicast group for the clients' queries.
  multicastAddress: 239.255.0.1
  # -- UDP port for the clients' queries.
  multicastPort: 28015
  # -- Interface of the host on which the service joins the group; empty for all. Hosts have an interface for each pod:
  # name the one that clients use.
  networkInterface: ""

service:
  # -- TCP port for locks, of the pod and of the Service.
  lockPort: 28015
  # -- TCP port for HTTP (lock view, health, meters), of the pod and of the Service.
  httpPort: 8080
  # -- Separate TCP port for health and meters, so that clients can reach these without the lock view; 0 for none.
  managementPort: 0
  # -- Which clients can take locks. `ClusterIP`: those inside the cluster. `LoadBalancer` or `NodePort`: also those
  # outside, through a second Service called …-external, which has only the lock port, not HTTP.
  type: ClusterIP
  # -- Port on the nodes for the type NodePort or LoadBalancer; 0 for any free one.
  nodePort: 0
  # -- Class of the load balancer; empty for the cluster's default.
  loadBalancerClass: ""
  # -- Networks that the load balancer accepts, such as 192.0.2.0/24; empty for all.
  loadBalancerSourceRanges: []
  # -- With `Local` the service sees the addresses of clients, with `Cluster` those of nodes.
  externalTrafficPolicy: Local
  # -- SingleStack, PreferDualStack or RequireDualStack; empty for the cluster's default.
  ipFamilyPolicy: ""
  # -- Annotations of the internal Service.
  annotations: {}
  # -- Annotations of the external Service, from which cloud providers read their settings.
  externalAnnotations: {}

ingress:
  # -- Make an Ingress for the console and the API, with TLS. Clients need a token there.
  enabled: false
  # -- Its host name, such as locks.example.com. HTTP accepts it without an entry in allowedHosts.
  host: ""
  # -- Its class; empty for the cluster's default.
  className: ""
  # -- Name of the Secret with its certificate, which cert-manager may make; empty for the certificate of the controller.
  tlsSecret: ""
  # -- Its annotations, such as `cert-manager.io/cluster-issuer`.
  annotations: {}

# -- More host names that HTTP accepts, beside the names of the Service, that of the ingress and every IP address. Refusing
# all others keeps web pages from reading locks under their own name.
allowedHosts: []

# -- Domain of the cluster, the end of the Service's longest name.
clusterDomain: cluster.local

serviceAccount:
  # -- Make a ServiceAccount. It gets no token: the service never talks to Kubernetes.
  create: true
  # -- Its name; empty for the name of the release, or `default` where none is made.
  name: ""
  # -- Its annotations.
  annotations: {}

# -- Resources of the pod. There is no CPU limit on purpose: throttling delays every lock. Memory is requested in full,
# because Kubernetes first evicts pods that use more than they request. With this much a single server holds 50,000
# locks, and a cluster half as many; src/docs/configuration.md says what others need.
resources:
  requests:
    cpu: 100m
    memory: 1Gi
  limits:
    memory: 1Gi

startupProbe:
  # -- Seconds between checks while the service starts.
  periodSeconds: 2
  # -- Seconds that an answer may take.
  timeoutSeconds: 2
  # -- Failures after which the start has failed. A node with a large table on a busy host may need minutes.
  failureThreshold: 300

livenessProbe:
  # -- Seconds between checks that the process is alive. A restart ends every lock, so give the process time.
  periodSeconds: 10
  # -- Seconds that an answer may take.
  timeoutSeconds: 5
  # -- Failures in a row after which the container restarts.
  failureThreshold: 6

readinessProbe:
  # -- Seconds between checks that clients can be served.
  periodSeconds: 5
  # -- Seconds that an answer may take.
  timeoutSeconds: 2
  # -- Failures in a row after which the pod gets no new clients.
  failureThreshold: 2

# -- Seconds between the pod's removal from the Service and the signal to stop, so that no new client reaches a pod that
# stops.
preStopSeconds: 5

# -- Seconds that a pod may take to stop, preStopSeconds included. Holders of locks may finish until 10 seconds before
# the end. Meanwhile no new client is served, here or in the next pod.
terminationGracePeriodSeconds: 30

# -- Security context of the pod.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile:
    type: RuntimeDefault

# -- Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL

podDisruptionBudget:
  # -- Delay drains of the node, because an eviction ends every lock. A drain then waits until an administrator deletes
  # the pod. A cluster always has a budget.
  enabled: false
  # -- Pods that may be evicted at a time. 0 means none of a single server, and one of a cluster. A majority has to stay.
  maxUnavailable: 0

networkPolicy:
  # -- Allow only connections from the peers below, and none from the service except those in `egress`. The network
  # plugin of the cluster must support this. Not with discovery.mode hostNetwork.
  enabled: false
  # -- Peers that may lock, as in a NetworkPolicy's `from`. The default is all pods of the release's namespace. Clients
  # outside need an `ipBlock`. An empty list allows no client.
  lockFrom:
    - podSelector: {}
  # -- Peers that may scrape health and meters, on managementPort; without such a port, on httpPort. Empty: with
  # serviceMonitor.enabled the pods of the Prometheus operator, else none.
  scrapeFrom: []
  # -- Peers that may reach httpPort, with the console and the API, such as the controller of the ingress. They also need a
  # token there.
  adminFrom: []
  # -- Connections that the service may open, as in a NetworkPolicy's `egress`, for example those of added agents.
  egress: []

serviceMonitor:
  # -- Have the Prometheus operator scrape the meters.
  enabled: false
  # -- Time between scrapes.
  interval: 30s
  # -- Limit of a scrape.
  scrapeTimeout: 10s
  # -- Labels by which the Prometheus finds it.
  labels: {}
  # -- Relabelings of the target.
  relabelings: []
  # -- Relabelings of the series.
  metricRelabelings: []

prometheusRule:
  # -- Make the alerts of src/docs/runbooks for the Prometheus operator.
  enabled: false
  # -- Labels by which the Prometheus finds it.
  labels: {}
  # -- Labels of every alert.
  alertLabels: {}
  # -- URL at which you publish the folder src/docs/runbooks. Each alert then links to ALERT.md below it. If it is empty, alerts have no links.
  runbookUrl: ""
  # -- Matchers of this release's series; empty for those of its ServiceMonitor, namespace and job.
  selector: ""
  thresholds:
    # -- Share of a limit in use beyond which FlomdResourcesNearLimit and FlomdConnectionsNearLimit fire.
    limits: 0.8
    # -- Seconds of waiting beyond which FlomdWaitTooLong fires.
    waitSeconds: 600
    # -- Seconds of holding beyond which FlomdHoldTooLong fires.
    holdSeconds: 86400
    # -- Requests in the longest line beyond which FlomdLineTooLong fires.
    lineWaiters: 100
    # -- Share of the heap that is in use after a collection beyond which FlomdMemoryNearLimit fires.
    heap: 0.85
    # -- Clients that vanished, or whose connection was reset, within 15 minutes beyond which FlomdClientsVanish fires.
    vanished: 5
    # -- Connections ended for bad messages within 15 minutes beyond which FlomdBadMessages fires.
    badMessages: 10
    # -- Requests that were refused within 15 minutes, by access rules or over HTTP, beyond which FlomdRefusals fires.
    refusals: 20
    # -- Seconds to the end of a certificate below which FlomdCertificateExpires and FlomdNodeCertificateExpires fire.
    certificateSeconds: 1209600
    # -- Seconds of shutting down beyond which FlomdDrainStuck fires.
    drainSeconds: 300

dashboard:
  # -- Make a ConfigMap with a Grafana dashboard.
  enabled: false
  # -- Labels by which Grafana's sidecar finds it.
  labels:
    grafana_dashboard: "1"
  # -- Annotations, such as the folder in Grafana.
  annotations: {}

# -- Node labels that the pod needs.
nodeSelector: {}

# -- Affinity of the pod.
affinity: {}

# -- Taints that the pod tolerates.
tolerations: []

# -- Topology spread of the pods, which are counted by the labels of the chart unless a constraint has a selector. Empty:
# the nodes of a cluster spread over zones where they can.
topologySpreadConstraints: []

# -- Priority class of the pod. Choose a high one, because other programs wait for its locks.
priorityClassName: ""

# -- Environment variables, as a list of `name: …`, `value: …` or `valueFrom: …`.
extraEnv: []

# -- Sources of environment variables, as a list of `secretRef: …` or `configMapRef: …`.
extraEnvFrom: []

# -- Volumes of the pod.
extraVolumes: []

# -- Mounts of these volumes in the container.
extraVolumeMounts: []

# -- Containers that run before the service starts.
initContainers: []

# -- Containers beside the service.
extraContainers: []

# -- More objects of the release, each as an object or as a text; templates in them are rendered.
extraObjects: []

# -- How Kubernetes replaces pods after a change, one after the other: `type: OnDelete` waits until you delete them.
updateStrategy:
  type: RollingUpdate

# -- Labels of every object.
commonLabels: {}

# -- Annotations of the StatefulSet.
annotations: {}

# -- Labels of the pod.
podLabels: {}

# -- Annotations of the pod.
podAnnotations: {}

tests:
  # -- Milliseconds that `helm test` waits for its lock.
  timeout: 10000
