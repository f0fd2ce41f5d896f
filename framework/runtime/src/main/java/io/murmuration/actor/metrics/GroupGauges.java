package io.murmuration.actor.metrics;

import io.murmuration.Finding;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.TableView;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the samples of a node's groups into gauges. Totals and maxima cover all groups, so that alerts miss none. Only
 * a limited number of replicas get series of their own. A value that an actor has not reported is left out, because 0
 * would look like a lost log.
 */
final class GroupGauges {
    /** Always exported, so that alerts and graphs see 0 instead of no series. */
    private static final List<ReplicaRole> USUAL_ROLES = List.of(ReplicaRole.LEADER, ReplicaRole.FOLLOWER);

    /** The order by name is the same on all nodes, so they tend to export the same groups. */
    private static final Comparator<GroupSample> MOST_SERIOUS_FIRST = Comparator.comparing(
                    GroupGauges::worstFinding, Comparator.nullsLast(Comparator.<Finding.Kind>naturalOrder()))
            .thenComparing(GroupSample::group);

    private GroupGauges() {}

    static GaugeValues of(List<GroupSample> samples, int groupsMax) {
        GaugeValues gauges = zeros();
        List<GroupSample> replicas = new ArrayList<>();
        for (GroupSample sample : samples) {
            addGateway(gauges, sample);
            if (sample.client()) {
                gauges.add(Metric.CLIENTS, 1);
            } else {
                addToNode(gauges, sample);
                replicas.add(sample);
            }
        }
        gauges.add(Metric.REPLICAS_OMITTED, Math.max(0, replicas.size() - groupsMax));
        replicas.stream().sorted(MOST_SERIOUS_FIRST).limit(groupsMax).forEach(sample -> addOwn(gauges, sample));
        return gauges;
    }

    private static Finding.@Nullable Kind worstFinding(GroupSample sample) {
        return sample.findings().stream().min(Comparator.naturalOrder()).orElse(null);
    }

    private static GaugeValues zeros() {
        GaugeValues gauges = new GaugeValues();
        USUAL_ROLES.forEach(role -> gauges.add(Metric.REPLICAS, 0, "role", role.toString()));
        for (Finding.Kind kind : Finding.Kind.values()) {
            gauges.add(Metric.REPLICAS_WITH_FINDING, 0, "kind", Metric.label(kind));
        }
        gauges.add(Metric.CLIENTS, 0);
        gauges.add(Metric.PENDING_COMMANDS, 0);
        gauges.add(Metric.QUEUE_BYTES, 0, "queue", "gateway");
        gauges.add(Metric.QUEUE_BYTES, 0, "queue", "proposals");
        gauges.add(Metric.MAX_APPLY_LAG_ENTRIES, 0);
        gauges.add(Metric.MAX_LOG_USAGE_RATIO, 0);
        gauges.add(Metric.MAX_TIMER_OVERDUE_SECONDS, 0);
        gauges.add(Metric.MAX_EFFECT_AGE_SECONDS, 0);
        return gauges;
    }

    private static void addGateway(GaugeValues gauges, GroupSample sample) {
        ClientView gateway = sample.replies() == null ? null : sample.replies().gateway();
        if (gateway != null) {
            gauges.add(Metric.PENDING_COMMANDS, gateway.open());
            gauges.add(Metric.QUEUE_BYTES, (double) gateway.bytes(), "queue", "gateway");
        }
    }

    private static void addToNode(GaugeValues gauges, GroupSample sample) {
        gauges.add(Metric.REPLICAS, 1, "role", sample.role().toString());
        sample.findings().stream()
                .distinct()
                .forEach(kind -> gauges.add(Metric.REPLICAS_WITH_FINDING, 1, "kind", Metric.label(kind)));
        // Also for omitted replicas. The next backup may go through another node, so a node's maximum would not do.
        sample.backupAgeMillis()
                .ifPresent(age -> gauges.add(Metric.BACKUP_AGE_SECONDS, age / 1e3, "group", sample.group()));
        if (sample.archives() != null) {
            addArchives(gauges, sample.group(), sample.archives());
        }
        sample.snapshotAgeMillis().ifPresent(age -> gauges.max(Metric.MAX_SNAPSHOT_AGE_SECONDS, age / 1e3));
        TableView table = sample.table();
        if (table != null) {
            gauges.add(Metric.DISK_USED_BYTES, (double) table.diskBytes(), "store", "tables");
            gauges.max(Metric.ENTITY_CACHE_BYTES, (double) table.cache().bytes());
        }
        StatusReplies replies = sample.replies();
        if (replies == null || replies.log() == null) {
            return;
        }
        LogView log = replies.log();
        gauges.add(Metric.QUEUE_BYTES, (double) log.room().queued(), "queue", "proposals");
        gauges.max(Metric.MAX_LOG_USAGE_RATIO, log.room().usage().ratio());
        gauges.add(Metric.LOG_RETAINED_BYTES, (double) log.room().retained());
        log.matched()
                .forEach((follower, match) ->
                        gauges.max(Metric.MAX_FOLLOWER_LAG_ENTRIES, lag(log, match), "follower", follower));
        if (replies.machine() != null) {
            gauges.max(Metric.MAX_APPLY_LAG_ENTRIES, (double)
                    (log.commit() - replies.machine().applied()));
            ManagedView managed = replies.machine().managed();
            gauges.max(Metric.MAX_TIMER_OVERDUE_SECONDS, managed.overdueMillis() / 1e3);
            gauges.max(Metric.MAX_EFFECT_AGE_SECONDS, managed.oldestEffectMillis() / 1e3);
        }
    }

    private static void addArchives(GaugeValues gauges, String group, ArchiveReports.Sample archives) {
        gauges.add(Metric.ARCHIVE_RESTORABLE_TIMESTAMP_SECONDS, archives.restorableMillis() / 1e3, "group", group);
        archives.ageSeconds()
                .forEach((archiver, age) ->
                        gauges.add(Metric.ARCHIVE_AGE_SECONDS, age, "group", group, "archiver", archiver));
    }

    private static void addOwn(GaugeValues gauges, GroupSample sample) {
        String group = sample.group();
        gauges.add(Metric.ROLE, 1, "group", group, "role", sample.role().toString());
        sample.findings().forEach(kind -> gauges.add(Metric.FINDINGS, 1, "group", group, "kind", Metric.label(kind)));
        sample.snapshotAgeMillis().ifPresent(age -> gauges.add(Metric.SNAPSHOT_AGE_SECONDS, age / 1e3, "group", group));
        StatusReplies replies = sample.replies();
        FeedView feed = replies == null ? null : replies.feed();
        if (feed != null) {
            addFeed(gauges, group, feed);
        }
        View election = replies == null ? null : replies.election();
        gauges.add(Metric.HAS_LEADER, election == null || election.leader() == null ? 0 : 1, "group", group);
        if (election != null) {
            gauges.add(Metric.TERM, (double) election.term(), "group", group);
        }
        if (replies != null && replies.machine() != null) {
            gauges.add(Metric.APPLIED_INDEX, (double) replies.machine().applied(), "group", group);
            addOwnManaged(gauges, group, replies.machine().managed());
        }
        if (replies != null && replies.log() != null) {
            addOwnLog(gauges, group, replies.log());
        }
        TableView table = sample.table();
        if (table != null) {
            addOwnTable(gauges, group, table);
        }
    }

    private static void addOwnTable(GaugeValues gauges, String group, TableView table) {
        table.building()
                .forEach(index -> gauges.add(
                        Metric.INDEX_BUILD_ROWS, (double) index.done(), "group", group, "index", index.index()));
        gauges.add(Metric.ENTITIES, (double) table.entities(), "group", group, "storage", table.storage());
        gauges.add(Metric.ENTITY_BYTES, (double) table.encodedBytes(), "group", group);
        gauges.add(Metric.ENTITY_DISK_BYTES, (double) table.diskBytes(), "group", group);
        gauges.add(Metric.ENTITY_UNWRITTEN_BYTES, (double) table.unwrittenBytes(), "group", group);
    }

    /** A group gets no series for a feature that it does not use. */
    private static void addOwnManaged(GaugeValues gauges, String group, ManagedView view) {
        if (view.timers() > 0 || view.fired() > 0) {
            gauges.add(Metric.PENDING_TIMERS, view.timers(), "group", group);
            gauges.add(Metric.PARKED_TIMERS, view.blocked().parked(), "group", group);
            gauges.add(Metric.SET_ASIDE_TIMERS, view.blocked().setAside(), "group", group);
            gauges.add(Metric.TIMER_OVERDUE_SECONDS, view.overdueMillis() / 1e3, "group", group);
        }
        if (view.effects() > 0 || view.emits()) {
            gauges.add(Metric.PENDING_EFFECTS, view.effects(), "group", group);
            gauges.add(Metric.PENDING_EFFECT_BYTES, (double) view.effectBytes(), "group", group);
            gauges.add(Metric.EFFECT_AGE_SECONDS, view.oldestEffectMillis() / 1e3, "group", group);
            gauges.add(Metric.FAILING_EFFECTS, view.delivering().failing(), "group", group);
        }
        if (view.keys() > 0) {
            gauges.add(Metric.IDEMPOTENCY_KEYS, view.keys(), "group", group);
            gauges.add(Metric.IDEMPOTENCY_KEY_BYTES, (double) view.keyBytes(), "group", group);
            gauges.add(Metric.IDEMPOTENCY_KEY_AGE_SECONDS, view.oldestKeyMillis() / 1e3, "group", group);
            gauges.add(Metric.IDEMPOTENCY_KEY_RETENTION_SECONDS, view.keyRetentionMillis() / 1e3, "group", group);
        }
        if (view.version() > 0 || view.supportedVersion() > 0) {
            gauges.add(Metric.MACHINE_VERSION, view.version(), "group", group);
        }
    }

    private static void addOwnLog(GaugeValues gauges, String group, LogView log) {
        gauges.add(Metric.COMMIT_INDEX, (double) log.commit(), "group", group);
        gauges.add(Metric.LOG_BYTES, (double) log.room().bytes(), "group", group);
        gauges.add(Metric.SNAPSHOT_INDEX, (double) log.snapshot(), "group", group);
        LogView.Leading leading = log.leading();
        if (leading != null) {
            String reason = leading.heldBy() == null ? "none" : Metric.label(leading.heldBy());
            gauges.add(Metric.BATCH_HELD_SECONDS, leading.queuedNanos() / 1e9, "group", group, "reason", reason);
        }
        log.matched()
                .forEach((follower, match) ->
                        gauges.add(Metric.FOLLOWER_LAG_ENTRIES, lag(log, match), "group", group, "follower", follower));
    }

    private static double lag(LogView leader, long match) {
        return (double) Math.max(0, leader.last().index() - match);
    }

    private static void addFeed(GaugeValues gauges, String group, FeedView feed) {
        gauges.add(Metric.FEED_EVENTS, (double) (feed.end() - feed.first()), "group", group);
        gauges.add(Metric.FEED_BYTES, (double) feed.bytes(), "group", group);
        gauges.add(Metric.FEED_LIMIT_BYTES, (double) feed.bytesMax(), "group", group);
        gauges.add(Metric.FEED_AGE_SECONDS, feed.ageMillis() / 1e3, "group", group);
        for (FeedView.Lag lag : feed.projections()) {
            String[] labels = {"group", group, "projection", lag.projection().name()};
            gauges.add(Metric.PROJECTION_LAG_EVENTS, (double) lag.events(), labels);
            gauges.add(Metric.PROJECTION_LAG_SECONDS, lag.millis() / 1e3, labels);
            gauges.add(Metric.PROJECTION_RETENTION_RATIO, lag.retentionUsed(), labels);
            gauges.add(Metric.PROJECTION_FAILING, lag.failure().isEmpty() ? 0 : 1, labels);
        }
    }
}
