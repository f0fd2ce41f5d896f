# Run with: promtool test rules alerts-test.yml
# 1x3 stands for four samples, _ for none, and stale for the first failed scrape.
# MonitoringIT checks the names and labels of all series against running nodes.
rule_files:
  - alerts.yml

tests:
  - name: A lasting condition fires after its time, and a shorter one never
    interval: 15s
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="no_leader",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="no_leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x3 0x16
      - series: 'murmuration_replicas_with_finding{kind="stalled",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="stalled",node="n2",job="murmuration",instance="n2"}'
        values: 1x3 0x16
      - series: 'murmuration_replicas_with_finding{kind="cpu_starved",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="disk_low",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="disk_full",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="memory_full",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="forked",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="forked",node="n2",job="murmuration",instance="n2"}'
        values: 1x3 0x16
      - series: 'murmuration_replicas_with_finding{kind="snapshot_failed",node="n1",job="murmuration",instance="n1"}'
        values: 2x7 0x12
      - series: 'murmuration_replicas_with_finding{kind="snapshot_failed",node="n2",job="murmuration",instance="n2"}'
        values: 1x3 0x16
      - series: 'murmuration_replicas_with_finding{kind="replica_down",node="n1",job="murmuration",instance="n1"}'
        values: 2x23 0x12
      - series: 'murmuration_replicas_with_finding{kind="replica_down",node="n2",job="murmuration",instance="n2"}'
        values: 1x19 0x16
      - series: 'murmuration_replicas_with_finding{kind="not_applied",node="n1",job="murmuration",instance="n1"}'
        values: 2x23 0x12
      - series: 'murmuration_replicas_with_finding{kind="not_applied",node="n2",job="murmuration",instance="n2"}'
        values: 1x19 0x16
      - series: 'murmuration_replicas_with_finding{kind="not_answered",node="n1",job="murmuration",instance="n1"}'
        values: 2x43 0x12
      - series: 'murmuration_replicas_with_finding{kind="not_answered",node="n2",job="murmuration",instance="n2"}'
        values: 1x39 0x16
      - series: 'murmuration_replicas_with_finding{kind="not_a_member",node="n1",job="murmuration",instance="n1"}'
        values: 2x123 0x12
      - series: 'murmuration_replicas_with_finding{kind="not_a_member",node="n2",job="murmuration",instance="n2"}'
        values: 1x119 0x16
    alert_rule_test:
      - {alertname: MurmurationNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: no_leader, severity: critical}
            exp_annotations:
              summary: "2 groups have no leader on n1."
              description: "Check that a majority of the voters is running and reachable. Run murmuration explain on this node."
      - {alertname: MurmurationNoLeader, eval_time: 4m, exp_alerts: []}
      - {alertname: MurmurationStalled, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: stalled, severity: critical}
            exp_annotations:
              summary: "2 replicas have stalled on n1."
              description: "Check the disk, and take a thread dump to find a blocked fold."
      - {alertname: MurmurationCpuStarved, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationCpuStarved
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: cpu_starved, severity: warning}
            exp_annotations:
              summary: "n1 is starved of CPU."
              description: "Run murmuration explain on this node, and raise its CPU limit or its heap."
      - {alertname: MurmurationDiskLow, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationDiskLow
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: disk_low, severity: warning}
            exp_annotations:
              summary: "n1 will soon have no disk space for more data."
              description: "Run murmuration explain on this node. Delete data, or free or enlarge its volume."
      - {alertname: MurmurationDiskFull, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationDiskFull
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: disk_full, severity: critical}
            exp_annotations:
              summary: "n1 has no disk space for more data."
              description: "Run murmuration explain on this node. Delete data, or free or enlarge its volume."
      - {alertname: MurmurationMemoryFull, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationMemoryFull
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: memory_full, severity: warning}
            exp_annotations:
              summary: "n1 refuses callers for lack of memory."
              description: "Run murmuration explain on this node, and raise its heap or reduce the use that it names."
      - {alertname: MurmurationConflictingHistories, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationConflictingHistories
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: forked, severity: critical}
            exp_annotations:
              summary: "2 groups on n1 have members with another history or identity."
              description: "Run murmuration explain on this node. Keep all data directories."
      - {alertname: MurmurationSnapshotFailed, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationSnapshotFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: snapshot_failed, severity: warning}
            exp_annotations:
              summary: "The last snapshot of 2 replicas on n1 failed."
              description: "Their logs grow until a snapshot succeeds. Run murmuration explain on this node."
      - {alertname: MurmurationReplicaDown, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationReplicaDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: replica_down, severity: critical}
            exp_annotations:
              summary: "2 replicas are not participating on n1."
              description: "Run murmuration explain on this node."
      - {alertname: MurmurationApplyBehind, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationApplyBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: not_applied, severity: warning}
            exp_annotations:
              summary: "2 replicas on n1 do not keep up with their committed entries."
              description: "Look for slow folds or a snapshot download. Run murmuration explain on this node."
      - {alertname: MurmurationCommandsWaiting, eval_time: 9m, exp_alerts: []}
      - alertname: MurmurationCommandsWaiting
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: not_answered, severity: warning}
            exp_annotations:
              summary: "Commands of 2 groups on n1 wait longer than the election timeout."
              description: "Run murmuration explain on this node."
      - {alertname: MurmurationNotAMember, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationNotAMember
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: not_a_member, severity: warning}
            exp_annotations:
              summary: "2 replicas on n1 are not members of their groups."
              description: "Add the node to those groups, or stop and erase its replicas."
      - {alertname: MurmurationNotAMember, eval_time: 33m, exp_alerts: []}

  - name: A finding comes and goes while its cause lasts
    interval: 15s
    input_series:
      # Leaders are elected and step down.
      - series: 'murmuration_replicas_with_finding{kind="no_leader",node="n1",job="murmuration",instance="n1"}'
        values: 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0
      # Each write of the disk takes several seconds.
      - series: 'murmuration_replicas_with_finding{kind="stalled",node="n1",job="murmuration",instance="n1"}'
        values: 1 0 0 1 1 0 1 0 0 1 1 0 1 0 0 1 1 0 1 0 0 1 1 0 1 0 0 1 1 0
      # A slow handler makes room, and the next command takes it.
      - series: 'murmuration_replicas_with_finding{kind="backlog_full",node="n1",job="murmuration",instance="n1"}'
        values: 1 0 1 1 0 1 1 1 0 1 0 1 1 0 1 1 1 0 1 0 1 1 0 1 1 1 0 1 0 1 1 0 1 1 1 0
      # The replica runs for 45 s, fails, and backs off for 30 s.
      - series: 'murmuration_replicas_with_finding{kind="replica_down",node="n1",job="murmuration",instance="n1"}'
        values: >-
          0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1 1 0 0 0 1
          1 0 0 0 1 1 0 0 0 1 1
      # The lag hovers around 1,000 entries.
      - series: 'murmuration_replicas_with_finding{kind="not_applied",node="n1",job="murmuration",instance="n1"}'
        values: >-
          1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1 0 1 1 0 1
          0 1 1 0 1 0 1 1 0 1 0
      # Each requested snapshot clears the finding until it fails too.
      - series: 'murmuration_replicas_with_finding{kind="snapshot_failed",node="n1",job="murmuration",instance="n1"}'
        values: 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0
      # Each snapshot briefly needs the space of two.
      - series: 'murmuration_disk_free_bytes{node="n1",job="murmuration",instance="n1"}'
        values: >-
          9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11
          9 9 9 11 9 9 9 11 9 9 9 11 9 9 9 11
      - series: 'murmuration_disk_capacity_bytes{node="n1",job="murmuration",instance="n1"}'
        values: 100x64
      - series: 'murmuration_disk_free_bytes{node="n2",job="murmuration",instance="n2"}'
        values: 11x64
      - series: 'murmuration_disk_capacity_bytes{node="n2",job="murmuration",instance="n2"}'
        values: 100x64
      # Failovers that are minutes apart.
      - series: 'murmuration_replicas_with_finding{kind="no_leader",node="n2",job="murmuration",instance="n2"}'
        values: 1 0x7 1 0x7 1 0x12
    alert_rule_test:
      - alertname: MurmurationNoLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: no_leader, severity: critical}
            exp_annotations:
              summary: "1 groups have no leader on n1."
              description: "Check that a majority of the voters is running and reachable. Run murmuration explain on this node."
      - alertname: MurmurationStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: stalled, severity: critical}
            exp_annotations:
              summary: "1 replicas have stalled on n1."
              description: "Check the disk, and take a thread dump to find a blocked fold."
      - alertname: MurmurationEffectBacklogFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: backlog_full, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 refuse commands that emit effects."
              description: "Run murmuration explain on the leader."
      - alertname: MurmurationSnapshotFailed
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: snapshot_failed, severity: warning}
            exp_annotations:
              summary: "The last snapshot of 1 replicas on n1 failed."
              description: "Their logs grow until a snapshot succeeds. Run murmuration explain on this node."
      - alertname: MurmurationReplicaDown
        eval_time: 14m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: replica_down, severity: critical}
            exp_annotations:
              summary: "1 replicas are not participating on n1."
              description: "Run murmuration explain on this node."
      - alertname: MurmurationApplyBehind
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: not_applied, severity: warning}
            exp_annotations:
              summary: "1 replicas on n1 do not keep up with their committed entries."
              description: "Look for slow folds or a snapshot download. Run murmuration explain on this node."
      - {alertname: MurmurationEffectBacklogFull, eval_time: 1m, exp_alerts: []}
      - {alertname: MurmurationDiskAlmostFull, eval_time: 6m, exp_alerts: []}
      - alertname: MurmurationDiskAlmostFull
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: critical}
            exp_annotations:
              summary: "Less than 10% of the data volume of n1 is free."
              description: "The node acknowledges no writes while the disk is full. Free space or enlarge the volume."

  - name: A finding moves with the leadership
    interval: 15s
    input_series:
      # Each leader commits nothing and steps down.
      - series: 'murmuration_replicas_with_finding{kind="not_committed",node="n1",job="murmuration",instance="n1"}'
        values: 1 0 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0 0 0 0
      - series: 'murmuration_replicas_with_finding{kind="not_committed",node="n2",job="murmuration",instance="n2"}'
        values: 0 1 0 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0 0 0
      - series: 'murmuration_replicas_with_finding{kind="not_committed",node="n3",job="murmuration",instance="n3"}'
        values: 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0
      # n2 takes over, and needs up to 30 s to find the problem again.
      - series: 'murmuration_replicas_with_finding{kind="member_behind",node="n1",job="murmuration",instance="n1"}'
        values: 1x10 0x14
      - series: 'murmuration_replicas_with_finding{kind="member_behind",node="n2",job="murmuration",instance="n2"}'
        values: 0x12 1x12
      - series: 'murmuration_replicas_with_finding{kind="member_too_slow",node="n1",job="murmuration",instance="n1"}'
        values: 1x10 0x14
      - series: 'murmuration_replicas_with_finding{kind="member_too_slow",node="n2",job="murmuration",instance="n2"}'
        values: 0x12 1x12
      - series: 'murmuration_replicas_with_finding{kind="overloaded",node="n1",job="murmuration",instance="n1"}'
        values: 1x10 0x14
      - series: 'murmuration_replicas_with_finding{kind="overloaded",node="n2",job="murmuration",instance="n2"}'
        values: 0x12 1x12
      - series: 'murmuration_replicas_with_finding{kind="timers_overdue",node="n1",job="murmuration",instance="n1"}'
        values: 1x10 0x14
      - series: 'murmuration_replicas_with_finding{kind="timers_overdue",node="n2",job="murmuration",instance="n2"}'
        values: 0x12 1x12
      - series: 'murmuration_replicas_with_finding{kind="projection_failing",node="n1",job="murmuration",instance="n1"}'
        values: 1x20
      - series: 'murmuration_replicas_with_finding{kind="projection_lagging",node="n1",job="murmuration",instance="n1"}'
        values: 1x20
      - series: 'murmuration_replicas_with_finding{kind="effect_failing",node="n1",job="murmuration",instance="n1"}'
        values: 1x20 0x24
      - series: 'murmuration_replicas_with_finding{kind="effect_failing",node="n2",job="murmuration",instance="n2"}'
        values: 0x22 1x22
      - series: 'murmuration_replicas_with_finding{kind="members_changing",node="n1",job="murmuration",instance="n1"}'
        values: 1x60 0x64
      - series: 'murmuration_replicas_with_finding{kind="members_changing",node="n2",job="murmuration",instance="n2"}'
        values: 0x62 1x62
      - series: 'murmuration_replicas_with_finding{kind="settings_differ",node="n1",job="murmuration",instance="n1"}'
        values: 1x60 0x64
      - series: 'murmuration_replicas_with_finding{kind="settings_differ",node="n2",job="murmuration",instance="n2"}'
        values: 0x62 1x62
      # All members report this one, but not in the first seconds of a term.
      - series: 'murmuration_replicas_with_finding{kind="upgrade_pending",node="n1",job="murmuration",instance="n1"}'
        values: 1x59 0 1x70
    alert_rule_test:
      - {alertname: MurmurationNotCommitting, eval_time: 1m, exp_alerts: []}
      - alertname: MurmurationNotCommitting
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: not_committed, severity: critical}
            exp_annotations:
              summary: "A group of murmuration commits nothing."
              description: "A majority does not acknowledge entries. Run murmuration explain on the leader."
      - {alertname: MurmurationMemberBehind, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationMemberBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: member_behind, severity: warning}
            exp_annotations:
              summary: "A group of murmuration has a member that lags or does not respond."
              description: "Another failure may cost the majority. Run murmuration explain on the leader."
      - {alertname: MurmurationMemberTooSlow, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationMemberTooSlow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: member_too_slow, severity: warning}
            exp_annotations:
              summary: "A group of murmuration has a member that cannot catch up at the current load."
              description: "Run murmuration explain on the leader for the cause and the remedy."
      - {alertname: MurmurationOverloaded, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationOverloaded
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: overloaded, severity: warning}
            exp_annotations:
              summary: "A group of murmuration refuses commands, because a queue or its log is full."
              description: "Reduce the load. Run murmuration explain on the leader for the limit."
      - {alertname: MurmurationTimersOverdue, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationTimersOverdue
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: timers_overdue, severity: warning}
            exp_annotations:
              summary: "Timers fire late in a group of murmuration."
              description: "Run murmuration explain on the leader."
      - {alertname: MurmurationProjectionFailing, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationProjectionFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: projection_failing, severity: warning}
            exp_annotations:
              summary: "A projection of murmuration keeps failing."
              description: "Run murmuration projections for the shard, the event and the error."
      - {alertname: MurmurationProjectionLagging, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationProjectionLagging
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: projection_lagging, severity: warning}
            exp_annotations:
              summary: "A projection of murmuration is behind by half of its feed's retention."
              description: "Run murmuration projections, and repair it before its events are dropped."
      - {alertname: MurmurationEffectFailing, eval_time: 9m, exp_alerts: []}
      - alertname: MurmurationEffectFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: effect_failing, severity: warning}
            exp_annotations:
              summary: "A group of murmuration has an effect that keeps failing."
              description: "Run murmuration explain on the leader for the key and the error."
      - {alertname: MurmurationMembershipChangeStuck, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationMembershipChangeStuck
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: members_changing, severity: warning}
            exp_annotations:
              summary: "Membership changes have been in progress in murmuration for 30 minutes."
              description: "Run murmuration explain on the leader."
      - {alertname: MurmurationSettingsDiffer, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationSettingsDiffer
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: settings_differ, severity: warning}
            exp_annotations:
              summary: "Members of a group of murmuration have different timing settings."
              description: "Use the same election-timeout and lease-reads on all nodes."
      - {alertname: MurmurationUpgradePending, eval_time: 4m, exp_alerts: []}
      - alertname: MurmurationUpgradePending
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: upgrade_pending, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 accept no command until their members' entities agree."
              description: "Run murmuration explain on the leader."

  - name: A restart does not resolve an alert
    interval: 15s
    input_series:
      # The scrapes fail for a minute, and then the replica reads its journal.
      - series: 'murmuration_replicas_with_finding{kind="other_group",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="unreadable_entities",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="unreadable_values",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="incompatible_release",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="index_invalid",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="index_blocked",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="upgrade_failed",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="undeclared_data",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="diverged",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="replay_unchecked",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_replicas_with_finding{kind="keys_full",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
      - series: 'murmuration_idempotency_key_retention_seconds{group="bank",node="n1",job="murmuration",instance="n1"}'
        values: 37x30
      - series: 'murmuration_replicas_with_finding{kind="timers_set_aside",node="n1",job="murmuration",instance="n1"}'
        values: 0 1x9 stale _x3 0 0 1x3 0x12
    alert_rule_test:
      - {alertname: MurmurationConflictingHistories, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationConflictingHistories
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: other_group, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 have members with another history or identity."
              description: "Run murmuration explain on this node. Keep all data directories."
      - {alertname: MurmurationConflictingHistories, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationUnreadableValues, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationUnreadableValues
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: unreadable_entities, severity: critical}
            exp_annotations:
              summary: "The release on n1 cannot read stored entities, timers, effects or replies of 1 groups."
              description: "Stop the rollout, and run murmuration explain on this node."
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: unreadable_values, severity: critical}
            exp_annotations:
              summary: "The release on n1 cannot read stored entities, timers, effects or replies of 1 groups."
              description: "Stop the rollout, and run murmuration explain on this node."
      - {alertname: MurmurationUnreadableValues, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationIncompatibleRelease, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationIncompatibleRelease
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: incompatible_release, severity: critical}
            exp_annotations:
              summary: "The release on n1 cannot use the stored data of 1 groups."
              description: "Restart no other node. Run murmuration explain on this one, and deploy the release that it asks for."
      - {alertname: MurmurationIncompatibleRelease, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationIndexUnusable, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationIndexUnusable
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: index_invalid, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 have an index that cannot be read until an operator acts."
              description: "Run murmuration explain on this node."
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: index_blocked, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 have an index that cannot be read until an operator acts."
              description: "Run murmuration explain on this node."
      - {alertname: MurmurationIndexUnusable, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationUpgradeFailed, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationUpgradeFailed
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: upgrade_failed, severity: critical}
            exp_annotations:
              summary: "1 groups on n1 refuse commands, because their upgrade command has failed."
              description: "Run murmuration explain on this node, and deploy a release that corrects the command."
      - {alertname: MurmurationUpgradeFailed, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationUndeclaredData, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationUndeclaredData
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: undeclared_data, severity: warning}
            exp_annotations:
              summary: "1 groups on n1 keep a table or kind that the release does not declare."
              description: "Run murmuration explain on this node, and declare or drop it."
      - {alertname: MurmurationUndeclaredData, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationReplicaDiverged, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationReplicaDiverged
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: diverged, severity: critical}
            exp_annotations:
              summary: "1 replicas on n1 have stopped, because they differ from other members."
              description: "Run murmuration explain on this node, and stop any rollout."
      - {alertname: MurmurationReplicaDiverged, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationReplayUnchecked, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationReplayUnchecked
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: replay_unchecked, severity: warning}
            exp_annotations:
              summary: "1 replicas on n1 could not compare a part of their replay."
              description: "Run murmuration explain on this node."
      - {alertname: MurmurationReplayUnchecked, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationKeysFull, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationKeysFull
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: keys_full, severity: warning}
            exp_annotations:
              summary: "1 groups on n1 drop idempotency keys early or refuse new ones."
              description: "Keys last only 37s. Run murmuration explain on this node."
      - {alertname: MurmurationKeysFull, eval_time: 8m, exp_alerts: []}
      - {alertname: MurmurationTimersSetAside, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationTimersSetAside
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, kind: timers_set_aside, severity: warning}
            exp_annotations:
              summary: "1 groups on n1 have timers that wait for an operator."
              description: "Run murmuration timers on this node."
      - {alertname: MurmurationTimersSetAside, eval_time: 8m, exp_alerts: []}

  - name: An undone effect is not repeated
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="effects_not_repeated",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 1 1 1 0x10
    alert_rule_test:
      - alertname: MurmurationEffectsNotRepeated
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: effects_not_repeated, severity: warning}
            exp_annotations:
              summary: "After an undo, murmuration has not repeated effects that their receivers may have."
              description: "Run murmuration effects, and reverse them if necessary."
      - {alertname: MurmurationEffectsNotRepeated, eval_time: 8m, exp_alerts: []}

  - name: A service runs on one node
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="no_redundancy",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 1 1 1 0x10
    alert_rule_test:
      - alertname: MurmurationNoRedundancy
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: no_redundancy, severity: warning}
            exp_annotations:
              summary: "A service of murmuration still depends on the disk of its first node."
              description: "Run murmuration explain. Start it on three nodes, with bootstrap-mode = never."
      - {alertname: MurmurationNoRedundancy, eval_time: 8m, exp_alerts: []}

  - name: A clock is wrong
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="clock_was_ahead",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 1 1 1 0x10
      - series: 'murmuration_replicas_with_finding{kind="timers_too_late",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 1 1 1 0x10
    alert_rule_test:
      - alertname: MurmurationClockInDoubt
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: clock_was_ahead, severity: warning}
            exp_annotations:
              summary: "A leader of murmuration has or had a wrong clock, or timers are over a week late."
              description: "Check the clocks, and run murmuration explain."
          - exp_labels: {job: murmuration, kind: timers_too_late, severity: warning}
            exp_annotations:
              summary: "A leader of murmuration has or had a wrong clock, or timers are over a week late."
              description: "Check the clocks, and run murmuration explain."
      - {alertname: MurmurationClockInDoubt, eval_time: 8m, exp_alerts: []}

  - name: A hold is forgotten
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_with_finding{kind="held",node="n1",job="murmuration",instance="n1"}'
        values: 2x40 0x10
    alert_rule_test:
      - {alertname: MurmurationWorkHeld, eval_time: 29m, exp_alerts: []}
      - alertname: MurmurationWorkHeld
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: murmuration, kind: held, severity: warning}
            exp_annotations:
              summary: "Nodes of murmuration have held timers, effects or projections for 30 minutes."
              description: "After your review, run murmuration release. Then remove murmuration.hold if it is set."
      - {alertname: MurmurationWorkHeld, eval_time: 45m, exp_alerts: []}

  - name: Processes exit
    interval: 15s
    input_series:
      # n1 stays down, n2 exits 30 s after each start, and n3 is restarted once.
      - series: 'up{job="murmuration",instance="n1"}'
        values: 1x3 0x20
      - series: 'up{job="murmuration",instance="n2"}'
        values: 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0
      - series: 'up{job="murmuration",instance="n3"}'
        values: 1x3 0 0 0 1x20
      - series: 'process_start_time_seconds{node="n2",job="murmuration",instance="n2"}'
        values: >-
          -5 -5 stale 40 40 stale 85 85 stale 130 130 stale 175 175 stale 220 220 stale 265 265 stale 310 310 stale
          355 355 stale
      - series: 'process_start_time_seconds{node="n3",job="murmuration",instance="n3"}'
        values: -9000x3 stale _x2 95x20
    alert_rule_test:
      - {alertname: MurmurationNodeDown, eval_time: 1m, exp_alerts: []}
      - alertname: MurmurationNodeDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "n1 cannot be scraped."
              description: "Check the process, the management port and the certificates."
      - alertname: MurmurationNodeDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "n1 cannot be scraped."
              description: "Check the process, the management port and the certificates."
          - exp_labels: {job: murmuration, instance: n2, severity: warning}
            exp_annotations:
              summary: "n2 cannot be scraped."
              description: "Check the process, the management port and the certificates."
      - {alertname: MurmurationNodeRestarting, eval_time: 2m, exp_alerts: []}
      - alertname: MurmurationNodeRestarting
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n2, node: n2, severity: warning}
            exp_annotations:
              summary: "n2 has restarted at least three times in 30 minutes."
              description: "Its log and its exit code give the reason."

  - name: Counters rise before the first scrape, or to the value that they had before a restart
    interval: 1m
    input_series:
      # n1 is new, n2 restarts, n3 counts while it runs, and the events of n4 are old.
      - series: 'process_start_time_seconds{node="n1",job="murmuration",instance="n1"}'
        values: _ 50x15
      - series: 'process_start_time_seconds{node="n2",job="murmuration",instance="n2"}'
        values: -9000 50x15
      - series: 'process_start_time_seconds{node="n3",job="murmuration",instance="n3"}'
        values: -9000x16
      - series: 'process_start_time_seconds{node="n4",job="murmuration",instance="n4"}'
        values: -9000x16
      - series: 'murmuration_replica_failures_total{node="n1",job="murmuration",instance="n1"}'
        values: _ 2x15
      - series: 'murmuration_replica_failures_total{node="n2",job="murmuration",instance="n2"}'
        values: 1x16
      - series: 'murmuration_replica_failures_total{node="n3",job="murmuration",instance="n3"}'
        values: 0 1x15
      - series: 'murmuration_replica_failures_total{node="n4",job="murmuration",instance="n4"}'
        values: 3x16
      - series: 'murmuration_fold_exceptions_total{node="n1",job="murmuration",instance="n1"}'
        values: _ 2x15
      - series: 'murmuration_fold_exceptions_total{node="n2",job="murmuration",instance="n2"}'
        values: 1x16
      - series: 'murmuration_fold_exceptions_total{node="n3",job="murmuration",instance="n3"}'
        values: 0 1x15
      - series: 'murmuration_fold_exceptions_total{node="n4",job="murmuration",instance="n4"}'
        values: 3x16
    alert_rule_test:
      - {alertname: MurmurationReplicaFailed, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationReplicaFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: warning}
            exp_annotations:
              summary: "A replica on n1 has stopped because of an error."
              description: "The node's log gives the reason."
          - exp_labels: {job: murmuration, instance: n2, node: n2, severity: warning}
            exp_annotations:
              summary: "A replica on n2 has stopped because of an error."
              description: "The node's log gives the reason."
          - exp_labels: {job: murmuration, instance: n3, node: n3, severity: warning}
            exp_annotations:
              summary: "A replica on n3 has stopped because of an error."
              description: "The node's log gives the reason."
      - {alertname: MurmurationReplicaFailed, eval_time: 12m, exp_alerts: []}
      - {alertname: MurmurationFoldThrew, eval_time: 0m, exp_alerts: []}
      - alertname: MurmurationFoldThrew
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: warning}
            exp_annotations:
              summary: "A fold on n1 has thrown an exception."
              description: "The command was rejected. The node's log has the stack trace."
          - exp_labels: {job: murmuration, instance: n2, node: n2, severity: warning}
            exp_annotations:
              summary: "A fold on n2 has thrown an exception."
              description: "The command was rejected. The node's log has the stack trace."
          - exp_labels: {job: murmuration, instance: n3, node: n3, severity: warning}
            exp_annotations:
              summary: "A fold on n3 has thrown an exception."
              description: "The command was rejected. The node's log has the stack trace."
      - {alertname: MurmurationFoldThrew, eval_time: 12m, exp_alerts: []}

  - name: Rates and levels
    interval: 1m
    input_series:
      # n1 has each problem, and n2 does not.
      - series: 'murmuration_leader_changes_total{node="n1",job="murmuration",instance="n1"}'
        values: 0x1 1x2 2x2 3x2 4x2 5x2 6x2 7x2 8x2
      - series: 'murmuration_leader_changes_total{node="n2",job="murmuration",instance="n2"}'
        values: 0 3x24
      - series: 'murmuration_asks_total{outcome="ok",node="n1",job="murmuration",instance="n1"}'
        values: 0+90x24
      - series: 'murmuration_asks_total{outcome="no_leader",node="n1",job="murmuration",instance="n1"}'
        values: 0+10x24
      - series: 'murmuration_asks_total{outcome="rejected",node="n2",job="murmuration",instance="n2"}'
        values: 0+50x24
      - series: 'murmuration_asks_total{outcome="unknown",node="n2",job="murmuration",instance="n2"}'
        values: 0+1x24
      - series: 'murmuration_reads_total{consistency="linearizable",outcome="ok",node="n1",job="murmuration",instance="n1"}'
        values: 0+90x24
      - series: 'murmuration_reads_total{consistency="linearizable",outcome="no_leader",node="n1",job="murmuration",instance="n1"}'
        values: 0+10x24
      - series: 'murmuration_reads_total{consistency="linearizable",outcome="failed",node="n2",job="murmuration",instance="n2"}'
        values: 0+50x24
      - series: 'murmuration_reads_total{consistency="linearizable",outcome="no_leader",node="n2",job="murmuration",instance="n2"}'
        values: 0+1x24
      # A snapshot empties the log of n2.
      - series: 'murmuration_max_log_usage_ratio{node="n1",job="murmuration",instance="n1"}'
        values: 0.7 0.81+0.01x10
      - series: 'murmuration_max_log_usage_ratio{node="n2",job="murmuration",instance="n2"}'
        values: 0.3 0.6 0.85 0.3 0.6 0.85 0.3 0.6 0.85 0.3 0.6 0.85
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.05",node="n1",job="murmuration",instance="n1"}'
        values: 0+950x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.1",node="n1",job="murmuration",instance="n1"}'
        values: 0+970x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.25",node="n1",job="murmuration",instance="n1"}'
        values: 0+1000x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="+Inf",node="n1",job="murmuration",instance="n1"}'
        values: 0+1000x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.05",node="n2",job="murmuration",instance="n2"}'
        values: 0+950x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.1",node="n2",job="murmuration",instance="n2"}'
        values: 0+995x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="0.25",node="n2",job="murmuration",instance="n2"}'
        values: 0+1000x24
      - series: 'murmuration_fsync_duration_seconds_bucket{le="+Inf",node="n2",job="murmuration",instance="n2"}'
        values: 0+1000x24
      - series: 'murmuration_max_effect_age_seconds{node="n1",job="murmuration",instance="n1"}'
        values: 850+60x10
      - series: 'murmuration_max_effect_age_seconds{node="n2",job="murmuration",instance="n2"}'
        values: 850 910 970 0x8
      - series: 'murmuration_certificate_expiring{file="certificate",serial="2a",subject="CN=middle",node="n1",job="murmuration",instance="n1"}'
        values: 0x4 1x20
      - series: 'murmuration_certificate_remaining_seconds{file="certificate",serial="2a",subject="CN=middle",node="n1",job="murmuration",instance="n1"}'
        values: 600-60x24
      - series: 'murmuration_certificate_expiring{file="certificate",serial="2b",subject="CN=middle",node="n2",job="murmuration",instance="n2"}'
        values: 0x24
      - series: 'murmuration_certificate_remaining_seconds{file="certificate",serial="2b",subject="CN=middle",node="n2",job="murmuration",instance="n2"}'
        values: 86400-60x24
    alert_rule_test:
      - {alertname: MurmurationLeaderUnstable, eval_time: 21m, exp_alerts: []}
      - alertname: MurmurationLeaderUnstable
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: warning}
            exp_annotations:
              summary: "Leaders have kept changing on n1 for 20 minutes."
              description: "Check for GC pauses, a slow disk or packet loss, or raise murmuration.election-timeout."
      - {alertname: MurmurationCommandsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationCommandsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical}
            exp_annotations:
              summary: "More than 5% of the commands on n1 fail."
              description: "The outcome label of murmuration_asks_total shows why."
      - {alertname: MurmurationReadsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationReadsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: critical}
            exp_annotations:
              summary: "More than 5% of the reads on n1 fail."
              description: "The outcome label of murmuration_reads_total shows why."
      - {alertname: MurmurationLogAlmostFull, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationLogAlmostFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: warning}
            exp_annotations:
              summary: "A log on n1 is more than 80% full."
              description: "A full log refuses commands. Look for failed snapshots or a slow fold."
      - {alertname: MurmurationSlowFsync, eval_time: 10m, exp_alerts: []}
      - alertname: MurmurationSlowFsync
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, severity: warning}
            exp_annotations:
              summary: "More than 1% of the fsyncs on n1 take over 100 ms."
              description: "Every command waits for an fsync. Use a faster or dedicated disk."
      - {alertname: MurmurationEffectsDelayed, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationEffectsDelayed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, severity: warning}
            exp_annotations:
              summary: "An effect on n1 has awaited delivery for more than 15 minutes."
              description: "Run murmuration explain on the leader, and check that its handlers keep up."
      - {alertname: MurmurationCertificateExpiring, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationCertificateExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, file: certificate, serial: 2a, subject: CN=middle, severity: warning}
            exp_annotations:
              summary: "The certificate CN=middle on n1 is due for renewal."
              description: "Run murmuration explain on this node for the file and the date."
      - {alertname: MurmurationCertificateExpired, eval_time: 10m, exp_alerts: []}
      - alertname: MurmurationCertificateExpired
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n1, node: n1, file: certificate, serial: 2a, subject: CN=middle, severity: critical}
            exp_annotations:
              summary: "The certificate CN=middle on n1 has expired."
              description: "Renew it before you restart any node, or remove it if it is no longer used."

  - name: A node that cannot read the placement keeps its last value
    interval: 1m
    input_series:
      # The service bank stays unbalanced, and its placement group changes its leader once.
      - series: 'murmuration_sharding_balanced{sharded_service="bank",node="n1",job="murmuration",instance="n1"}'
        values: 0x62
      - series: 'murmuration_sharding_placement_available{sharded_service="bank",node="n1",job="murmuration",instance="n1"}'
        values: 1x29 0 1x32
      # The service mail becomes balanced after n2 has been cut off.
      - series: 'murmuration_sharding_balanced{sharded_service="mail",node="n1",job="murmuration",instance="n1"}'
        values: 0x9 1x52
      - series: 'murmuration_sharding_placement_available{sharded_service="mail",node="n1",job="murmuration",instance="n1"}'
        values: 1x62
      - series: 'murmuration_sharding_balanced{sharded_service="mail",node="n2",job="murmuration",instance="n2"}'
        values: 0x62
      - series: 'murmuration_sharding_placement_available{sharded_service="mail",node="n2",job="murmuration",instance="n2"}'
        values: 1 0x61
    alert_rule_test:
      - {alertname: MurmurationPlacementUnbalanced, eval_time: 60m, exp_alerts: []}
      - alertname: MurmurationPlacementUnbalanced
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: murmuration, sharded_service: bank, severity: warning}
            exp_annotations:
              summary: "The sharded service bank has not been balanced for an hour."
              description: "Run murmuration shards for the reason."
      - {alertname: MurmurationPlacementUnavailable, eval_time: 5m, exp_alerts: []}
      - alertname: MurmurationPlacementUnavailable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n2, node: n2, sharded_service: mail, severity: warning}
            exp_annotations:
              summary: "n2 cannot read the placement of mail."
              description: "Check that a majority of the placement group is running and reachable from this node."
      - alertname: MurmurationPlacementUnavailable
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: murmuration, instance: n2, node: n2, sharded_service: mail, severity: warning}
            exp_annotations:
              summary: "n2 cannot read the placement of mail."
              description: "Check that a majority of the placement group is running and reachable from this node."

  - name: Backups turn 26 hours old in the 15th minute
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_omitted{node="n2",job="murmuration",instance="n2"}'
        values: 0x22
      # n1 restarts, and forgets the last backup.
      - series: 'murmuration_backup_age_seconds{group="forgotten",node="n1",job="murmuration",instance="n1"}'
        values: 92730+60x1 stale
      - series: 'murmuration_role{group="forgotten",role="leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x22
      # The next backup comes late.
      - series: 'murmuration_backup_age_seconds{group="late",node="n2",job="murmuration",instance="n2"}'
        values: 92730+60x17 5+60x4
      - series: 'murmuration_role{group="late",role="leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x22
      # n3 takes the next backup and restarts, while n2 still exports the previous one.
      - series: 'murmuration_backup_age_seconds{group="elsewhere",node="n2",job="murmuration",instance="n2"}'
        values: 92730+60x22
      - series: 'murmuration_backup_age_seconds{group="elsewhere",node="n3",job="murmuration",instance="n3"}'
        values: _x3 5 stale
      - series: 'murmuration_role{group="elsewhere",role="leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x22
      - series: 'murmuration_backup_age_seconds{group="deleted",node="n2",job="murmuration",instance="n2"}'
        values: 92730+60x1 stale
      - series: 'murmuration_role{group="deleted",role="leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x1 stale
      - series: 'murmuration_role{group="never",role="leader",node="n2",job="murmuration",instance="n2"}'
        values: 1x22
    alert_rule_test:
      - {alertname: MurmurationBackupOverdue, eval_time: 14m, exp_alerts: []}
      - alertname: MurmurationBackupOverdue
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: murmuration, group: forgotten, severity: warning}
            exp_annotations:
              summary: "The last backup of forgotten in murmuration is more than 26 hours old."
              description: "Check the job that runs murmuration backup."
          - exp_labels: {job: murmuration, group: late, severity: warning}
            exp_annotations:
              summary: "The last backup of late in murmuration is more than 26 hours old."
              description: "Check the job that runs murmuration backup."
      - alertname: MurmurationBackupOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: murmuration, group: forgotten, severity: warning}
            exp_annotations:
              summary: "The last backup of forgotten in murmuration is more than 26 hours old."
              description: "Check the job that runs murmuration backup."

  - name: A group without series of its own is watched for 30 days after its last backup
    interval: 1m
    input_series:
      - series: 'murmuration_replicas_omitted{node="n1",job="murmuration",instance="n1"}'
        values: 900 stale _ 900x12
      - series: 'murmuration_backup_age_seconds{group="g999",node="n1",job="murmuration",instance="n1"}'
        values: 2591430 stale
    alert_rule_test:
      - alertname: MurmurationBackupOverdue
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: murmuration, group: g999, severity: warning}
            exp_annotations:
              summary: "The last backup of g999 in murmuration is more than 26 hours old."
              description: "Check the job that runs murmuration backup."
      - {alertname: MurmurationBackupOverdue, eval_time: 10m, exp_alerts: []}

  - name: An archive falls behind if its archiver dies or gets no base, and otherwise counts as a backup
    interval: 1m
    input_series:
      # The archiver dies, and the node then restarts.
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="my-shop-0-of-2",node="n1",job="murmuration",instance="n1"}'
        values: 0 60 120 120 stale
      - series: 'murmuration_role{group="my-shop-0-of-2",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="my-shop-placement",node="n1",job="murmuration",instance="n1"}'
        values: 0 60 120 120 stale
      - series: 'murmuration_role{group="my-shop-placement",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="baseless",node="n1",job="murmuration",instance="n1"}'
        values: 0x30
      - series: 'murmuration_role{group="baseless",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="deleted",node="n1",job="murmuration",instance="n1"}'
        values: 0 60 stale
      - series: 'murmuration_role{group="deleted",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x1 stale
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="current",node="n1",job="murmuration",instance="n1"}'
        values: 0+60x30
      - series: 'murmuration_role{group="current",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      - series: 'murmuration_backup_age_seconds{group="current",node="n1",job="murmuration",instance="n1"}'
        values: 93000+60x30
    alert_rule_test:
      - {alertname: MurmurationArchiveBehind, eval_time: 15m, exp_alerts: []}
      - alertname: MurmurationArchiveBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: murmuration, name: baseless, severity: warning}
            exp_annotations:
              summary: "The archive of baseless in murmuration cannot restore the last 10 minutes."
              description: "Check that murmuration backup --follow is running. Its output says what it waits for."
          - exp_labels: {job: murmuration, name: my-shop, severity: warning}
            exp_annotations:
              summary: "The archive of my-shop in murmuration cannot restore the last 10 minutes."
              description: "Check that murmuration backup --follow is running. Its output says what it waits for."
      - {alertname: MurmurationBackupOverdue, eval_time: 20m, exp_alerts: []}

  - name: Neither another archiver nor a wrong clock hides an archiver that has stopped
    interval: 1m
    input_series:
      # One of two archivers dies, and the node then restarts.
      - series: 'murmuration_archive_age_seconds{group="two",archiver="dead0000",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 60 stale
      - series: 'murmuration_archive_age_seconds{group="two",archiver="healthy0",node="n1",job="murmuration",instance="n1"}'
        values: 5x30
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="two",node="n1",job="murmuration",instance="n1"}'
        values: 0+60x30
      - series: 'murmuration_role{group="two",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      # It finds damage, and gets no new base.
      - series: 'murmuration_archive_age_seconds{group="damaged",archiver="damaged0",node="n1",job="murmuration",instance="n1"}'
        values: 0 0 Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="damaged",node="n1",job="murmuration",instance="n1"}'
        values: 0 60 0x28
      - series: 'murmuration_role{group="damaged",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      # A node reports only a restorable time, which is a year ahead.
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="ahead",node="n1",job="murmuration",instance="n1"}'
        values: 31536000x30
      - series: 'murmuration_role{group="ahead",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
      # An archiver restarts.
      - series: 'murmuration_archive_age_seconds{group="restarted",archiver="restart0",node="n1",job="murmuration",instance="n1"}'
        values: _ _ 5x10 Inf Inf 5x16
      - series: 'murmuration_archive_restorable_timestamp_seconds{group="restarted",node="n1",job="murmuration",instance="n1"}'
        values: 0+60x30
      - series: 'murmuration_role{group="restarted",role="leader",node="n1",job="murmuration",instance="n1"}'
        values: 1x30
    alert_rule_test:
      - alertname: MurmurationArchiveBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: murmuration, name: two, archiver: dead0000, severity: warning}
            exp_annotations:
              summary: "The archive of two in murmuration cannot restore the last 10 minutes."
              description: "Check that murmuration backup --follow is running. Its output says what it waits for."
          - exp_labels: {job: murmuration, name: damaged, archiver: damaged0, severity: warning}
            exp_annotations:
              summary: "The archive of damaged in murmuration cannot restore the last 10 minutes."
              description: "Check that murmuration backup --follow is running. Its output says what it waits for."
          - exp_labels: {job: murmuration, name: ahead, severity: warning}
            exp_annotations:
              summary: "The archive of ahead in murmuration cannot restore the last 10 minutes."
              description: "Check that murmuration backup --follow is running. Its output says what it waits for."
