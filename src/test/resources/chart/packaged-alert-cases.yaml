# Cases for the alert rules of the Debian package. The series have only the labels of a static scrape configuration.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  # The nodes of a cluster restart one after the other, which triggers no alert.
  - interval: 1m
    input_series:
      - {series: 'up{job="flomd",instance="a:8080"}', values: 1x20}
      - {series: 'process_start_time_seconds{job="flomd",instance="a:8080"}', values: 0x2 180x17}
      - {series: 'process_start_time_seconds{job="flomd",instance="b:8080"}', values: 0x4 300x15}
      - {series: 'process_start_time_seconds{job="flomd",instance="c:8080"}', values: 0x6 420x13}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 15m, exp_samples: []}
  # A job fails, and the server restarts three times and then stays down.
  - interval: 1m
    input_series:
      - {series: 'up{job="flomd",instance="a:8080"}', values: 1x10 0x10}
      - {series: 'process_start_time_seconds{job="flomd",instance="a:8080"}', values: 0x2 180x2 360x1 480x2}
      - {series: 'flom_job_failed{job="flomd",instance="a:8080",resource="/nightly"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="FlomdDown"}', value: 1}
          - {labels: '{alertname="FlomdJobFailed"}', value: 1}
          - {labels: '{alertname="FlomdRestarted"}', value: 1}
