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
        - locks.example.com
      server:
        drain-timeout: 15s
    server:
      address: 0.0.0.0
      port: 8080
    spring:
      lifecycle:
        timeout-per-shutdown-phase: 20s
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: flomd
  namespace: locking
  labels:
    app.kubernetes.io/component: server
  annotations:
    cert-manager.io/cluster-issuer: letsencrypt
spec:
  ingressClassName: nginx
  tls:
    - hosts:
        - locks.example.com
      secretName: flomd-console-tls
  rules:
    - host: locks.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: flomd
                port:
                  name: http
