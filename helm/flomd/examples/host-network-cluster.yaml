# A three-node cluster with host networking. External clients discover the nodes by multicast.
cluster:
  enabled: true
discovery:
  mode: hostNetwork
  # Give the clients the same name, as ServiceName in flom.conf.
  serviceName: locks.example.com
  networkInterface: eth0
  # Add this line if original FLoM clients cannot reach a host's primary address:
  # advertisedAddress: interface
# Run only on hosts that are in the clients' network.
nodeSelector:
  flomd.io/node: "true"
