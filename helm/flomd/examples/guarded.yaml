# Restricts locking, scraping and administration to specific peers, and protects the pod from eviction.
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
