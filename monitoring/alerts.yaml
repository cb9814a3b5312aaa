# Prometheus alert rules for Assent. Give each cluster a scrape job of its own: the rules group by job.
# The runbook annotation is a path in Assent's repository. docs/how-to/monitoring.md explains the setup.
groups:
  - name: assent
    rules:
      - alert: AssentNoLeader
        expr: >-
          count by (job, shard) (last_over_time(assent_node_is_leader[1d]))
          unless on (job, shard) (assent_node_is_leader == 1)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} has no leader."
          runbook: docs/how-to/alerts.md#assentnoleader

      - alert: AssentBranchUnacknowledged
        expr: max by (job, resource) (assent_node_unacknowledged_oldest_seconds) > 60
        labels: {severity: page}
        annotations:
          summary: "A branch of {{ $labels.resource }} has not acknowledged its decision for a minute."
          runbook: docs/how-to/alerts.md#assentbranchunacknowledged

      - alert: AssentBranchInDoubt
        expr: max by (resource) (assent_branches_in_doubt_oldest_seconds) > 60
        labels: {severity: page}
        annotations:
          summary: "A prepared branch of {{ $labels.resource }} has been in doubt for a minute."
          runbook: docs/how-to/alerts.md#assentbranchindoubt

      - alert: AssentBranchStuck
        expr: max by (resource) (assent_branches_stuck) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.resource }} has a prepared branch that only an operator can complete."
          runbook: docs/how-to/alerts.md#assentbranchstuck

      - alert: AssentBranchUnsettled
        expr: max by (job, shard) (assent_node_unsettled_branches) > 0
        labels: {severity: page}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} has heuristic or abandoned branches, so databases may disagree."
          runbook: docs/how-to/alerts.md#assentbranchunsettled

      - alert: AssentCapacityLow
        expr: max by (job, shard) (assent_node_capacity_ratio) > 0.8
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Open transactions use over 80% of the capacity of shard {{ $labels.shard }} of {{ $labels.job }}."
          runbook: docs/how-to/alerts.md#assentcapacitylow

      - alert: AssentDiskFilling
        expr: >-
          predict_linear(assent_node_disk_free_bytes[1h], 4 * 3600) < 0
          and assent_node_disk_free_bytes < 0.9 * (assent_node_disk_free_bytes offset 30m)
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within 4 hours."
          runbook: docs/how-to/alerts.md#assentdiskfilling

      - alert: AssentDiskStalled
        expr: max by (job, instance) (assent_node_write_stalled) == 1
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "A disk write of {{ $labels.instance }} does not finish."
          runbook: docs/how-to/alerts.md#assentdiskstalled

      - alert: AssentNoSpareNode
        expr: min by (job, shard) (assent_node_spare_nodes) < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next node failure stops shard {{ $labels.shard }} of {{ $labels.job }}."
          runbook: docs/how-to/alerts.md#assentnosparenode

      - alert: AssentLeaderFlapping
        expr: max by (job, shard) (increase(assent_node_leader_changes_total[15m])) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} changed its leader 4 times in 15 minutes."
          runbook: docs/how-to/alerts.md#assentleaderflapping

      - alert: AssentAbortRateHigh
        expr: >-
          sum by (job) (rate(assent_node_transactions_total{outcome="aborted", cause!~"rolled_back|rollback_only"}[5m]))
          / sum by (job) (rate(assent_node_transactions_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Over 5% of the transactions of {{ $labels.job }} abort without a rollback request."
          runbook: docs/how-to/alerts.md#assentabortratehigh

      - alert: AssentLogSyncSlow
        expr: max by (job, instance) (assent_node_log_sync_p99_seconds and rate(assent_node_log_syncs_total[5m]) > 0) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of the log syncs of {{ $labels.instance }} take over 100 ms."
          runbook: docs/how-to/alerts.md#assentlogsyncslow

      - alert: AssentCertificateExpiring
        expr: assent_node_certificate_left_ratio < 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} is in the last fifth of its life."
          runbook: docs/how-to/alerts.md#assentcertificateexpiring

      - alert: AssentAccessFilesDiffer
        expr: count by (job) (count by (job, access_hash) (assent_node_info)) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The nodes of {{ $labels.job }} use different access files."
          runbook: docs/how-to/alerts.md#assentaccessfilesdiffer

      - alert: AssentCallsDenied
        expr: sum by (job) (increase(assent_node_refusals_total{reason="denied"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} denied calls that the caller's identity may not make."
          runbook: docs/how-to/alerts.md#assentcallsdenied
