# Run with: promtool test rules alerts-test.yaml
# Each test checks that its alert is silent before its threshold, and fires after it.
rule_files: [alerts.yaml]
evaluation_interval: 10s
tests:
  - interval: 10s
    input_series:
      - {series: 'assent_node_is_leader{job="a",instance="n1",shard="0"}', values: '1x12 stale'}
      - {series: 'assent_node_is_leader{job="a",instance="n2",shard="0"}', values: '0x12 stale'}
      - {series: 'assent_node_is_leader{job="a",instance="n1",shard="1"}', values: '0x60'}
      - {series: 'assent_node_is_leader{job="a",instance="n2",shard="1"}', values: '1x60'}
    alert_rule_test:
      - {alertname: AssentNoLeader, eval_time: 150s}
      - alertname: AssentNoLeader
        eval_time: 170s
        exp_alerts:
          - exp_labels: {severity: page, job: "a", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a has no leader."
              runbook: docs/how-to/alerts.md#assentnoleader

  - interval: 10s
    input_series:
      - {series: 'assent_node_unacknowledged_oldest_seconds{job="a",instance="n1",shard="0",resource="db"}', values: '0+10x60'}
    alert_rule_test:
      - {alertname: AssentBranchUnacknowledged, eval_time: 60s}
      - alertname: AssentBranchUnacknowledged
        eval_time: 70s
        exp_alerts:
          - exp_labels: {severity: page, job: "a", resource: "db"}
            exp_annotations:
              summary: "A branch of db has not acknowledged its decision for a minute."
              runbook: docs/how-to/alerts.md#assentbranchunacknowledged

  - interval: 10s
    input_series:
      - {series: 'assent_branches_in_doubt_oldest_seconds{job="s",resource="db"}', values: '0+10x60'}
    alert_rule_test:
      - {alertname: AssentBranchInDoubt, eval_time: 60s}
      - alertname: AssentBranchInDoubt
        eval_time: 70s
        exp_alerts:
          - exp_labels: {severity: page, resource: "db"}
            exp_annotations:
              summary: "A prepared branch of db has been in doubt for a minute."
              runbook: docs/how-to/alerts.md#assentbranchindoubt

  - interval: 10s
    input_series:
      - {series: 'assent_branches_stuck{job="s",resource="db"}', values: '0x6 1x50'}
    alert_rule_test:
      - {alertname: AssentBranchStuck, eval_time: 60s}
      - alertname: AssentBranchStuck
        eval_time: 70s
        exp_alerts:
          - exp_labels: {severity: page, resource: "db"}
            exp_annotations:
              summary: "db has a prepared branch that only an operator can complete."
              runbook: docs/how-to/alerts.md#assentbranchstuck

  - interval: 10s
    input_series:
      - {series: 'assent_node_unsettled_branches{job="a",instance="n1",shard="0"}', values: '0x6 1x50'}
    alert_rule_test:
      - {alertname: AssentBranchUnsettled, eval_time: 60s}
      - alertname: AssentBranchUnsettled
        eval_time: 70s
        exp_alerts:
          - exp_labels: {severity: page, job: "a", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a has heuristic or abandoned branches, so databases may disagree."
              runbook: docs/how-to/alerts.md#assentbranchunsettled

  - interval: 10s
    input_series:
      - {series: 'assent_node_capacity_ratio{job="a",instance="n1",shard="0"}', values: '0.8x6 0.81x50'}
    alert_rule_test:
      - {alertname: AssentCapacityLow, eval_time: 120s}
      - alertname: AssentCapacityLow
        eval_time: 140s
        exp_alerts:
          - exp_labels: {severity: page, job: "a", shard: "0"}
            exp_annotations:
              summary: "Open transactions use over 80% of the capacity of shard 0 of a."
              runbook: docs/how-to/alerts.md#assentcapacitylow

  - interval: 10s
    input_series:
      - {series: 'assent_node_disk_free_bytes{job="a",instance="n1"}', values: '10000-10x400'}
      - {series: 'assent_node_disk_free_bytes{job="a",instance="n2"}', values: '100000-10x400'}
    alert_rule_test:
      - {alertname: AssentDiskFilling, eval_time: 35m}
      - alertname: AssentDiskFilling
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: page, job: "a", instance: "n1"}
            exp_annotations:
              summary: "The disk of n1 will be full within 4 hours."
              runbook: docs/how-to/alerts.md#assentdiskfilling

  - interval: 10s
    input_series:
      - {series: 'assent_node_write_stalled{job="a",instance="n1",shard="0"}', values: '0x6 1x50'}
    alert_rule_test:
      - {alertname: AssentDiskStalled, eval_time: 90s}
      - alertname: AssentDiskStalled
        eval_time: 110s
        exp_alerts:
          - exp_labels: {severity: page, job: "a", instance: "n1"}
            exp_annotations:
              summary: "A disk write of n1 does not finish."
              runbook: docs/how-to/alerts.md#assentdiskstalled

  - interval: 10s
    input_series:
      - {series: 'assent_node_spare_nodes{job="a",instance="n1",shard="0"}', values: '1x6 0x50'}
      - {series: 'assent_node_spare_nodes{job="a",instance="n2",shard="0"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
    alert_rule_test:
      - {alertname: AssentNoSpareNode, eval_time: 6m}
      - alertname: AssentNoSpareNode
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: "a", shard: "0"}
            exp_annotations:
              summary: "The next node failure stops shard 0 of a."
              runbook: docs/how-to/alerts.md#assentnosparenode

  - interval: 10s
    input_series:
      - {series: 'assent_node_leader_changes_total{job="a",instance="n1",shard="0"}', values: '0x6 3x6 4x50'}
    alert_rule_test:
      - {alertname: AssentLeaderFlapping, eval_time: 120s}
      - alertname: AssentLeaderFlapping
        eval_time: 160s
        exp_alerts:
          - exp_labels: {severity: warning, job: "a", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a changed its leader 4 times in 15 minutes."
              runbook: docs/how-to/alerts.md#assentleaderflapping

  - interval: 10s
    input_series:
      - {series: 'assent_node_transactions_total{job="a",outcome="committed",cause="none"}', values: '0+90x99'}
      - {series: 'assent_node_transactions_total{job="a",outcome="aborted",cause="timeout"}', values: '0+10x99'}
      - {series: 'assent_node_transactions_total{job="b",outcome="committed",cause="none"}', values: '0+50x99'}
      - {series: 'assent_node_transactions_total{job="b",outcome="aborted",cause="timeout"}', values: '0+1x99'}
      - {series: 'assent_node_transactions_total{job="b",outcome="aborted",cause="rolled_back"}', values: '0+50x99'}
    alert_rule_test:
      - {alertname: AssentAbortRateHigh, eval_time: 9m}
      - alertname: AssentAbortRateHigh
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: "a"}
            exp_annotations:
              summary: "Over 5% of the transactions of a abort without a rollback request."
              runbook: docs/how-to/alerts.md#assentabortratehigh

  - interval: 10s
    input_series:
      - {series: 'assent_node_log_sync_p99_seconds{job="a",instance="n1",shard="0"}', values: '0.2x99'}
      - {series: 'assent_node_log_sync_p99_seconds{job="a",instance="n2",shard="0"}', values: '0.2x99'}
      - {series: 'assent_node_log_syncs_total{job="a",instance="n1",shard="0"}', values: '0+5x99'}
      - {series: 'assent_node_log_syncs_total{job="a",instance="n2",shard="0"}', values: '5x99'}
    alert_rule_test:
      - {alertname: AssentLogSyncSlow, eval_time: 9m}
      - alertname: AssentLogSyncSlow
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: "a", instance: "n1"}
            exp_annotations:
              summary: "1% of the log syncs of n1 take over 100 ms."
              runbook: docs/how-to/alerts.md#assentlogsyncslow

  - interval: 10s
    input_series:
      - {series: 'assent_node_certificate_left_ratio{job="a",instance="n1"}', values: '0.19x99'}
      - {series: 'assent_node_certificate_left_ratio{job="a",instance="n2"}', values: '0.21x99'}
    alert_rule_test:
      - {alertname: AssentCertificateExpiring, eval_time: 9m}
      - alertname: AssentCertificateExpiring
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: "a", instance: "n1"}
            exp_annotations:
              summary: "The certificate of n1 is in the last fifth of its life."
              runbook: docs/how-to/alerts.md#assentcertificateexpiring

  - interval: 10s
    input_series:
      - {series: 'assent_node_info{job="a",instance="n1",access_hash="1"}', values: '1x99'}
      - {series: 'assent_node_info{job="a",instance="n2",access_hash="2"}', values: '1x99'}
      - {series: 'assent_node_info{job="b",instance="n1",access_hash="1"}', values: '1x99'}
      - {series: 'assent_node_info{job="b",instance="n2",access_hash="1"}', values: '1x99'}
    alert_rule_test:
      - {alertname: AssentAccessFilesDiffer, eval_time: 4m}
      - alertname: AssentAccessFilesDiffer
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: "a"}
            exp_annotations:
              summary: "The nodes of a use different access files."
              runbook: docs/how-to/alerts.md#assentaccessfilesdiffer

  - interval: 10s
    input_series:
      - {series: 'assent_node_refusals_total{job="a",reason="denied"}', values: '0x6 1x50'}
      - {series: 'assent_node_refusals_total{job="a",reason="not_leader"}', values: '0+1x50'}
    alert_rule_test:
      - {alertname: AssentCallsDenied, eval_time: 60s}
      - alertname: AssentCallsDenied
        eval_time: 80s
        exp_alerts:
          - exp_labels: {severity: warning, job: "a"}
            exp_annotations:
              summary: "a denied calls that the caller's identity may not make."
              runbook: docs/how-to/alerts.md#assentcallsdenied
