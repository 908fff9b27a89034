# What the alerts of a cluster say, for promtool: each fires when it should, and only then.
rule_files:
  - rules.yaml
evaluation_interval: 30s
tests:
  # A majority is gone.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_leader_known{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x4 0x10'
      - series: 'flom_cluster_leader_known{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '1x4 0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: FlomdNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'The flomd cluster has no leader'
              description: 'No client can take a lock until a majority of the nodes can reach each other.'
  # One node does not reach the others.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_leader_known{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x14'
      - series: 'flom_cluster_leader_known{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '1x4 0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: FlomdNoLeader
        exp_alerts: []
  # Two of three take clients.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_nodes_open{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '3x4 2x20'
      - series: 'flom_cluster_members{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '3x24'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x24'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '1x24'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-2"}'
        values: '1x4 0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeMissing
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'A cluster node is not accepting clients'
              description: 'One more failure may cost the cluster its quorum.'
  # A node was replaced.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_nodes_open{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '3x4 2x6 3x20'
      - series: 'flom_cluster_members{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '3x30'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x30'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '1x30'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-2"}'
        values: '1x4 0x6 1x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeMissing
        exp_alerts: []
  # One node does not keep up.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_applied{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0+100000x30'
      - series: 'flom_cluster_applied{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'A node is 2000000 log entries behind the others'
              description: 'Its clients are delayed, and it cannot take over promptly if another node fails.'
  # Scrapes are not at the same moment.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_applied{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '20000+100000x30'
      - series: 'flom_cluster_applied{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '0+100000x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeBehind
        exp_alerts: []
  # Signs of life take long.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_lease_left_seconds{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '4x4 0.5x20'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x24'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdLeaseNearEnd
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'A node is barely renewing its lease in time'
              description: 'If its lease expires, the node disconnects its clients and their locks are lost.'
  # A node that takes no clients has none to lose.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_lease_left_seconds{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0x24'
      - series: 'flom_cluster_ready{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0x24'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdLeaseNearEnd
        exp_alerts: []
  # A disk hangs for a minute.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_disk_stall_seconds{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0.25x4 30 60 0x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: FlomdNodeStalled
        exp_alerts: []
      - eval_time: 3m
        alertname: FlomdNodeStalled
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'A node is running but cannot do its work'
              description: 'Its disk hangs, or it has resigned as the leader. Its log names the cause.'
      - eval_time: 15m
        alertname: FlomdNodeStalled
        exp_alerts: []
  # A leader resigns.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_resignations_total{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0x4 1x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: FlomdNodeStalled
        exp_alerts: []
      - eval_time: 3m
        alertname: FlomdNodeStalled
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'A node is running but cannot do its work'
              description: 'Its disk hangs, or it has resigned as the leader. Its log names the cause.'
      - eval_time: 15m
        alertname: FlomdNodeStalled
        exp_alerts: []
  # A quarter of a gigabyte is left.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_disk_free_bytes{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '268435456x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: FlomdDiskNearFull
        exp_alerts:
          - exp_labels:
              severity: critical
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: '256MiB of disk space is left on a node'
              description: 'The node will stop when its disk is full.'
  # A whole one.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_disk_free_bytes{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1073741824x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: FlomdDiskNearFull
        exp_alerts: []
  # Somebody forgot the settings.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_members_differ{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 20m
        alertname: FlomdMembersDiffer
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'flom.cluster.members differs from the actual membership'
              description: 'If the node loses its data, it may be unable to find its cluster.'
  # Somebody changes them one by one.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_members_differ{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1x20 0x40'
    alert_rule_test:
      - eval_time: 20m
        alertname: FlomdMembersDiffer
        exp_alerts: []
  # One of three nodes has another table; it stops, and the others tell.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_tables{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '0x4 1x4 2x10'
      - series: 'flom_cluster_tables{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '0x4 1x4 2x10'
    alert_rule_test:
      - eval_time: 4m
        alertname: FlomdTablesDiffer
        exp_alerts: []
      - eval_time: 6m
        alertname: FlomdTablesDiffer
        exp_alerts:
          - exp_labels:
              severity: critical
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'The nodes have 2 different lock tables'
              description: 'Two clients may hold the same lock.'
  # The certificate of one node ends in 10 days.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_tls_certificate_expiry_seconds{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '864600x30'
      - series: 'flom_cluster_tls_certificate_expiry_seconds{namespace="locking",job="flomd",pod="flomd-1"}'
        values: '9000000x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              namespace: locking
              service: flomd
              job: flomd
            exp_annotations:
              summary: 'The certificate that a node presents to its peers expires in 10d 0h 0m 0s'
              description: 'Once it has expired, this node and its peers cannot connect to each other.'
  # None does.
  - interval: 30s
    input_series:
      - series: 'flom_cluster_tls_certificate_expiry_seconds{namespace="locking",job="flomd",pod="flomd-0"}'
        values: '1300000x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: FlomdNodeCertificateExpires
        exp_alerts: []
