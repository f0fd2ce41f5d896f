package io.murmuration.actor.status;

import static io.murmuration.actor.status.FollowerExplainer.STILL_TIMEOUTS;
import static io.murmuration.actor.status.FollowerExplainer.partOf;
import static io.murmuration.actor.status.FollowerExplainer.seconds;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.election.Health;
import io.murmuration.core.election.Heard;
import io.murmuration.core.election.Role;
import io.murmuration.core.election.View;
import io.murmuration.core.log.FollowerView;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Makes sentences of what a replica's actors have said (pure: the same parts give the same sentences). What is normal
 * for a moment is left out: something must have waited for T, or not have moved for several T.
 */
public final class Explainer {
    /** A machine that lacks less and moves is as good as level. */
    static final long BEHIND_ENTRIES = FollowerExplainer.BEHIND_ENTRIES;
    /** A refusal is told for so many T: those who were refused ask again meanwhile. */
    static final long REFUSED_TIMEOUTS = 10;

    private final StatusReplies replies;
    private final List<Finding> findings = new ArrayList<>();

    private Explainer(StatusReplies replies) {
        this.replies = replies;
    }

    /** What is wrong, the gravest kinds first. */
    public static Explanation explain(StatusReplies replies) {
        Explainer explaining = new Explainer(replies);
        explaining.look();
        explaining.findings.sort(Comparator.comparing(Finding::kind));
        return new Explanation(replies.group(), replies.node(), explaining.summary(), explaining.findings);
    }

    private void look() {
        StatusReplies.Down down = replies.down();
        if (down != null) {
            own(kindOf(down.role()), down.why());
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
            String why = replies.whyNoLeader(election);
            group(Kind.NO_LEADER, why == null ? "No leader is known." : why);
            if (!replies.trouble().isEmpty()) {
                own(Kind.REPLICA_DOWN, replies.startedAnew());
            }
        } else if (replies.apart() != null) {
            own(Kind.MEMBER_BEHIND, replies.apart());
        }
        if (election != null && log != null) {
            stalls(election.health(), log);
            if (log.leading() != null && election.role() == Role.LEADER) {
                leads(election, log, log.leading());
            } else if (election.leader() != null) {
                follows(election, log, election.leader());
            }
        }
        report(Kind.OTHER_GROUP, replies.otherGroups());
        machine();
        SnapshotsView snapshots = replies.snapshots();
        if (snapshots != null && snapshots.coming() != null) {
            comes(snapshots.coming());
        }
        if (snapshots != null && snapshots.failure() != null) {
            snapshotFailed(snapshots.failure());
        }
        gateway();
    }

    private static Kind kindOf(String role) {
        return switch (role) {
            case "stalled" -> Kind.STALLED;
            case "forked" -> Kind.FORKED;
            case "duplicate" -> Kind.OTHER_GROUP;
            default -> Kind.REPLICA_DOWN;
        };
    }

    private void report(Kind kind, List<Notice> notices) {
        notices.forEach(notice -> findings.add(new Finding(kind, notice.node(), notice.sentence())));
    }

    // ---- this node's own parts

    private void stalls(Health health, LogView log) {
        long patience = STILL_TIMEOUTS * replies.timeoutNanos();
        if (health.log() >= patience) {
            own(
                    Kind.STALLED,
                    "This node's Log has not answered for " + seconds(health.log())
                            + ": it is overloaded, or its processor is stuck. Look at this process.");
        }
        long write = Math.max(log.oldestWrite(), health.disk());
        if (write >= patience) {
            own(
                    Kind.STALLED,
                    String.format(
                            Locale.ROOT,
                            "This node's disk has finished no write for %s: the log is durable up to %,d of %,d."
                                    + " Look at its disk.",
                            seconds(write),
                            log.durable(),
                            log.last().index()));
        }
    }

    private void machine() {
        StatusPart.OfMachine machine = replies.machine();
        LogView log = replies.log();
        View election = replies.election();
        if (machine == null || log == null || election == null) {
            return;
        }
        long applied = machine.applied();
        long waits = log.commit() - applied;
        if (!machine.hasState()) {
            own(Kind.NOT_APPLIED, StatusReplies.NO_STATE);
        } else if (machine.paused() && waits > 0 && election.health().fold() >= replies.timeoutNanos()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has paused applying at index %,d for %s to snapshot a state that holds mutable"
                                    + " objects. Immutable collections avoid the pause.",
                            applied,
                            seconds(election.health().fold())));
        } else if (waits > 0 && election.health().fold() >= STILL_TIMEOUTS * replies.timeoutNanos()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "Index %,d is committed, but this node has applied nothing beyond %,d for %s: a fold hangs,"
                                    + " or its reads do. Take a thread dump of this process.",
                            log.commit(),
                            applied,
                            seconds(election.health().fold())));
        } else if (waits >= BEHIND_ENTRIES) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has applied %,d of %,d committed entries, and goes on. Give it time; if the gap"
                                    + " grows, its folds are too slow for the load.",
                            applied,
                            log.commit()));
        }
    }

    private void snapshotFailed(SnapshotsView.Failure failure) {
        own(
                Kind.SNAPSHOT_FAILED,
                String.format(
                        Locale.ROOT,
                        "This node's snapshot at index %,d was not kept: %s. Nothing is lost, because"
                                + " the log is kept, but the"
                                + " group refuses commands once the log reaches murmuration.log-bytes-max.",
                        failure.index(),
                        failure.why()));
    }

    /** A snapshot is on its way here. */
    private void comes(SnapshotsView.Coming coming) {
        if (coming.lasts() < replies.timeoutNanos()) {
            return;
        }
        long index = coming.held().id().index();
        String holder = coming.held().id().holder().node();
        if (coming.whole()) {
            own(
                    Kind.NOT_APPLIED,
                    String.format(
                            Locale.ROOT,
                            "This node has all %,d bytes of the snapshot that ends at %,d and puts it in place. Give it"
                                    + " time; if it takes too long, look at its disk.",
                            coming.received(),
                            index));
            return;
        }
        boolean still = coming.stillness() >= STILL_TIMEOUTS * replies.timeoutNanos();
        own(
                Kind.NOT_APPLIED,
                String.format(
                        Locale.ROOT,
                        "This node pulls the snapshot that ends at %,d from %s and has %s%s",
                        index,
                        holder,
                        partOf(coming.received(), coming.held().size()),
                        still
                                ? ", but nothing has come for " + seconds(coming.stillness()) + ". See that " + holder
                                        + " runs and can be reached; if it stays away, another one is pulled."
                                : ". Give it time."));
    }

    private void gateway() {
        ClientView gateway = replies.gateway();
        if (gateway == null || gateway.oldest() < replies.timeoutNanos()) {
            return;
        }
        String waiting = String.format(
                Locale.ROOT,
                "Commands that were asked on this node wait (%,d of %,d bytes), the oldest for %s: ",
                gateway.open(),
                gateway.bytes(),
                seconds(gateway.oldest()));
        String asked = gateway.sentTo();
        String last = gateway.lastRefusal() == null ? "none" : gateway.lastRefusal();
        if (gateway.refusal() == Refusal.OVERLOADED) {
            group(
                    Kind.OVERLOADED,
                    waiting + "the leader has no room for it (last refusal: " + last
                            + "). Ask less at a time, and let the leader explain itself.");
        } else if (gateway.leader() == null) {
            group(Kind.NOT_ANSWERED, waiting + "no leader is known to send it to (last refusal: " + last + ").");
        } else if (asked != null) {
            group(
                    Kind.NOT_ANSWERED,
                    waiting + "it was sent to " + asked + ", which has not answered. Let " + gateway.leader()
                            + " explain itself.");
        } else {
            group(Kind.NOT_ANSWERED, waiting + "it is to be sent to " + gateway.leader() + ", behind others.");
        }
    }

    // ---- the group

    private void follows(View election, LogView log, String leader) {
        long waited = election.health().commit();
        if (waited >= STILL_TIMEOUTS * replies.timeoutNanos() && log.last().index() > log.commit()) {
            group(
                    Kind.NOT_COMMITTED,
                    String.format(
                            Locale.ROOT,
                            "The log of this node ends at %,d, and for %s nothing beyond %,d is known to be committed;"
                                    + " %s leads and knows why: let it explain itself.",
                            log.last().index(),
                            seconds(waited),
                            log.commit(),
                            leader));
        }
    }

    private void leads(View election, LogView log, LogView.Leading leading) {
        List<FollowerExplainer> words = new ArrayList<>();
        for (FollowerView follower : leading.followers()) {
            words.add(new FollowerExplainer(
                    follower, heard(election, follower.peer()), log, served(follower.peer()), replies.timeoutNanos()));
        }
        if (leading.waits() != null && election.health().commit() >= replies.timeoutNanos()) {
            String sentence =
                    new CommitExplainer(replies.node(), leading.waits(), election.health(), log, words).sentence();
            group(Kind.NOT_COMMITTED, sentence);
        }
        for (FollowerExplainer one : words) {
            String sentence = one.sentence();
            String node = one.follower().peer().node();
            if (sentence != null
                    && replies.otherGroups().stream()
                            .noneMatch(notice -> notice.node().equals(node))) {
                findings.add(new Finding(Kind.MEMBER_BEHIND, node, sentence));
            }
        }
        report(Kind.SETTINGS_DIFFER, leading.settingsDiffer());
        if (leading.change() != null) {
            group(Kind.MEMBERS_CHANGING, leading.change());
        }
        if (leading.handOver() != null) {
            group(Kind.HANDING_OVER, "Leadership is being handed over: " + leading.handOver());
        }
        room(log, leading);
    }

    private void room(LogView log, LogView.Leading leading) {
        if (leading.refused() < 0 || leading.refused() >= REFUSED_TIMEOUTS * replies.timeoutNanos()) {
            return;
        }
        LogView.Room room = log.room();
        group(
                Kind.OVERLOADED,
                String.format(
                        Locale.ROOT,
                        "This leader refused commands %s ago: its log holds %,d bytes and %,d wait to be appended, of"
                                + " %s (%,d). Room comes with what is applied and in a snapshot"
                                + " (that ends at %,d of %,d); ask less, or raise the bound.",
                        seconds(leading.refused()),
                        room.bytes(),
                        room.queued(),
                        room.shared() ? "its share of murmuration.all-groups-bytes-max" : "murmuration.log-bytes-max",
                        room.bytesMax(),
                        log.snapshot(),
                        log.last().index()));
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

    // ---- words

    private String summary() {
        if (replies.down() != null) {
            return "The replica of group " + replies.group() + " is "
                    + replies.down().role() + " on " + replies.node() + ".";
        }
        View election = replies.election();
        LogView log = replies.log();
        StatusPart.OfMachine machine = replies.machine();
        String leads = election == null
                ? "Who leads is not known"
                : election.leader() == null
                        ? "Nobody is known to lead term " + election.term()
                        : election.leader() + " leads term " + election.term();
        return log == null
                ? leads + "."
                : String.format(
                        Locale.ROOT,
                        "%s; the log of %s ends at %,d, is committed up to %,d and applied up to %s.%s",
                        leads,
                        replies.node(),
                        log.last().index(),
                        log.commit(),
                        machine == null ? "an unknown index" : String.format(Locale.ROOT, "%,d", machine.applied()),
                        activation(log.leading()));
    }

    /** Not a finding: an upgrade may be in progress, or an operator may hold the activation back. */
    private static String activation(LogView.@Nullable Leading leading) {
        return leading == null || leading.holdingBack().isEmpty()
                ? ""
                : " The next feature level waits for " + String.join(", ", leading.holdingBack()) + ".";
    }

    private void own(Kind kind, String sentence) {
        findings.add(new Finding(kind, replies.node(), sentence));
    }

    private void group(Kind kind, String sentence) {
        findings.add(new Finding(kind, null, sentence));
    }
}
