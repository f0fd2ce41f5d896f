package io.murmuration.actor.status;

import static io.murmuration.actor.status.FollowerExplainer.STILL_TIMEOUTS;
import static io.murmuration.actor.status.FollowerExplainer.partOf;
import static io.murmuration.actor.status.FollowerExplainer.seconds;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.TableView;
import io.murmuration.actor.memory.MemoryView;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.election.Health;
import io.murmuration.core.election.Heard;
import io.murmuration.core.election.NoLeaderReason;
import io.murmuration.core.election.Role;
import io.murmuration.core.election.View;
import io.murmuration.core.log.FollowerView;
import io.murmuration.core.log.HoldReason;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.snapshot.SnapshotsView;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the status replies of a replica's actors into an {@link Explanation}. It is a pure function of the replies.
 * Transient conditions are left out: something must have waited for T, or made no progress for several T.
 */
public final class Explainer {
    /** A state machine that is advancing and lags by fewer entries counts as caught up. */
    static final long BEHIND_ENTRIES = FollowerExplainer.BEHIND_ENTRIES;
    /** For how many T a refusal is reported. The refused clients retry within that time. */
    static final long REFUSED_TIMEOUTS = 10;

    private static final String WAITS_FOR_MEMORY = "the replica waits for memory that changed entities take until they"
            + " are committed and written. Check the disk and this node's other groups, or raise the heap.";

    private final StatusReplies replies;
    private final List<Finding> findings = new ArrayList<>();

    private Explainer(StatusReplies replies) {
        this.replies = replies;
    }

    /** Returns the findings, the most serious kinds first. */
    public static Explanation explain(StatusReplies replies) {
        Explainer explainer = new Explainer(replies);
        explainer.collectFindings();
        String noRedundancy = replies.contacts().noRedundancy();
        if (noRedundancy != null) {
            explainer.group(Kind.NO_REDUNDANCY, noRedundancy);
        }
        explainer.findings.sort(Comparator.comparing(Finding::kind));
        String starvation = replies.contacts().starvation();
        if (starvation != null) {
            // First, because it is the likely cause of the others.
            explainer.findings.add(0, new Finding(Kind.CPU_STARVED, replies.node(), starvation));
        }
        if (!replies.incompatible().isEmpty()) {
            explainer.findings.add(0, new Finding(Kind.INCOMPATIBLE_RELEASE, replies.node(), replies.incompatible()));
        }
        List<Finding> named = explainer.findings.stream()
                .map(each -> new Finding(each.kind(), each.node(), Remedy.named(each.message(), replies.group())))
                .toList();
        return new Explanation(replies.group(), replies.node(), explainer.summary(), named);
    }

    private void collectFindings() {
        StatusReplies.Down down = replies.down();
        if (down != null) {
            boolean explained = replies.incompatible().endsWith(Remedy.named(down.why(), replies.group()));
            own(
                    down.stop() == StopReason.DIVERGENCE && !explained ? Kind.DIVERGED : kindOf(down.role()),
                    explained ? "This replica has stopped, and keeps its data." : down.why());
            return;
        }
        String silent = replies.silent();
        if (silent != null) {
            own(Kind.STALLED, silent);
        }
        View election = replies.election();
        LogView log = replies.log();
        if (log != null && log.outside() != null) {
            own(Kind.NOT_A_MEMBER, log.outside());
        } else if (election != null && election.leader() == null) {
            NoLeaderReason why = replies.whyNoLeader(election);
            group(Kind.NO_LEADER, why == null ? "No leader is known." : withRemedy(why));
            if (!replies.trouble().isEmpty()) {
                own(Kind.REPLICA_DOWN, replies.restartNotice());
            }
        } else if (replies.apart() != null) {
            own(Kind.MEMBER_BEHIND, replies.apart());
        }
        if (election != null && log != null) {
            checkStalls(election.health(), log);
            if (log.leading() != null && election.role() == Role.LEADER) {
                checkLeader(election, log, log.leading());
            } else if (election.leader() != null) {
                checkFollower(election, log, election.leader());
            }
        }
        report(Kind.OTHER_GROUP, replies.notices().otherGroups());
        machine();
        folds();
        managed();
        disk();
        memory().shortages().forEach(cause -> own(Kind.MEMORY_FULL, cause));
        SnapshotsView snapshots = replies.snapshots();
        if (snapshots != null && snapshots.incoming() != null) {
            incomingSnapshot(snapshots.incoming());
        }
        if (snapshots != null && snapshots.failure() != null) {
            snapshotFailed(snapshots.failure());
        }
        gateway();
    }

    /** Silence is no evidence of a lost majority: this node may be the one that is cut off. */
    private static String withRemedy(NoLeaderReason why) {
        return why.majoritySilent()
                ? why.message()
                        + " Start or reconnect those nodes. If they are running, run explain on them: they may be"
                        + " serving without this node."
                : why.message();
    }

    private static Kind kindOf(ReplicaRole role) {
        return switch (role) {
            case STALLED -> Kind.STALLED;
            case FORKED -> Kind.FORKED;
            case DUPLICATE, SUPERSEDED -> Kind.OTHER_GROUP;
            default -> Kind.REPLICA_DOWN;
        };
    }

    private void report(Kind kind, List<Notice> notices) {
        notices.forEach(notice -> findings.add(new Finding(kind, notice.node(), notice.sentence())));
    }

    // ---- this node

    private void checkStalls(Health health, LogView log) {
        long stallNanos = STILL_TIMEOUTS * replies.timeoutNanos();
        if (health.log() >= stallNanos) {
            own(
                    Kind.STALLED,
                    "This node's Log actor has not responded for " + seconds(health.log())
                            + ": it is overloaded or stuck. Check the CPU load and take a thread dump.");
        }
        long write = Math.max(log.oldestWrite(), health.disk());
        if (write >= stallNanos) {
            own(
                    Kind.STALLED,
                    String.format(
                            Locale.ROOT,
                            "This node's disk has completed no write for %s: the log is durable up to index %,d of"
                                    + " %,d. Check the disk.",
                            seconds(write),
                            log.durable(),
                            log.last().index()));
        }
    }

    private void machine() {
        StatusPart.OfMachine machine = replies.machine();
        LogView log = replies.log();
        View election = replies.election();
        if (machine == null
                || log == null
                || election == null
                || machine.folds().suspended()) {
            return;
        }
        long applied = machine.applied();
        long waits = log.commit() - applied;
        TableView table = machine.table();
        if (!machine.hasState()) {
            own(Kind.NOT_APPLIED, replies.whyNoState() + restartNotice());
        } else if (memory().waits() && waits > 0 && election.health().fold() >= replies.timeoutNanos()) {
            own(
                    Kind.NOT_APPLIED,
                    "This node has applied nothing after index " + applied + " for "
                            + seconds(election.health().fold()) + ": " + WAITS_FOR_MEMORY);
        } else if (table != null && table.full() && machine.paused()) {
            // Each wait may be short, while the gap grows from one to the next.
            if (waits >= BEHIND_ENTRIES || (waits > 0 && election.health().fold() >= replies.timeoutNanos())) {
                own(Kind.NOT_APPLIED, TableExplainer.waitsForSnapshot(table, applied, log.commit()) + restartNotice());
            }
        } else if (machine.managed().waits().copyingMillis() >= 0) {
            copying(machine.managed().waits().copyingMillis() * 1_000_000, log);
        } else if (machine.paused() && waits > 0 && election.health().fold() >= replies.timeoutNanos()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has paused applying at index %,d for %s to snapshot or verify a state that"
                                    + " holds mutable objects. Immutable collections avoid the pause.",
                            applied,
                            seconds(election.health().fold())));
        } else if (waits > 0 && election.health().fold() >= STILL_TIMEOUTS * replies.timeoutNanos()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "Index %,d is committed, but this node has applied nothing after index %,d for %s: %s%s",
                            log.commit(),
                            applied,
                            seconds(election.health().fold()),
                            unlessStarved("a fold or a read is stuck. Take a thread dump of this process."),
                            TableExplainer.slowFolds(table)));
        } else if (waits >= BEHIND_ENTRIES) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has applied %,d of %,d committed entries and is catching up. Wait; if the gap"
                                    + " grows, its folds are too slow for the load.%s%s",
                            applied,
                            log.commit(),
                            TableExplainer.slowFolds(table),
                            table == null ? "" : restartNotice()));
        }
    }

    private void folds() {
        StatusPart.OfMachine machine = replies.machine();
        StatusPart.Folds folds = machine == null ? StatusPart.Folds.FINE : machine.folds();
        if (!folds.unchecked().isEmpty()) {
            own(Kind.REPLAY_UNCHECKED, folds.unchecked());
        }
    }

    private void disk() {
        StatusPart.OfMachine machine = replies.machine();
        if (machine != null && machine.disk().level() != DiskLevel.AMPLE) {
            own(
                    machine.disk().level() == DiskLevel.LOW ? Kind.DISK_LOW : Kind.DISK_FULL,
                    machine.disk().sentence());
        }
    }

    private MemoryView memory() {
        StatusPart.OfMachine machine = replies.machine();
        return machine == null ? MemoryView.NONE : machine.memory();
    }

    private String unlessStarved(String cause) {
        return replies.contacts().starvation() == null ? cause : "it is probably waiting for the CPU.";
    }

    private String restartNotice() {
        return replies.trouble().isEmpty() ? "" : " " + replies.restartNotice();
    }

    private void copying(long nanos, LogView log) {
        if (nanos >= replies.timeoutNanos()) {
            own(
                    Kind.NOT_ANSWERED,
                    String.format(
                            Locale.ROOT,
                            "This node has been copying its state for %s, because a leader folds commands on a copy"
                                    + " before it logs them. Commands wait until it ends (%,d bytes are queued). An"
                                    + " immutable state needs no copy.",
                            seconds(nanos),
                            log.room().queued()));
        }
    }

    private void managed() {
        StatusPart.OfMachine machine = replies.machine();
        LogView log = replies.log();
        View election = replies.election();
        if (machine != null && machine.hasState()) {
            findings.addAll(ManagedExplainer.ofStoredValues(machine.managed().blocked()));
            Stream.ofNullable(ManagedExplainer.ofHold(machine.managed())).forEach(findings::add);
            boolean held = machine.managed().held().contains(HeldWork.PROJECTIONS);
            Stream.ofNullable(machine.feed()).forEach(feed -> findings.addAll(FeedExplainer.findings(feed, held)));
        }
        TableView table = replies.table();
        if (table != null && !table.unreadable().isEmpty()) {
            own(Kind.UNREADABLE_ENTITIES, table.unreadable());
        }
        for (SchemaFinding finding : table == null ? List.<SchemaFinding>of() : table.schema()) {
            Kind kind = TableExplainer.kindOf(finding);
            if (kind != null) {
                group(kind, finding.sentence());
            }
        }
        if (machine != null && machine.hasState() && log != null && election != null && election.leader() != null) {
            findings.addAll(new ManagedExplainer(
                            machine.managed(), log, election.leader(), election.term(), replies.timeoutNanos())
                    .findings());
        }
    }

    /** Whether this node leads, and holds commands back until its Machine has tried them. */
    private boolean queuesForDryRuns() {
        StatusPart.OfMachine machine = replies.machine();
        LogView log = replies.log();
        return machine != null
                && (machine.managed().emits()
                        || machine.managed().rejectsOnException()
                        || machine.managed().keyLimit().refuses())
                && log != null
                && log.leading() != null
                && log.room().queued() > 0;
    }

    private void snapshotFailed(SnapshotsView.Failure failure) {
        own(
                Kind.SNAPSHOT_FAILED,
                String.format(
                        Locale.ROOT,
                        "This node's snapshot at index %,d was not kept: %s. Nothing is lost, because the log is"
                                + " kept, but the group refuses commands once the log reaches"
                                + " murmuration.log-disk-bytes-max or its memory limit.%s",
                        failure.index(),
                        failure.why(),
                        TableExplainer.largeSnapshots(replies.table())));
    }

    /** Reports a snapshot that this node is downloading or installing. */
    private void incomingSnapshot(SnapshotsView.IncomingSnapshot incoming) {
        if (incoming.lasts() < replies.timeoutNanos()) {
            return;
        }
        long index = incoming.held().id().index();
        String holder = incoming.held().id().holder().node();
        if (incoming.whole()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has received all %,d bytes of the snapshot at index %,d and is installing it."
                                    + " Wait; if it takes too long, check the disk.",
                            incoming.received(),
                            index));
            return;
        }
        boolean stalled = incoming.stillness() >= STILL_TIMEOUTS * replies.timeoutNanos();
        own(
                Kind.NOT_APPLIED,
                String.format(
                        Locale.ROOT,
                        "This node is downloading the snapshot at index %,d from %s and has %s%s",
                        index,
                        holder,
                        partOf(incoming.received(), incoming.held().size()),
                        stalled
                                ? ", but has received nothing for " + seconds(incoming.stillness()) + ". Check"
                                        + " that " + holder
                                        + " is running and reachable. If it stays unavailable, this node downloads"
                                        + " another snapshot."
                                : ". Wait for the download to finish."));
    }

    private void gateway() {
        ClientView gateway = replies.gateway();
        if (gateway == null || gateway.oldest() < replies.timeoutNanos()) {
            return;
        }
        String waiting = String.format(
                Locale.ROOT,
                "Commands are pending on this node (count %,d, %,d bytes), the oldest for %s: ",
                gateway.open(),
                gateway.bytes(),
                seconds(gateway.oldest()));
        String asked = gateway.sentTo();
        String last = gateway.lastRefusal() == null ? "none" : gateway.lastRefusal();
        if (gateway.refusal() == Refusal.OVERLOADED) {
            group(
                    Kind.OVERLOADED,
                    waiting + "the leader is overloaded (last refusal: " + last
                            + "). Reduce the load, and run explain on the leader.");
        } else if (gateway.leader() == null) {
            group(Kind.NOT_ANSWERED, waiting + "no leader is known to send it to (last refusal: " + last + ").");
        } else if (memory().waits()) {
            group(Kind.NOT_ANSWERED, waiting + WAITS_FOR_MEMORY);
        } else if (queuesForDryRuns()) {
            group(
                    Kind.NOT_ANSWERED,
                    waiting + "this leader folds commands in a dry run before it logs them, and some are queued. If"
                            + " nothing else is reported, the folds are too slow for the load."
                            + TableExplainer.slowFolds(replies.table()));
        } else if (replies.node().equals(asked) && replies.node().equals(gateway.leader())) {
            group(
                    Kind.NOT_ANSWERED,
                    waiting + "this node leads, and has not completed it yet. If nothing else is reported, reduce the"
                            + " load, or check the CPU load and the duration of the folds.");
        } else if (asked != null) {
            group(
                    Kind.NOT_ANSWERED,
                    waiting + "it was sent to " + asked + ", which has not responded. Run explain"
                            + " on " + gateway.leader()
                            + ".");
        } else {
            group(Kind.NOT_ANSWERED, waiting + "it is queued for " + gateway.leader() + " behind other requests.");
        }
    }

    // ---- the group

    private void checkFollower(View election, LogView log, String leader) {
        long waited = election.health().commit();
        if (waited >= STILL_TIMEOUTS * replies.timeoutNanos() && log.last().index() > log.commit()) {
            group(
                    Kind.NOT_COMMITTED,
                    String.format(
                            Locale.ROOT,
                            "This node's log ends at index %,d, but for %s nothing after index %,d is known to be"
                                    + " committed. Run explain on the leader, %s, for the reason.",
                            log.last().index(),
                            seconds(waited),
                            log.commit(),
                            leader));
        }
    }

    private void checkLeader(View election, LogView log, LogView.Leading leading) {
        List<FollowerExplainer> explainers = new ArrayList<>();
        for (FollowerView follower : leading.followers()) {
            explainers.add(new FollowerExplainer(
                    follower, heard(election, follower.peer()), log, served(follower.peer()), replies.timeoutNanos()));
        }
        if (leading.waits() != null && election.health().commit() >= replies.timeoutNanos()) {
            String sentence =
                    new CommitExplainer(replies.node(), leading.waits(), election.health(), log, explainers).sentence();
            group(Kind.NOT_COMMITTED, sentence);
        }
        boolean intactQuorum = Quorum.reached(
                log.members(),
                peer -> leading.followers().stream()
                        .noneMatch(each -> each.peer().equals(peer)
                                && each.replicationState() == FollowerView.ReplicationState.DAMAGED));
        for (FollowerExplainer one : explainers) {
            String sentence = one.sentence(intactQuorum);
            String node = one.follower().peer().node();
            if (sentence != null
                    && replies.notices().otherGroups().stream()
                            .noneMatch(notice -> notice.node().equals(node))) {
                findings.add(new Finding(Kind.MEMBER_BEHIND, node, sentence));
            }
            String advice = one.advice();
            if (advice != null) {
                findings.add(new Finding(Kind.MEMBER_TOO_SLOW, node, advice));
            }
        }
        report(Kind.SETTINGS_DIFFER, leading.settingsDiffer());
        if (leading.unverified() != null) {
            group(Kind.UPGRADE_PENDING, leading.unverified());
        }
        if (leading.change() != null) {
            group(Kind.MEMBERS_CHANGING, leading.change());
        }
        if (leading.transfer() != null) {
            group(Kind.HANDING_OVER, "A leadership transfer is in progress: " + leading.transfer());
        }
        room(log, leading);
    }

    private void room(LogView log, LogView.Leading leading) {
        if (leading.refused() < 0 || leading.refused() >= REFUSED_TIMEOUTS * replies.timeoutNanos()) {
            if (leading.refusedAsLate() >= 0 && leading.refusedAsLate() < REFUSED_TIMEOUTS * replies.timeoutNanos()) {
                group(
                        Kind.OVERLOADED,
                        "This leader refused commands " + seconds(leading.refusedAsLate())
                                + " ago, because it could not answer them within their timeouts."
                                + hold(leading) + " Reduce the load, or " + remedy(leading.heldBy())
                                + ". To see whether this node is the cause, run " + Remedy.command("transfer") + ".");
            }
            return;
        }
        LogView.Room room = log.room();
        group(
                Kind.OVERLOADED,
                String.format(
                        Locale.ROOT,
                        "This leader refused commands %s ago: its log holds %,d bytes and %,d more are queued, and"
                                + " the limit is %s (%,d). Space is freed once entries are applied and covered by a"
                                + " snapshot (the latest is at index %,d of %,d). Reduce the load, or raise the limit.",
                        seconds(leading.refused()),
                        room.usage().bytes(),
                        room.queued(),
                        room.usage().limit().setting(),
                        room.usage().bytesMax(),
                        log.snapshot(),
                        log.last().index()));
    }

    private static String remedy(@Nullable HoldReason reason) {
        String folds = "make the folds faster";
        String commits = "check this node's network links and the followers' disks";
        if (reason == HoldReason.FOLDS || reason == HoldReason.DRY_RUN) {
            return folds;
        }
        return reason == HoldReason.PIPELINE || reason == HoldReason.COMMITS ? commits : folds + ", or " + commits;
    }

    private static @Nullable Heard heard(View election, Peer peer) {
        return election.others().stream()
                .filter(other -> other.peer().equals(peer))
                .findFirst()
                .orElse(null);
    }

    private SnapshotsView.@Nullable Served served(Peer peer) {
        SnapshotsView snapshots = replies.snapshots();
        return snapshots == null ? null : snapshots.servedTo(peer).orElse(null);
    }

    // ---- summary and findings

    private String summary() {
        if (replies.down() != null) {
            return "The replica of group " + replies.group() + " is "
                    + replies.down().role() + " on " + replies.node() + ".";
        }
        View election = replies.election();
        LogView log = replies.log();
        StatusPart.OfMachine machine = replies.machine();
        String leader = election == null
                ? "The leader is unknown"
                : election.leader() == null
                        ? "No leader is known in term " + election.term()
                        : election.leader() + " is the leader in term " + election.term();
        return log == null
                ? leader + "."
                : String.format(
                        Locale.ROOT,
                        "%s; the log of %s ends at index %,d, is committed up to %,d and applied up to %s.%s",
                        leader,
                        replies.node(),
                        log.last().index(),
                        log.commit(),
                        machine == null ? "an unknown index" : String.format(Locale.ROOT, "%,d", machine.applied()),
                        TableExplainer.size(replies.table())
                                + FeedExplainer.size(replies.feed())
                                + memory().summary()
                                + activation(log.leading())
                                + hold(log.leading())
                                + unfit(election));
    }

    /** This is no finding, because it outlasts its cause and the group does not depend on it. */
    private String unfit(@Nullable View election) {
        return election == null || election.whyUnfit() == null
                ? ""
                : " " + replies.node() + " is unfit to lead, because " + election.whyUnfit() + ".";
    }

    /** A shorter wait is ordinary batching. */
    private String hold(LogView.@Nullable Leading leading) {
        return leading == null || leading.heldBy() == null || leading.queuedNanos() < replies.timeoutNanos() / 5
                ? ""
                : " Commands have waited in the leader's queue for " + seconds(leading.queuedNanos()) + ", because "
                        + leading.heldBy().clause() + ".";
    }

    /** Not a finding: an upgrade may be in progress, or an operator may hold the activation back. */
    private static String activation(LogView.@Nullable Leading leading) {
        return leading == null
                ? ""
                : waitsFor("feature level", leading.holdingBack())
                        + (leading.compares() ? " Commands wait for a comparison of the members' states." : "")
                        + waitsFor("machine version", leading.holdingVersionBack());
    }

    private static String waitsFor(String what, List<String> nodes) {
        return nodes.isEmpty() ? "" : " The next " + what + " waits for " + String.join(", ", nodes) + ".";
    }

    private void own(Kind kind, String sentence) {
        findings.add(new Finding(kind, replies.node(), sentence));
    }

    private void group(Kind kind, String sentence) {
        findings.add(new Finding(kind, null, sentence));
    }
}
