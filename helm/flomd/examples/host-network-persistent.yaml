# A cluster of one node with host networking. External clients discover it by multicast.
cluster:
  enabled: true
  nodes: 1
discovery:
  mode: hostNetwork
  # Give the clients the same name, as ServiceName in flom.conf.
  serviceName: locks.example.com
  networkInterface: eth0
  # Clients connect to the host's address in their own network, which need not be its primary address.
  # Firewalls must allow that address.
  advertisedAddress: interface
# Pin the pod to one host, because clients may be configured with its address.
nodeSelector:
  flomd.io/node: "true"
# Scraping and alerts require the Prometheus Operator.
serviceMonitor:
  enabled: true
prometheusRule:
  enabled: true
