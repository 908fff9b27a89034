# Enables all compatible options with non-default values. It is meant for tests, not for real installations.
image:
  repository: registry.example.com/locks/flomd
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
  pullPolicy: Always
imagePullSecrets:
  - name: registry
nameOverride: locks
fullnameOverride: locks-of-everybody
config:
  flom:
    locking:
      max-resources: 3000000
      max-overtakes: 0
      time-zone: Europe/Rome
    server:
      shutdown-from: ""
  logging:
    level:
      io.flomd.discovery: debug
javaOpts: -XX:MaxRAMPercentage=60
service:
  lockPort: 28016
  httpPort: 8090
  managementPort: 8091
  type: NodePort
  nodePort: 30015
  externalTrafficPolicy: Cluster
  ipFamilyPolicy: PreferDualStack
  annotations:
    example.com/inside: "yes"
  externalAnnotations:
    example.com/inside: "no"
ingress:
  enabled: true
  host: console.example.com
  className: nginx
  tlsSecret: console-tls
  annotations:
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
tokens:
  existingSecret: tokens-of-operators
  clientTokenSecret: token-of-clients
allowedHosts:
  - locks.example.com
  - locks-of-everybody
clusterDomain: cluster.example
serviceAccount:
  name: locks
  annotations:
    example.com/team: storage
resources:
  requests:
    cpu: "1"
    memory: 1Gi
  limits:
    memory: 1Gi
preStopSeconds: 10
terminationGracePeriodSeconds: 60
podDisruptionBudget:
  enabled: true
  maxUnavailable: 1
networkPolicy:
  enabled: true
  scrapeFrom:
    - podSelector:
        matchLabels:
          app: prometheus
  adminFrom:
    - ipBlock:
        cidr: 192.0.2.0/24
  egress:
    - to:
        - podSelector:
            matchLabels:
              app: collector
      ports:
        - port: 4317
          protocol: TCP
serviceMonitor:
  enabled: true
  interval: 15s
  scrapeTimeout: 5s
  relabelings:
    - sourceLabels: [__meta_kubernetes_pod_node_name]
      targetLabel: node
  metricRelabelings:
    - sourceLabels: [__name__]
      regex: jvm_buffer_.*
      action: drop
prometheusRule:
  enabled: true
  alertLabels:
    team: storage
  thresholds:
    limits: 0.9
dashboard:
  enabled: true
  annotations:
    grafana_folder: Locks
nodeSelector:
  kubernetes.io/os: linux
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 1
        preference:
          matchExpressions:
            - key: node.kubernetes.io/lifecycle
              operator: NotIn
              values: [spot]
tolerations:
  - key: dedicated
    operator: Equal
    value: locks
    effect: NoSchedule
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: locks
priorityClassName: system-cluster-critical
extraEnv:
  - name: TZ
    value: Europe/Rome
extraVolumes:
  - name: socket
    emptyDir: {}
extraVolumeMounts:
  - name: socket
    mountPath: /run/flomd
commonLabels:
  team: storage
annotations:
  example.com/owner: storage
podLabels:
  example.com/tier: base
podAnnotations:
  example.com/note: holds every lock
tests:
  timeout: 5000
