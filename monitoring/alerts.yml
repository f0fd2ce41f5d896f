# Prometheus alert rules. They use only a node's totals and maxima, which cover all of its groups whatever
# murmuration.metrics.groups-max is. The series murmuration_findings names the affected groups.
groups:
  - name: murmuration
    rules:
      - alert: MurmurationNodeDown
        expr: up{job=~"murmuration.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."
          description: "Check the process, the management port and the certificates."

      - alert: MurmurationNoLeader
        expr: murmuration_replicas_with_finding{kind="no_leader"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups have no leader on {{ $labels.instance }}."
          description: "Check that a majority of the voters is running and reachable. Run murmuration explain on this node."

      - alert: MurmurationNotCommitting
        expr: murmuration_replicas_with_finding{kind="not_committed"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups commit nothing on {{ $labels.instance }}."
          description: "A majority does not acknowledge entries. Run murmuration explain on the leader."

      - alert: MurmurationStalled
        expr: murmuration_replicas_with_finding{kind="stalled"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas have stalled on {{ $labels.instance }}."
          description: "Check the disk, and take a thread dump to find a blocked fold."

      - alert: MurmurationConflictingHistories
        expr: murmuration_replicas_with_finding{kind=~"forked|other_group"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have members with another history or identity."
          description: "Run murmuration explain on this node. Keep all data directories."

      - alert: MurmurationReplicaDown
        expr: murmuration_replicas_with_finding{kind="replica_down"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas are not participating on {{ $labels.instance }}."
          description: "Run murmuration explain on this node."

      - alert: MurmurationMemberBehind
        expr: murmuration_replicas_with_finding{kind="member_behind"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have a member that lags or does not respond."
          description: "Another failure may cost the majority. Run murmuration explain on this node."

      - alert: MurmurationApplyBehind
        expr: murmuration_replicas_with_finding{kind="not_applied"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} do not keep up with their committed entries."
          description: "Look for slow folds or a snapshot download. Run murmuration explain on this node."

      - alert: MurmurationSnapshotFailed
        expr: murmuration_replicas_with_finding{kind="snapshot_failed"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last snapshot of {{ $value }} replicas on {{ $labels.instance }} failed."
          description: "Their logs grow until a snapshot succeeds. Run murmuration explain on this node."

      - alert: MurmurationMembershipChangeStuck
        expr: murmuration_replicas_with_finding{kind="members_changing"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Membership changes have been in progress on {{ $labels.instance }} for 30 minutes."
          description: "Run murmuration explain on this node."

      - alert: MurmurationSettingsDiffer
        expr: murmuration_replicas_with_finding{kind="settings_differ"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $value }} groups on {{ $labels.instance }} have different timing settings."
          description: "Use the same election-timeout and lease-reads on all nodes."

      - alert: MurmurationReplicaFailed
        expr: increase(murmuration_replica_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.instance }} has stopped because of an error."
          description: "The node's log gives the reason."

      - alert: MurmurationLeaderUnstable
        expr: increase(murmuration_leader_changes_total[5m]) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "Leaders have kept changing on {{ $labels.instance }} for 20 minutes."
          description: "Check for GC pauses, a slow disk or packet loss, or raise murmuration.election-timeout."

      - alert: MurmurationCommandsFailing
        expr: |
          sum by (job, instance) (rate(murmuration_asks_total{outcome!~"ok|rejected"}[5m]))
            / sum by (job, instance) (rate(murmuration_asks_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the commands on {{ $labels.instance }} fail."
          description: "The outcome label of murmuration_asks_total shows why."

      - alert: MurmurationReadsFailing
        expr: |
          sum by (job, instance) (rate(murmuration_reads_total{outcome!~"ok|failed"}[5m]))
            / sum by (job, instance) (rate(murmuration_reads_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the reads on {{ $labels.instance }} fail."
          description: "The outcome label of murmuration_reads_total shows why."

      - alert: MurmurationLogAlmostFull
        expr: murmuration_max_log_usage_ratio > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A log on {{ $labels.instance }} is more than 80% full."
          description: "A full log refuses commands. Look for failed snapshots or a lagging follower."

      - alert: MurmurationSlowFsync
        expr: |
          histogram_quantile(0.99,
            sum by (job, instance, le) (rate(murmuration_fsync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the fsyncs on {{ $labels.instance }} take over 100 ms."
          description: "Every command waits for an fsync. Use a faster or dedicated disk."

      - alert: MurmurationDiskAlmostFull
        expr: murmuration_disk_free_bytes / murmuration_disk_capacity_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Less than 10% of the data volume of {{ $labels.instance }} is free."
          description: "The node exits when the disk is full. Free space or enlarge the volume."

      - alert: MurmurationCertificateExpiring
        expr: murmuration_certificate_expiring == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.subject }} on {{ $labels.instance }} is due for renewal."
          description: "Run murmuration explain on this node for the file and the date."

      - alert: MurmurationCertificateExpired
        expr: murmuration_certificate_remaining_seconds < 0
        labels: {severity: critical}
        annotations:
          summary: "The certificate {{ $labels.subject }} on {{ $labels.instance }} has expired."
          description: "Renew it before you restart any node, or remove it if it is no longer used."

      - alert: MurmurationEffectFailing
        expr: murmuration_replicas_with_finding{kind="effect_failing"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have an effect that keeps failing."
          description: "Run murmuration explain on this node for the key and the error."

      - alert: MurmurationEffectsDelayed
        expr: murmuration_max_effect_age_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An effect on {{ $labels.instance }} has awaited delivery for more than 15 minutes."
          description: "Run murmuration explain on the leader, and check that its handlers keep up."

      - alert: MurmurationEffectBacklogFull
        expr: murmuration_replicas_with_finding{kind="backlog_full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} refuse commands that emit effects."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationTimersOverdue
        expr: murmuration_replicas_with_finding{kind="timers_overdue"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Timers fire late in {{ $value }} groups on {{ $labels.instance }}."
          description: "Run murmuration explain on this node."

      - alert: MurmurationUnreadableValues
        expr: murmuration_replicas_with_finding{kind="unreadable_values"} > 0
        labels: {severity: critical}
        annotations:
          summary: "The release on {{ $labels.instance }} cannot read stored timers, effects or replies of {{ $value }} groups."
          description: "Stop the rollout, and run murmuration explain on this node."

      - alert: MurmurationTimersSetAside
        expr: murmuration_replicas_with_finding{kind="timers_set_aside"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have timers that wait for an operator."
          description: "Run murmuration timers on this node."

      - alert: MurmurationUpgradePending
        expr: murmuration_replicas_with_finding{kind="upgrade_pending"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} wait for a member to be upgraded."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationFoldThrew
        expr: increase(murmuration_fold_exceptions_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A fold on {{ $labels.instance }} has thrown an exception."
          description: "The command was rejected. The node's log has the stack trace."

      - alert: MurmurationPlacementUnbalanced
        expr: min by (job, sharded_service) (murmuration_sharding_balanced) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The sharded service {{ $labels.sharded_service }} has not been balanced for an hour."
          description: "Run murmuration shards for the reason."
