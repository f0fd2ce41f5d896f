# Run with: promtool test rules alerts-test.yml
# In each test, n1 has the problem and n2 does not.
rule_files:
  - alerts.yml

tests:
  - interval: 1m
    input_series:
      - series: 'up{job="murmuration",instance="n1"}'
        values: 0x60
      - series: 'up{job="murmuration",instance="n2"}'
        values: 1x60
    alert_rule_test:
      - {alertname: MurmurationNodeDown, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationNodeDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "n1 cannot be scraped."
              description: "Check the process, the management port and the certificates."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="no_leader",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="no_leader",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: no_leader}
            exp_annotations:
              summary: "2 groups have no leader on n1."
              description: "Check that a majority of the voters is running and reachable. Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="not_committed",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="not_committed",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationNotCommitting, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationNotCommitting
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: not_committed}
            exp_annotations:
              summary: "2 groups commit nothing on n1."
              description: "A majority does not acknowledge entries. Run murmuration explain on the leader."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="stalled",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="stalled",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationStalled, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: stalled}
            exp_annotations:
              summary: "2 replicas have stalled on n1."
              description: "Check the disk, and take a thread dump to find a blocked fold."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="forked",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="forked",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationConflictingHistories, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationConflictingHistories
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: forked}
            exp_annotations:
              summary: "2 groups on n1 have members with another history or identity."
              description: "Run murmuration explain on this node. Keep all data directories."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="replica_down",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="replica_down",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationReplicaDown, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationReplicaDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: replica_down}
            exp_annotations:
              summary: "2 replicas are not participating on n1."
              description: "Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="member_behind",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="member_behind",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationMemberBehind, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationMemberBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: member_behind}
            exp_annotations:
              summary: "2 groups on n1 have a member that lags or does not respond."
              description: "Another failure may cost the majority. Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="not_applied",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="not_applied",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationApplyBehind, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationApplyBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: not_applied}
            exp_annotations:
              summary: "2 replicas on n1 do not keep up with their committed entries."
              description: "Look for slow folds or a snapshot download. Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="snapshot_failed",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="snapshot_failed",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationSnapshotFailed, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationSnapshotFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: snapshot_failed}
            exp_annotations:
              summary: "The last snapshot of 2 replicas on n1 failed."
              description: "Their logs grow until a snapshot succeeds. Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="members_changing",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="members_changing",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationMembershipChangeStuck, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationMembershipChangeStuck
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: members_changing}
            exp_annotations:
              summary: "Membership changes have been in progress on n1 for 30 minutes."
              description: "Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="settings_differ",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="settings_differ",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationSettingsDiffer, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationSettingsDiffer
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: settings_differ}
            exp_annotations:
              summary: "Members of 2 groups on n1 have different timing settings."
              description: "Use the same election-timeout and lease-reads on all nodes."

  - interval: 1m
    input_series:
      - series: 'murmuration_replica_failures_total{job="murmuration",instance="n1"}'
        values: 0 1x60
      - series: 'murmuration_replica_failures_total{job="murmuration",instance="n2"}'
        values: 3x60
    alert_rule_test:
      - {alertname: MurmurationReplicaFailed, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationReplicaFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "A replica on n1 has stopped because of an error."
              description: "The node's log gives the reason."

  - interval: 1m
    input_series:
      - series: 'murmuration_leader_changes_total{job="murmuration",instance="n1"}'
        values: 0+1x60
      - series: 'murmuration_leader_changes_total{job="murmuration",instance="n2"}'
        values: 0 1000x60
    alert_rule_test:
      - {alertname: MurmurationLeaderUnstable, eval_time: 20m, exp_alerts: []}
      - alertname: MurmurationLeaderUnstable
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "Leaders have kept changing on n1 for 20 minutes."
              description: "Check for GC pauses, a slow disk or packet loss, or raise murmuration.election-timeout."

  - interval: 1m
    input_series:
      - series: 'murmuration_asks_total{outcome="ok",job="murmuration",instance="n1"}'
        values: 0+90x60
      - series: 'murmuration_asks_total{outcome="ok",job="murmuration",instance="n2"}'
        values: 0+90x60
      - series: 'murmuration_asks_total{outcome="unknown",job="murmuration",instance="n1"}'
        values: 0+10x60
      - series: 'murmuration_asks_total{outcome="unknown",job="murmuration",instance="n2"}'
        values: 0+1x60
      - series: 'murmuration_asks_total{outcome="rejected",job="murmuration",instance="n1"}'
        values: 0x60
      - series: 'murmuration_asks_total{outcome="rejected",job="murmuration",instance="n2"}'
        values: 0+90x60
    alert_rule_test:
      - {alertname: MurmurationCommandsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationCommandsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical}
            exp_annotations:
              summary: "More than 5% of the commands on n1 fail."
              description: "The outcome label of murmuration_asks_total shows why."

  - interval: 1m
    input_series:
      - series: 'murmuration_reads_total{outcome="ok",job="murmuration",instance="n1"}'
        values: 0+90x60
      - series: 'murmuration_reads_total{outcome="ok",job="murmuration",instance="n2"}'
        values: 0+90x60
      - series: 'murmuration_reads_total{outcome="no_leader",job="murmuration",instance="n1"}'
        values: 0+10x60
      - series: 'murmuration_reads_total{outcome="no_leader",job="murmuration",instance="n2"}'
        values: 0+1x60
      - series: 'murmuration_reads_total{outcome="failed",job="murmuration",instance="n1"}'
        values: 0x60
      - series: 'murmuration_reads_total{outcome="failed",job="murmuration",instance="n2"}'
        values: 0+90x60
    alert_rule_test:
      - {alertname: MurmurationReadsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationReadsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical}
            exp_annotations:
              summary: "More than 5% of the reads on n1 fail."
              description: "The outcome label of murmuration_reads_total shows why."

  - interval: 1m
    input_series:
      - series: 'murmuration_max_log_usage_ratio{job="murmuration",instance="n1"}'
        values: 0.9x60
      - series: 'murmuration_max_log_usage_ratio{job="murmuration",instance="n2"}'
        values: 0.5x60
    alert_rule_test:
      - {alertname: MurmurationLogAlmostFull, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationLogAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "A log on n1 is more than 80% full."
              description: "A full log refuses commands. Look for failed snapshots or a lagging follower."

  - interval: 1m
    input_series:
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.1",job="murmuration",instance="n1"}'
        values: 0+90x60
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.1",job="murmuration",instance="n2"}'
        values: 0+100x60
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.25",job="murmuration",instance="n1"}'
        values: 0+100x60
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.25",job="murmuration",instance="n2"}'
        values: 0+100x60
      - series: 'murmuration_fsync_duration_seconds_bucket{le="+Inf",job="murmuration",instance="n1"}'
        values: 0+100x60
      - series: 'murmuration_fsync_duration_seconds_bucket{le="+Inf",job="murmuration",instance="n2"}'
        values: 0+100x60
    alert_rule_test:
      - {alertname: MurmurationSlowFsync, eval_time: 10m, exp_alerts: []}
      - alertname: MurmurationSlowFsync
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "More than 1% of the fsyncs on n1 take over 100 ms."
              description: "Every command waits for an fsync. Use a faster or dedicated disk."

  - interval: 1m
    input_series:
      - series: 'murmuration_disk_free_bytes{job="murmuration",instance="n1"}'
        values: 5x60
      - series: 'murmuration_disk_free_bytes{job="murmuration",instance="n2"}'
        values: 50x60
      - series: 'murmuration_disk_capacity_bytes{job="murmuration",instance="n1"}'
        values: 100x60
      - series: 'murmuration_disk_capacity_bytes{job="murmuration",instance="n2"}'
        values: 100x60
    alert_rule_test:
      - {alertname: MurmurationDiskAlmostFull, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationDiskAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical}
            exp_annotations:
              summary: "Less than 10% of the data volume of n1 is free."
              description: "The node exits when the disk is full. Free space or enlarge the volume."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="effect_failing",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="effect_failing",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationEffectFailing, eval_time: 9m, exp_alerts: []}
      - alertname: MurmurationEffectFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: effect_failing}
            exp_annotations:
              summary: "2 groups on n1 have an effect that keeps failing."
              description: "Run murmuration explain on this node for the key and the error."

  - interval: 1m
    input_series:
      - series: 'murmuration_max_effect_age_seconds{job="murmuration",instance="n1"}'
        values: 1000x60
      - series: 'murmuration_max_effect_age_seconds{job="murmuration",instance="n2"}'
        values: 30x60
    alert_rule_test:
      - {alertname: MurmurationEffectsDelayed, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationEffectsDelayed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "An effect on n1 has awaited delivery for more than 15 minutes."
              description: "Run murmuration explain on the leader, and check that its handlers keep up."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="backlog_full",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="backlog_full",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationEffectBacklogFull, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationEffectBacklogFull
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: backlog_full}
            exp_annotations:
              summary: "2 groups on n1 refuse commands that emit effects."
              description: "Run murmuration explain on the leader."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="timers_overdue",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="timers_overdue",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationTimersOverdue, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationTimersOverdue
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: timers_overdue}
            exp_annotations:
              summary: "Timers fire late in 2 groups on n1."
              description: "Run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="unreadable_values",job="murmuration",instance="n1"}'
        values: 0 2x60
      - series: 'murmuration_replicas_with_finding{kind="unreadable_values",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationUnreadableValues, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationUnreadableValues
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical, kind: unreadable_values}
            exp_annotations:
              summary: "The release on n1 cannot read stored timers, effects or replies of 2 groups."
              description: "Stop the rollout, and run murmuration explain on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="timers_set_aside",job="murmuration",instance="n1"}'
        values: 0 2x60
      - series: 'murmuration_replicas_with_finding{kind="timers_set_aside",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationTimersSetAside, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationTimersSetAside
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: timers_set_aside}
            exp_annotations:
              summary: "2 groups on n1 have timers that wait for an operator."
              description: "Run murmuration timers on this node."

  - interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="upgrade_pending",job="murmuration",instance="n1"}'
        values: 2x60
      - series: 'murmuration_replicas_with_finding{kind="upgrade_pending",job="murmuration",instance="n2"}'
        values: 0x60
    alert_rule_test:
      - {alertname: MurmurationUpgradePending, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationUpgradePending
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning, kind: upgrade_pending}
            exp_annotations:
              summary: "2 groups on n1 wait for a member to be upgraded."
              description: "Run murmuration explain on the leader."

  - interval: 1m
    input_series:
      - series: 'murmuration_certificate_expiring{file="certificate",node="n1",serial="2a",subject="CN=middle",job="murmuration",instance="n1"}'
        values: 0x4 1x55
      - series: 'murmuration_certificate_remaining_seconds{file="certificate",node="n1",serial="2a",subject="CN=middle",job="murmuration",instance="n1"}'
        values: 1800-60x60
      - series: 'murmuration_certificate_expiring{file="certificate",node="n2",serial="2b",subject="CN=middle",job="murmuration",instance="n2"}'
        values: 0x60
      - series: 'murmuration_certificate_remaining_seconds{file="certificate",node="n2",serial="2b",subject="CN=middle",job="murmuration",instance="n2"}'
        values: 86400-60x60
    alert_rule_test:
      - {alertname: MurmurationCertificateExpiring, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationCertificateExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, file: certificate, serial: 2a, subject: CN=middle, severity: warning}
            exp_annotations:
              summary: "The certificate CN=middle on n1 is due for renewal."
              description: "Run murmuration explain on this node for the file and the date."
      - {alertname: MurmurationCertificateExpired, eval_time: 30m, exp_alerts: []}
      - alertname: MurmurationCertificateExpired
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, file: certificate, serial: 2a, subject: CN=middle, severity: critical}
            exp_annotations:
              summary: "The certificate CN=middle on n1 has expired."
              description: "Renew it before you restart any node, or remove it if it is no longer used."

  - interval: 1m
    input_series:
      - series: 'murmuration_fold_exceptions_total{job="murmuration",instance="n1"}'
        values: 0 1x60
      - series: 'murmuration_fold_exceptions_total{job="murmuration",instance="n2"}'
        values: 3x60
    alert_rule_test:
      - {alertname: MurmurationFoldThrew, eval_time: 15m, exp_alerts: []}
      - alertname: MurmurationFoldThrew
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "A fold on n1 has thrown an exception."
              description: "The command was rejected. The node's log has the stack trace."

  - interval: 1m
    input_series:
      - series: 'murmuration_sharding_balanced{sharded_service="bank",job="murmuration",instance="n1"}'
        values: 0x70
      - series: 'murmuration_sharding_balanced{sharded_service="mail",job="murmuration",instance="n2"}'
        values: 0x30 1x40
    alert_rule_test:
      - {alertname: MurmurationPlacementUnbalanced, eval_time: 59m, exp_alerts: []}
      - alertname: MurmurationPlacementUnbalanced
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: murmuration, sharded_service: bank, severity: warning}
            exp_annotations:
              summary: "The sharded service bank has not been balanced for an hour."
              description: "Run murmuration shards for the reason."
