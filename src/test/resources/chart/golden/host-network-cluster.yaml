---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: flomd
      app.kubernetes.io/instance: flomd
      app.kubernetes.io/component: server
---
apiVersion: v1
kind: Secret
metadata:
  name: flomd-nodes
  namespace: locking
  labels:
    app.kubernetes.io/component: nodes
type: Opaque
immutable: true
data:
  secret: RANDOM
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
data:
  application.yml: |
    flom:
      admin:
        operator-token-file: /etc/flomd/tokens/operator-token
      cluster:
        data-directory: /var/lib/flomd/node
        listen-address: ${FLOM_DISCOVERY_ADVERTISED_ADDRESS}
        members:
        - flomd-0=flomd-0.flomd-nodes.locking.svc.cluster.local
        - flomd-1=flomd-1.flomd-nodes.locking.svc.cluster.local
        - flomd-2=flomd-2.flomd-nodes.locking.svc.cluster.local
        port: 28016
      daemon:
        multicast-address: 239.255.0.1
        multicast-port: 28015
        unicast-address: 0.0.0.0
        unicast-port: 28015
      discovery:
        enabled: true
        service-name: locks.example.com
      http:
        allowed-hosts:
        - flomd
        - flomd.locking
        - flomd.locking.svc
        - flomd.locking.svc.cluster.local
        - ${FLOM_CLUSTER_NODE}.flomd-nodes
        - ${FLOM_CLUSTER_NODE}.flomd-nodes.locking
        - ${FLOM_CLUSTER_NODE}.flomd-nodes.locking.svc
        - ${FLOM_CLUSTER_NODE}.flomd-nodes.locking.svc.cluster.local
        - locks.example.com
      network:
        network-interface: eth0
      server:
        drain-timeout: 15s
    server:
      address: 0.0.0.0
      port: 8080
    spring:
      lifecycle:
        timeout-per-shutdown-phase: 20s
---
apiVersion: v1
kind: Service
metadata:
  name: flomd-nodes
  namespace: locking
  labels:
    app.kubernetes.io/component: nodes
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: flomd
    app.kubernetes.io/instance: flomd
    app.kubernetes.io/component: server
  ports:
    - name: nodes
      port: 28016
      targetPort: nodes
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: flomd-ready
  namespace: locking
  labels:
    app.kubernetes.io/component: nodes
spec:
  type: ClusterIP
  clusterIP: None
  selector:
    app.kubernetes.io/name: flomd
    app.kubernetes.io/instance: flomd
    app.kubernetes.io/component: server
  ports:
    - name: nodes
      port: 28016
      targetPort: nodes
      protocol: TCP
---
apiVersion: v1
kind: Pod
metadata:
  name: flomd-test
  namespace: locking
  labels:
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  serviceAccountName: flomd
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    fsGroup: 10001
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: lock
      image: flomd:VERSION
      imagePullPolicy: IfNotPresent
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      env:
        - name: LOCK_HOST
          value: flomd
        - name: LOCK_PORT
          value: '28015'
        - name: LOCK_TLS
          value: ''
        - name: HTTP_PORT
          value: '8080'
        - name: HEALTH_PORT
          value: '8080'
        - name: HTTP_TOKEN
          valueFrom:
            secretKeyRef:
              name: flomd-tokens
              key: operator-token
              optional: true
        - name: LOCK_NAME
          value: helmtest1
        - name: LOCK_TIMEOUT
          value: '10000'
      command:
        - bash
        - -c
      args:
        - |
          files/helm-test.sh
      resources:
        limits:
          memory: 1Gi
        requests:
          cpu: 100m
          memory: 384Mi
      volumeMounts:
        - mountPath: /tmp
          name: tmp
  volumes:
    - emptyDir:
        sizeLimit: 64Mi
      name: tmp
  nodeSelector:
    flomd.io/node: 'true'
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
  annotations:
    checksum/rollout: CHECKSUM
spec:
  replicas: 3
  serviceName: flomd-nodes
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: flomd
      app.kubernetes.io/instance: flomd
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/component: server
        app.kubernetes.io/instance: flomd
        app.kubernetes.io/name: flomd
      annotations:
        checksum/config: CHECKSUM
    spec:
      serviceAccountName: flomd
      automountServiceAccountToken: false
      enableServiceLinks: false
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 3630
      containers:
        - name: flomd
          image: flomd:VERSION
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          env:
            - name: FLOM_CLUSTER_NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: FLOM_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  key: secret
                  name: flomd-nodes
            - name: FLOM_DISCOVERY_ADVERTISED_ADDRESS
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
          ports:
            - name: locks
              containerPort: 28015
              hostPort: 28015
              protocol: TCP
            - name: discovery
              containerPort: 28015
              hostPort: 28015
              protocol: UDP
            - name: http
              containerPort: 8080
              hostPort: 8080
              protocol: TCP
            - name: nodes
              containerPort: 28016
              hostPort: 28016
              protocol: TCP
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
              scheme: HTTP
            failureThreshold: 300
            periodSeconds: 2
            timeoutSeconds: 2
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
              scheme: HTTP
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
              scheme: HTTP
            failureThreshold: 2
            periodSeconds: 5
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    files/await-majority.sh
                  - await-majority
                  - HTTP
                  - '8080'
                  - flomd-ready.locking.svc.cluster.local
                  - flomd-nodes.locking.svc.cluster.local
                  - '5'
                  - '3600'
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 384Mi
          volumeMounts:
            - mountPath: /config
              name: config
              readOnly: true
            - mountPath: /etc/flomd/tokens
              name: tokens
              readOnly: true
            - mountPath: /tmp
              name: tmp
            - mountPath: /var/lib/flomd
              name: data
      volumes:
        - configMap:
            name: flomd
          name: config
        - name: tokens
          secret:
            optional: true
            secretName: flomd-tokens
        - emptyDir:
            sizeLimit: 64Mi
          name: tmp
      nodeSelector:
        flomd.io/node: 'true'
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: server
                  app.kubernetes.io/instance: flomd
                  app.kubernetes.io/name: flomd
              topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: server
              app.kubernetes.io/instance: flomd
              app.kubernetes.io/name: flomd
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 4Gi
