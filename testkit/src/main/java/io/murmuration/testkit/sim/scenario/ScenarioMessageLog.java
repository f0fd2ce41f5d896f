package io.murmuration.testkit.sim.scenario;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Letter;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells of messages, each that says something new; mutable. */
final class ScenarioMessageLog {
    private final ScenarioTranscript transcript;
    private final ScenarioFormatter formatter;
    private final Set<String> said = new HashSet<>();
    private boolean verbose;

    ScenarioMessageLog(ScenarioTranscript transcript, ScenarioFormatter formatter) {
        this.transcript = transcript;
        this.formatter = formatter;
    }

    /** Whether all messages between nodes are told. */
    void verbose(boolean now) {
        verbose = now;
    }

    /** A message between nodes arrives, or does not. */
    void tell(Letter letter, boolean arrives) {
        Rpc body = letter.message().body();
        if (verbose || isWorthALine(letter, body, arrives)) {
            transcript.said(
                    letter.from().name(),
                    letter.to().name(),
                    arrives,
                    letter.actor().word(),
                    formatter.of(body));
        }
    }

    /** Founding, heartbeats of a known leader, probes, and what was said before in the same term are not. */
    private boolean isWorthALine(Letter letter, Rpc body, boolean arrives) {
        String way = letter.from().name() + ">" + letter.to().name() + ">" + arrives;
        if (letter.actor() == ActorKind.GROUP) {
            return false;
        }
        if (body instanceof ElectionRpc.Heartbeat beat) {
            return said.add(way + " leads " + beat.term());
        }
        if (body instanceof ElectionRpc.HeartbeatReply reply) {
            return termOf(letter.to()) < reply.term();
        }
        if (body instanceof LogRpc.Matched reply) {
            return said.add(way + " matched " + reply.term() + " " + reply.matched());
        }
        if (body instanceof LogRpc.SnapshotOffer offer) {
            return said.add(way + " offers " + offer.term() + " " + offer.snapshot());
        }
        if (body instanceof SnapshotRpc.SnapshotWanted) {
            return said.add(way + " wants " + letter.from().lifeOf(ActorKind.SNAPSHOTS));
        }
        return !(body instanceof LogRpc.AppendEntries append)
                || !append.entries().isEmpty();
    }

    private static long termOf(SimNode node) {
        var election = node.election();
        return election == null ? -1 : election.view(node.nanos()).term();
    }

    /** Which snapshots a disk has got and lost. */
    void tellSnapshots(SimNode node, Set<Long> before) {
        Set<Long> now = node.disk().snapshots().keySet();
        tellSnapshots(node, "has on disk: the snapshot at ", now, before);
        tellSnapshots(node, "deletes the snapshot at ", before, now);
    }

    private void tellSnapshots(SimNode node, String what, Set<Long> some, Set<Long> others) {
        some.stream()
                .filter(index -> !others.contains(index))
                .sorted()
                .forEach(index -> transcript.happened(node.name(), ActorKind.STORE.word(), what + index));
    }

    /** An actor hears something inside its node: what becomes of snapshots. */
    void tell(SimNode node, ActorKind to, Object message) {
        String what = what(message);
        if (what != null) {
            transcript.happened(node.name(), to.word(), what);
        }
    }

    /** What one actor of a node says to another one. */
    static String inside(Object message) {
        if (message instanceof SnapshotsMessage.Compact compact) {
            return "here is " + ScenarioFormatter.of(compact.snapshot());
        }
        if (message instanceof SnapshotsMessage.MembersAre) {
            return "the members";
        }
        if (message instanceof SnapshotsMessage.Install install) {
            return "install the snapshot at " + install.last();
        }
        if (message instanceof SnapshotsMessage.Take take) {
            return "here is an image of the state at " + take.last();
        }
        return message instanceof MachineMessage.Restore restore
                ? "go on from the snapshot at " + restore.image().last().index()
                : EventFormatter.of(message);
    }

    private static @Nullable String what(Object message) {
        if (message instanceof Message.Saved saved) {
            return saved.durable() ? null : "finds no room for a snapshot";
        }
        if (message instanceof Message.Loaded loaded && loaded.bytes() == null) {
            return "cannot read the snapshot at " + loaded.id().index();
        }
        if (message instanceof MachineMessage.Restore restore) {
            return "goes on from the snapshot at " + restore.image().last().index();
        }
        if (message instanceof SnapshotsMessage.Seed seed) {
            return "must ask others for a state that reaches " + seed.index();
        }
        if (message instanceof SnapshotsMessage.Unneeded unneeded) {
            return "hears that the snapshot at " + unneeded.index() + " is not needed";
        }
        return message instanceof SnapshotsMessage.Covered covered
                ? "may delete what is older than " + covered.index()
                : null;
    }
}
