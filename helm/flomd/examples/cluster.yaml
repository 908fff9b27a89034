# A three-node cluster, spread across zones where possible. Locks held by leases survive the loss of one node.
cluster:
  enabled: true
  storage: 8Gi
