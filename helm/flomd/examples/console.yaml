# Exposes the console through an Ingress, with a certificate from cert-manager.
ingress:
  enabled: true
  host: locks.example.com
  className: nginx
  tlsSecret: flomd-console-tls
  annotations:
    cert-manager.io/cluster-issuer: letsencrypt
