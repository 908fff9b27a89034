# Restricts locking, scraping and administration to specific peers, and protects the pod from eviction.
tls:
  issuer: locks-ca
  clientsSecret: flomd-clients
service:
  managementPort: 8081
networkPolicy:
  enabled: true
  lockFrom:
    - namespaceSelector:
        matchLabels:
          flomd.io/client: "true"
  scrapeFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  adminFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: operations
podDisruptionBudget:
  enabled: true
