# A single server with host networking. External clients discover it by multicast.
discovery:
  mode: hostNetwork
  # Give the clients the same name, as ServiceName in flom.conf.
  serviceName: locks.example.com
  networkInterface: eth0
  # Add this line if original FLoM clients cannot reach a host's primary address:
  # advertisedAddress: interface
# Pin the pod to one host, because clients may be configured with its address.
nodeSelector:
  flomd.io/node: "true"
# Scraping and alerts require the Prometheus Operator.
serviceMonitor:
  enabled: true
prometheusRule:
  enabled: true
