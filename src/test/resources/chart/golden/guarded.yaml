---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: flomd
      app.kubernetes.io/instance: flomd
      app.kubernetes.io/component: server
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: flomd
              app.kubernetes.io/instance: flomd
              app.kubernetes.io/component: test
      ports:
        - port: locks
          protocol: TCP
        - port: http
          protocol: TCP
        - port: management
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              flomd.io/client: 'true'
      ports:
        - port: locks
          protocol: TCP
        - port: http
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: management
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: operations
      ports:
        - port: http
          protocol: TCP
        - port: management
          protocol: TCP
  egress: []
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
spec:
  maxUnavailable: 0
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: flomd
      app.kubernetes.io/instance: flomd
      app.kubernetes.io/component: server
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
        clients-file: /etc/flomd/clients/clients
        operator-token-file: /etc/flomd/tokens/operator-token
      daemon:
        unicast-address: 0.0.0.0
        unicast-port: 28015
      discovery:
        enabled: false
      http:
        allowed-hosts:
        - flomd
        - flomd.locking
        - flomd.locking.svc
        - flomd.locking.svc.cluster.local
      server:
        drain-timeout: 15s
      tls:
        certificate: /etc/flomd/tls/tls.crt
        client-auth: token
        private-key: /etc/flomd/tls/tls.key
    management:
      server:
        address: 0.0.0.0
        port: 8081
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
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: flomd
    app.kubernetes.io/instance: flomd
    app.kubernetes.io/component: server
  ports:
    - name: locks
      port: 28015
      targetPort: locks
      protocol: TCP
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
      appProtocol: https
    - name: management
      port: 8081
      targetPort: management
      protocol: TCP
      appProtocol: https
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
          value: --tls-ca-certificate=/etc/flomd/tls/ca.crt
        - name: HTTP_PORT
          value: ''
        - name: HEALTH_PORT
          value: ''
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
        - mountPath: /etc/flomd/tls
          name: tls
          readOnly: true
        - mountPath: /tmp
          name: tmp
  volumes:
    - name: tls
      secret:
        secretName: flomd-tls
    - emptyDir:
        sizeLimit: 64Mi
      name: tmp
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
  replicas: 1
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
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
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
            - name: FLOM_SHOW_URL
              value: https://127.0.0.1:8080
            - name: FLOM_CLUSTER_MEMBERS
              value: flomd-0=127.0.0.1:0
            - name: FLOM_CLUSTER_DATADIRECTORY
              value: /var/lib/flomd/node
            - name: FLOM_CLUSTER_NODE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: locks
              containerPort: 28015
              protocol: TCP
            - name: http
              containerPort: 8080
              protocol: TCP
            - name: management
              containerPort: 8081
              protocol: TCP
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
              scheme: HTTPS
            failureThreshold: 300
            periodSeconds: 2
            timeoutSeconds: 2
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
              scheme: HTTPS
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: management
              scheme: HTTPS
            failureThreshold: 2
            periodSeconds: 5
            timeoutSeconds: 2
          lifecycle:
            preStop:
              sleep:
                seconds: 5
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
            - mountPath: /etc/flomd/tls
              name: tls
              readOnly: true
            - mountPath: /etc/flomd/clients
              name: clients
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
        - name: tls
          secret:
            secretName: flomd-tls
        - name: clients
          secret:
            secretName: flomd-clients
        - emptyDir:
            sizeLimit: 64Mi
          name: tmp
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
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
spec:
  secretName: flomd-tls
  issuerRef:
    name: locks-ca
    kind: Issuer
  commonName: flomd
  dnsNames:
    - flomd
    - flomd.locking
    - flomd.locking.svc
    - flomd.locking.svc.cluster.local
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
