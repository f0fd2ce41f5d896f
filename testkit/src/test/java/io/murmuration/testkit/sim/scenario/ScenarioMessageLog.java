package io.murmuration.testkit.sim.scenario;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Envelope;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes messages to the transcript, omitting routine and repeated ones. Not thread-safe. */
final class ScenarioMessageLog {
    private final ScenarioTranscript transcript;
    private final ScenarioFormatter formatter;
    private final Set<String> seen = new HashSet<>();
    private boolean verbose;

    ScenarioMessageLog(ScenarioTranscript transcript, ScenarioFormatter formatter) {
        this.transcript = transcript;
        this.formatter = formatter;
    }

    /** Sets whether every message between nodes is written. */
    void verbose(boolean now) {
        verbose = now;
    }

    /** Records that a message between nodes was delivered or lost. */
    void record(Envelope envelope, boolean arrives) {
        Rpc body = envelope.message().body();
        if (verbose || isNotable(envelope, body, arrives)) {
            transcript.message(
                    envelope.from().name(),
                    envelope.to().name(),
                    arrives,
                    envelope.actor().word(),
                    formatter.of(body));
        }
    }

    /**
     * Omits bootstrap messages, route probes, heartbeats of a known leader, empty appends, repetitions within a term,
     * and outcome hashes unless the script has set their interval.
     */
    private boolean isNotable(Envelope envelope, Rpc body, boolean arrives) {
        String route = envelope.from().name() + ">" + envelope.to().name() + ">" + arrives;
        if (envelope.actor() == ActorKind.GROUP) {
            return false;
        }
        if (RouteProbe.in(body) != null) {
            return false;
        }
        if (body instanceof MachineRpc.OutcomeHash) {
            return envelope.from().environment().limits().machine().hashEvery()
                    != NodeLimits.WIDE.machine().hashEvery();
        }
        if (body instanceof ElectionRpc.Heartbeat beat) {
            return seen.add(route + " leads " + beat.term());
        }
        if (body instanceof ElectionRpc.HeartbeatReply reply) {
            return termOf(envelope.to()) < reply.term();
        }
        if (body instanceof LogRpc.Matched reply) {
            return seen.add(route + " matched " + reply.term() + " " + reply.matched());
        }
        if (body instanceof LogRpc.SnapshotOffer offer) {
            return seen.add(route + " offers " + offer.term() + " " + offer.snapshot());
        }
        if (body instanceof SnapshotRpc.SnapshotWanted) {
            return seen.add(route + " wants " + envelope.from().instanceOf(ActorKind.SNAPSHOTS));
        }
        return !(body instanceof LogRpc.AppendEntries append)
                || !append.entries().isEmpty();
    }

    private static long termOf(SimNode node) {
        var election = node.election();
        return election == null ? -1 : election.view(node.nanos()).term();
    }

    /** Records the snapshots that the node's disk has gained and lost. */
    void recordSnapshots(SimNode node, Set<Long> before) {
        Set<Long> now = node.disk().snapshots().keySet();
        recordSnapshots(node, "has on disk: the snapshot at ", now, before);
        recordSnapshots(node, "deletes the snapshot at ", before, now);
    }

    private void recordSnapshots(SimNode node, String what, Set<Long> some, Set<Long> others) {
        some.stream()
                .filter(index -> !others.contains(index))
                .sorted()
                .forEach(index -> transcript.event(node.name(), ActorKind.STORE.word(), what + index));
    }

    /** Records a message within a node if it concerns snapshots. */
    void record(SimNode node, ActorKind to, Object message) {
        String what = what(message);
        if (what != null) {
            transcript.event(node.name(), to.word(), what);
        }
    }

    /** Formats a message between two actors of one node. */
    static String inside(Object message) {
        if (message instanceof SnapshotsMessage.Compact compact) {
            return "compact to " + ScenarioFormatter.of(compact.snapshot());
        }
        if (message instanceof StoreMessage.Write write) {
            return "write " + write.sequence();
        }
        if (message instanceof SnapshotsMessage.MembersAre) {
            return "the members";
        }
        if (message instanceof SnapshotsMessage.Install install) {
            return "install the snapshot at " + install.last();
        }
        if (message instanceof SnapshotsMessage.Take take) {
            return "save the state at " + take.last();
        }
        return message instanceof MachineMessage.Restore restore
                ? "restore the snapshot at " + restore.image().last().index()
                : EventFormatter.of(message);
    }

    private static @Nullable String what(Object message) {
        if (message instanceof Message.Saved saved) {
            return saved.durable() ? null : "has no disk space for a snapshot";
        }
        if (message instanceof Message.Loaded loaded && loaded.bytes() == null) {
            return "cannot read the snapshot at " + loaded.id().index();
        }
        if (message instanceof MachineMessage.Restore restore) {
            return "restores the snapshot at " + restore.image().last().index();
        }
        if (message instanceof SnapshotsMessage.Seed seed) {
            return "must ask others for a state that reaches " + seed.index();
        }
        if (message instanceof SnapshotsMessage.Unneeded unneeded) {
            return "learns that the snapshot at " + unneeded.index() + " is not needed";
        }
        return message instanceof SnapshotsMessage.Covered covered
                ? "may delete snapshots older than " + covered.index()
                : null;
    }
}
