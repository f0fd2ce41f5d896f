# Prometheus alert rules. They use a node's totals and maxima, which cover all of its groups whatever
# murmuration.metrics.groups-max is. The series murmuration_findings names the affected groups.
#
# A finding can come and go while its cause lasts: a replica restarts, a leader is elected and steps down, or a full
# backlog gets room for one effect. Each gap would restart a "for" clause, so most rules add up the time instead:
#
#   max_over_time(FINDING[2m]) > 0                    It was reported in the last 2 minutes,
#     and count_over_time((FINDING > 0)[4m:15s]) > 4  and for over 4 * 15 s of the last 4 minutes.
#
# Findings that move with the leadership are combined by job, so use one job per cluster.
groups:
  - name: murmuration
    rules:
      - alert: MurmurationNodeDown
        expr: |
          min_over_time(up{job=~"murmuration.*"}[2m]) == 0
            and count_over_time((up{job=~"murmuration.*"} == 0)[4m:15s]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."
          description: "Check the process, the management port and the certificates."

      - alert: MurmurationNodeRestarting
        expr: changes(process_start_time_seconds{job=~"murmuration.*"}[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted at least three times in 30 minutes."
          description: "Its log and its exit code give the reason."

      - alert: MurmurationNoLeader
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="no_leader"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="no_leader"} > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups have no leader on {{ $labels.instance }}."
          description: "Check that a majority of the voters is running and reachable. Run murmuration explain on this node."

      - alert: MurmurationNotCommitting
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="not_committed"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="not_committed"}) > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "A group of {{ $labels.job }} commits nothing."
          description: "A majority does not acknowledge entries. Run murmuration explain on the leader."

      - alert: MurmurationStalled
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="stalled"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="stalled"} > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas have stalled on {{ $labels.instance }}."
          description: "Check the disk, and take a thread dump to find a blocked fold."

      - alert: MurmurationCpuStarved
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="cpu_starved"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="cpu_starved"} > 0)[4m:15s]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is starved of CPU."
          description: "Run murmuration explain on this node, and raise its CPU limit or its heap."

      - alert: MurmurationMemoryFull
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="memory_full"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="memory_full"} > 0)[4m:15s]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses callers for lack of memory."
          description: "Run murmuration explain on this node, and raise its heap or reduce the use that it names."

      - alert: MurmurationConflictingHistories
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind=~"forked|other_group"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind=~"forked|other_group"} > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have members with another history or identity."
          description: "Run murmuration explain on this node. Keep all data directories."

      - alert: MurmurationReplicaDown
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="replica_down"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="replica_down"} > 0)[15m:15s]) > 20
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas are not participating on {{ $labels.instance }}."
          description: "Run murmuration explain on this node."

      - alert: MurmurationNotAMember
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="not_a_member"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="not_a_member"} > 0)[1h:1m]) > 30
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are not members of their groups."
          description: "Add the node to those groups, or stop and erase its replicas."

      - alert: MurmurationMemberBehind
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="member_behind"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="member_behind"}) > 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "A group of {{ $labels.job }} has a member that lags or does not respond."
          description: "Another failure may cost the majority. Run murmuration explain on the leader."

      - alert: MurmurationMemberTooSlow
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="member_too_slow"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="member_too_slow"}) > 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "A group of {{ $labels.job }} has a member that cannot catch up at the current load."
          description: "Run murmuration explain on the leader for the cause and the remedy."

      - alert: MurmurationApplyBehind
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="not_applied"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="not_applied"} > 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} do not keep up with their committed entries."
          description: "Look for slow folds or a snapshot download. Run murmuration explain on this node."

      - alert: MurmurationOverloaded
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="overloaded"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="overloaded"}) > 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "A group of {{ $labels.job }} refuses commands, because a queue or its log is full."
          description: "Reduce the load. Run murmuration explain on the leader for the limit."

      - alert: MurmurationCommandsWaiting
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="not_answered"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="not_answered"} > 0)[20m:1m]) > 10
        labels: {severity: warning}
        annotations:
          summary: "Commands of {{ $value }} groups on {{ $labels.instance }} wait longer than the election timeout."
          description: "Run murmuration explain on this node."

      - alert: MurmurationSnapshotFailed
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="snapshot_failed"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="snapshot_failed"} > 0)[4m:15s]) > 4
        labels: {severity: warning}
        annotations:
          summary: "The last snapshot of {{ $value }} replicas on {{ $labels.instance }} failed."
          description: "Their logs grow until a snapshot succeeds. Run murmuration explain on this node."

      - alert: MurmurationMembershipChangeStuck
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="members_changing"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="members_changing"}) > 0)[1h:1m]) > 30
        labels: {severity: warning}
        annotations:
          summary: "Membership changes have been in progress in {{ $labels.job }} for 30 minutes."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationSettingsDiffer
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="settings_differ"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="settings_differ"}) > 0)[1h:1m]) > 30
        labels: {severity: warning}
        annotations:
          summary: "Members of a group of {{ $labels.job }} have different timing settings."
          description: "Use the same election-timeout and lease-reads on all nodes."

      # The second line covers what a process has counted before its first scrape, which increase() does not see.
      - alert: MurmurationReplicaFailed
        expr: |
          increase(murmuration_replica_failures_total[10m]) > 0
            or (murmuration_replica_failures_total > 0 and on (job, instance) time() - process_start_time_seconds < 600)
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
          description: "A full log refuses commands. Look for failed snapshots or a slow fold."

      - alert: MurmurationSlowFsync
        expr: |
          histogram_quantile(0.99,
            sum by (job, instance, le) (rate(murmuration_fsync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the fsyncs on {{ $labels.instance }} take over 100 ms."
          description: "Every command waits for an fsync. Use a faster or dedicated disk."

      - alert: MurmurationDiskLow
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="disk_low"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="disk_low"} > 0)[4m:15s]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon have no disk space for more data."
          description: "Run murmuration explain on this node. Delete data, or free or enlarge its volume."

      - alert: MurmurationDiskFull
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="disk_full"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="disk_full"} > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no disk space for more data."
          description: "Run murmuration explain on this node. Delete data, or free or enlarge its volume."

      - alert: MurmurationDiskAlmostFull
        expr: |
          min_over_time(murmuration_disk_free_bytes[2m]) / max_over_time(murmuration_disk_capacity_bytes[2m]) < 0.1
            and count_over_time((murmuration_disk_free_bytes / murmuration_disk_capacity_bytes < 0.1)[15m:15s]) > 20
        labels: {severity: critical}
        annotations:
          summary: "Less than 10% of the data volume of {{ $labels.instance }} is free."
          description: "The node acknowledges no writes while the disk is full. Free space or enlarge the volume."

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
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="effect_failing"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="effect_failing"}) > 0)[20m:1m]) > 10
        labels: {severity: warning}
        annotations:
          summary: "A group of {{ $labels.job }} has an effect that keeps failing."
          description: "Run murmuration explain on the leader for the key and the error."

      - alert: MurmurationEffectsDelayed
        expr: murmuration_max_effect_age_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An effect on {{ $labels.instance }} has awaited delivery for more than 15 minutes."
          description: "Run murmuration explain on the leader, and check that its handlers keep up."

      - alert: MurmurationEffectBacklogFull
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="backlog_full"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="backlog_full"} > 0)[4m:15s]) > 4
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} refuse commands that emit effects."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationProjectionFailing
        expr: max by (job, kind) (murmuration_replicas_with_finding{kind="projection_failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A projection of {{ $labels.job }} keeps failing."
          description: "Run murmuration projections for the shard, the event and the error."

      - alert: MurmurationProjectionLagging
        expr: max by (job, kind) (murmuration_replicas_with_finding{kind="projection_lagging"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A projection of {{ $labels.job }} is behind by half of its feed's retention."
          description: "Run murmuration projections, and repair it before its events are dropped."

      - alert: MurmurationTimersOverdue
        expr: |
          max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="timers_overdue"}[2m])) > 0
            and count_over_time(
              (max by (job, kind) (murmuration_replicas_with_finding{kind="timers_overdue"}) > 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "Timers fire late in a group of {{ $labels.job }}."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationUnreadableValues
        expr: max_over_time(murmuration_replicas_with_finding{kind=~"unreadable_values|unreadable_entities"}[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The release on {{ $labels.instance }} cannot read stored entities, timers, effects or replies of {{ $value }} groups."
          description: "Stop the rollout, and run murmuration explain on this node."

      - alert: MurmurationIncompatibleRelease
        expr: max_over_time(murmuration_replicas_with_finding{kind="incompatible_release"}[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The release on {{ $labels.instance }} cannot use the stored data of {{ $value }} groups."
          description: "Restart no other node. Run murmuration explain on this one, and deploy the release that it asks for."

      - alert: MurmurationIndexUnusable
        expr: max_over_time(murmuration_replicas_with_finding{kind=~"index_invalid|index_blocked"}[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have an index that cannot be read until an operator acts."
          description: "Run murmuration explain on this node."

      - alert: MurmurationUpgradeFailed
        expr: max_over_time(murmuration_replicas_with_finding{kind="upgrade_failed"}[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} refuse commands, because their upgrade command has failed."
          description: "Run murmuration explain on this node, and deploy a release that corrects the command."

      - alert: MurmurationUndeclaredData
        expr: max_over_time(murmuration_replicas_with_finding{kind="undeclared_data"}[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} keep a table or kind that the release does not declare."
          description: "Run murmuration explain on this node, and declare or drop it."

      - alert: MurmurationReplicaDiverged
        expr: max_over_time(murmuration_replicas_with_finding{kind="diverged"}[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have stopped, because they differ from other members."
          description: "Run murmuration explain on this node, and stop any rollout."

      - alert: MurmurationReplayUnchecked
        expr: max_over_time(murmuration_replicas_with_finding{kind="replay_unchecked"}[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} could not compare a part of their replay."
          description: "Run murmuration explain on this node."

      - alert: MurmurationKeysFull
        expr: max_over_time(murmuration_replicas_with_finding{kind="keys_full"}[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} drop idempotency keys early or refuse new ones."
          description: >-
            {{ with printf "min(murmuration_idempotency_key_retention_seconds{instance=%q})" $labels.instance | query -}}
            Keys last only {{ . | first | value | humanizeDuration }}. {{ end }}Run murmuration explain on this node.

      - alert: MurmurationTimersSetAside
        expr: max_over_time(murmuration_replicas_with_finding{kind="timers_set_aside"}[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have timers that wait for an operator."
          description: "Run murmuration timers on this node."

      - alert: MurmurationClockInDoubt
        expr: max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind=~"clock_was_ahead|timers_too_late"}[2m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A leader of {{ $labels.job }} has or had a wrong clock, or timers are over a week late."
          description: "Check the clocks, and run murmuration explain."

      - alert: MurmurationNoRedundancy
        expr: max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="no_redundancy"}[2m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A service of {{ $labels.job }} still depends on the disk of its first node."
          description: "Run murmuration explain. Start it on three nodes, with bootstrap-mode = never."

      - alert: MurmurationEffectsNotRepeated
        expr: max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="effects_not_repeated"}[2m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "After an undo, {{ $labels.job }} has not repeated effects that their receivers may have."
          description: "Run murmuration effects, and reverse them if necessary."

      - alert: MurmurationWorkHeld
        expr: max by (job, kind) (max_over_time(murmuration_replicas_with_finding{kind="held"}[2m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.job }} have held timers, effects or projections for 30 minutes."
          description: "After your review, run murmuration release. Then remove murmuration.hold if it is set."

      - alert: MurmurationUpgradePending
        expr: |
          max_over_time(murmuration_replicas_with_finding{kind="upgrade_pending"}[2m]) > 0
            and count_over_time((murmuration_replicas_with_finding{kind="upgrade_pending"} > 0)[15m:15s]) > 20
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} accept no command until their members' entities agree."
          description: "Run murmuration explain on the leader."

      - alert: MurmurationFoldThrew
        expr: |
          increase(murmuration_fold_exceptions_total[10m]) > 0
            or (murmuration_fold_exceptions_total > 0 and on (job, instance) time() - process_start_time_seconds < 600)
        labels: {severity: warning}
        annotations:
          summary: "A fold on {{ $labels.instance }} has thrown an exception."
          description: "The command was rejected. The node's log has the stack trace."

      # A node that cannot read the placement keeps exporting the last value that it has read.
      - alert: MurmurationPlacementUnbalanced
        expr: |
          count_over_time((min by (job, sharded_service)
            (murmuration_sharding_balanced and murmuration_sharding_placement_available == 1) == 0)[70m:1m]) > 60
        labels: {severity: warning}
        annotations:
          summary: "The sharded service {{ $labels.sharded_service }} has not been balanced for an hour."
          description: "Run murmuration shards for the reason."

      - alert: MurmurationPlacementUnavailable
        expr: |
          min_over_time(murmuration_sharding_placement_available[2m]) == 0
            and count_over_time((murmuration_sharding_placement_available == 0)[15m:15s]) > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read the placement of {{ $labels.sharded_service }}."
          description: "Check that a majority of the placement group is running and reachable from this node."

  - name: murmuration-backups
    interval: 1m
    rules:
      # Only the node that took a backup knows of it, and only until it restarts. So this rule remembers each group's
      # newest backup for 30 days, across up to 3 days without Prometheus. A group without backups has no series.
      - record: job_group:murmuration_last_backup:timestamp_seconds
        expr: |
          max by (job, group) (
            max_over_time((timestamp(murmuration_backup_age_seconds) - murmuration_backup_age_seconds)[2m:15s])
            or last_over_time(job_group:murmuration_last_backup:timestamp_seconds[3d]) > time() - 30 * 86400)

      # The same for the newest time that every murmuration backup --follow can restore. It is 0 without one. A time
      # in the future comes from wrong clocks and would hide an archiver's death, so it counts as 0 too.
      - record: job_group:murmuration_archive_restorable:timestamp_seconds
        expr: |
          max by (job, group) (
            max_over_time((murmuration_archive_restorable_timestamp_seconds
              * (murmuration_archive_restorable_timestamp_seconds <= bool time() + 60))[2m:15s])
            or last_over_time(job_group:murmuration_archive_restorable:timestamp_seconds[3d]) > time() - 30 * 86400
              <= time() + 60)

      # The same for each archiver, by the clock of Prometheus alone.
      - record: job_group_archiver:murmuration_archive_reached:timestamp_seconds
        expr: |
          max by (job, group, archiver) (
            max_over_time(clamp_min(
              timestamp(murmuration_archive_age_seconds) - murmuration_archive_age_seconds, 0)[2m:15s])
            or last_over_time(job_group_archiver:murmuration_archive_reached:timestamp_seconds[3d])
              > time() - 30 * 86400)

      # One alert for all groups of a service, with the label archiver if the nodes tell which one is behind. Deleted
      # groups are left out as in the next rule.
      - alert: MurmurationArchiveBehind
        expr: |
          max by (job, name, archiver) (label_replace(
            (time() - job_group_archiver:murmuration_archive_reached:timestamp_seconds > 600
              or on (job, group) time() - job_group:murmuration_archive_restorable:timestamp_seconds > 600)
              and on (job, group) (
                max_over_time(murmuration_role[10m])
                or (job_group:murmuration_archive_restorable:timestamp_seconds
                  and on (job) max_over_time(murmuration_replicas_omitted[10m]) > 0)),
            "name", "$1", "group", "(.+?)(-[0-9]+-of-[0-9]+.*|-placement)?"))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.name }} in {{ $labels.job }} cannot restore the last 10 minutes."
          description: "Check that murmuration backup --follow is running. Its output says what it waits for."

      # For daily backups; adjust the 26 hours to your schedule. The other lines leave out deleted groups. While
      # murmuration.metrics.groups-max omits replicas, any group may still exist. An archive counts as a backup.
      - alert: MurmurationBackupOverdue
        expr: |
          time() - job_group:murmuration_last_backup:timestamp_seconds > 26 * 3600
            and on (job, group) (
              max_over_time(murmuration_role[10m])
              or (job_group:murmuration_last_backup:timestamp_seconds
                and on (job) max_over_time(murmuration_replicas_omitted[10m]) > 0))
            unless on (job, group) time() - job_group:murmuration_archive_restorable:timestamp_seconds <= 26 * 3600
            unless on (job, group) time() - job_group_archiver:murmuration_archive_reached:timestamp_seconds <= 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.group }} in {{ $labels.job }} is more than 26 hours old."
          description: "Check the job that runs murmuration backup."
