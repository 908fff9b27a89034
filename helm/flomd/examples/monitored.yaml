# Adds scraping and alerts for the Prometheus Operator, and a Grafana dashboard.
serviceMonitor:
  enabled: true
  labels:
    release: prometheus
prometheusRule:
  enabled: true
  labels:
    release: prometheus
  runbookUrl: https://runbooks.example.com/flomd
dashboard:
  enabled: true
