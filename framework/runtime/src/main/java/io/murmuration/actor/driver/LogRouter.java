package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.StoreMessage.Owner;
import io.murmuration.actor.WatchMessage;
import io.murmuration.core.apply.Image;
import io.murmuration.core.log.Effect;
import io.murmuration.core.log.Port;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.text.Remedy;
import org.slf4j.event.Level;

/** Turns the effects of a {@link ReplicatedLog} into messages. Not thread-safe. */
final class LogRouter implements Port {
    private final ReplicaId replica;
    private final ReplicatedLog core;
    private final ReplicaHost host;
    private final ReplySender replies;
    private final StartPhase startPhase;
    private Members announced = Members.NONE;
    private Predecessors announcedPredecessors = Predecessors.NONE;
    private int machineVersion;

    LogRouter(ReplicaId replica, ReplicatedLog core, ReplicaHost host, ReplySender replies) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.replies = replies;
        this.startPhase = new StartPhase(StartPhase.SETTLING_TIME);
        startPhase.running(host.nanos());
    }

    @Override
    public void send(Effect.Send effect) {
        host.send(Endpoint.LOG, effect.node(), replica.wire(effect.message()));
    }

    @Override
    public void answer(Effect.Answer effect) {
        replies.send(effect.node(), effect.message());
    }

    @Override
    public void write(Effect.Write effect) {
        host.toStore(new StoreMessage.Write(Owner.LOG, effect.sequence(), effect.records()));
    }

    @Override
    public void read(Effect.Read effect) {
        host.toStore(new StoreMessage.Read(effect.number(), effect.first(), effect.last(), effect.bytesMax()));
    }

    @Override
    public void fenced(Effect.Fenced effect) {
        announce(effect.members());
        host.toElection(new ElectionMessage.Fenced(
                effect.term(), effect.attempt(), effect.last(), effect.members(), effect.mayStand()));
    }

    /** Also called for the first fence, because the configuration at start is not reported as a change. */
    private void announce(Members members) {
        machineVersion = members.machineVersion();
        if (!members.predecessors().equals(announcedPredecessors)) {
            announcedPredecessors = members.predecessors();
            host.toGroup(new GroupMessage.Continues(announcedPredecessors));
        }
        Members bare = members.bare();
        if (!bare.equals(announced)) {
            announced = bare;
            host.toGroup(new GroupMessage.MembersAre(bare));
            host.toGateway(new WatchMessage.MembersAre(bare));
            host.toSnapshots(new SnapshotsMessage.MembersAre(bare));
        }
    }

    @Override
    public void termSeen(Effect.TermSeen effect) {
        host.toElection(new ElectionMessage.TermSeen(effect.term()));
    }

    @Override
    public void leaderHeard(Effect.LeaderHeard effect) {
        host.toElection(new ElectionMessage.LeaderHeard(effect.term(), effect.leader()));
    }

    @Override
    public void membersChanged(Effect.MembersChanged effect) {
        startPhase.advance(host.nanos());
        // If the members stay the same, the entry activates a feature level or a machine version.
        boolean routine = host.isPlaced() || effect.members().bare().equals(announced);
        host.log()
                .atLevel(routine ? startPhase.level() : Level.INFO)
                .log(
                        "{} members changed index={} members={}",
                        name(),
                        effect.index(),
                        effect.members()
                                .bare()
                                .withFeatureLevel(effect.members().featureLevel())
                                .withPredecessors(effect.members().predecessors())
                                .withMachineVersion(effect.members().machineVersion()));
        if (effect.members().machineVersion() > machineVersion) {
            host.log()
                    .info(
                            "{} activates a machine version (all members have confirmed it) version={} index={}",
                            name(),
                            effect.members().machineVersion(),
                            effect.index());
        }
        announce(effect.members());
        host.toElection(new ElectionMessage.MembersChanged(effect.members(), effect.index(), effect.mayStand()));
    }

    @Override
    public void steppedDown(Effect.SteppedDown effect) {
        host.log().info("{} leader was removed from the group (its removal is committed)", name());
        host.toElection(new ElectionMessage.SteppedDown(effect.term()));
    }

    @Override
    public void identify(Effect.Identify effect) {
        host.toGroup(new GroupMessage.Identify(effect.node()));
    }

    @Override
    public void invite(Effect.Invite effect) {
        host.toGroup(new GroupMessage.Invite(effect.peer()));
    }

    @Override
    public void confirmRead(Effect.ConfirmRead effect) {
        host.toElection(new ElectionMessage.ConfirmRead(
                effect.asker(), effect.life(), effect.id(), effect.index(), effect.term()));
    }

    @Override
    public void logHealth(Effect.LogPulse effect) {
        host.toElection(new ElectionMessage.LogHealth(
                effect.last(),
                effect.commit(),
                effect.durable(),
                effect.writing(),
                effect.written(),
                effect.pieces(),
                effect.starting()));
    }

    @Override
    public void transferStep(Effect.HandOver effect) {
        host.toElection(new ElectionMessage.TransferStep(effect.term(), effect.step()));
    }

    @Override
    public void committed(Effect.Committed effect) {
        host.toMachine(new MachineMessage.Committed(effect.entries(), effect.answering()));
    }

    @Override
    public void leads(Effect.Leads effect) {
        host.toMachine(new MachineMessage.Leads(effect.term()));
    }

    @Override
    public void runDry(Effect.RunDry effect) {
        host.toMachine(new MachineMessage.RunDry(effect.request()));
    }

    @Override
    public void endDryRuns(Effect.EndDryRuns effect) {
        host.toMachine(new MachineMessage.EndDryRuns());
    }

    @Override
    public void notAppended(Effect.NotAppended effect) {
        host.toMachine(new MachineMessage.NotAppended(effect.term(), effect.payloads(), effect.why()));
    }

    @Override
    public void fetch(Effect.Fetch effect) {
        host.toSnapshots(new SnapshotsMessage.Fetch(effect.snapshot()));
    }

    @Override
    public void restore(Effect.Restore effect) {
        host.log().info("{} state replaced (by a snapshot of another node) index={}", name(), effect.index());
        host.toMachine(new MachineMessage.Restore((Image<?>) effect.image()));
        host.toSnapshots(new SnapshotsMessage.Installed(effect.index()));
    }

    @Override
    public void outdated(Effect.Outdated effect) {
        host.toSnapshots(new SnapshotsMessage.Outdated(effect.index()));
    }

    @Override
    public void covered(Effect.Covered effect) {
        host.toSnapshots(new SnapshotsMessage.Covered(effect.index()));
    }

    @Override
    public void unneeded(Effect.Unneeded effect) {
        host.toSnapshots(new SnapshotsMessage.Unneeded(effect.index()));
    }

    @Override
    public void takeSnapshot() {
        host.toSnapshots(new SnapshotsMessage.Requested());
    }

    @Override
    public void flushSoon() {
        host.toLog(new LogMessage.Flush());
    }

    @Override
    public void warn(Effect.Warn effect) {
        host.log().warn("{} {}", name(), Remedy.named(effect.what(), replica.group()));
    }

    @Override
    public void suspendLease(Effect.SuspendLease effect) {
        host.toElection(new ElectionMessage.SuspendLease(effect.term(), effect.suspended()));
    }

    @Override
    public void askLearner(Effect.AskLearner effect) {
        host.send(Endpoint.MACHINE, effect.node(), replica.wire(effect.message()));
    }

    @Override
    public void describe(Effect.Describe effect) {
        host.send(Endpoint.GROUP, effect.node(), replica.wire(effect.message()));
    }

    @Override
    public void deleted(Effect.Deleted effect) {
        host.toGroup(new GroupMessage.Deleted(effect.index()));
    }

    @Override
    public void archive(Effect.Archive effect) {
        effect.reader().accept(effect.slice());
    }

    private String name() {
        return "[" + replica.label() + " " + core.fence() + " " + (core.leading() ? "leader" : "follower") + "]";
    }
}
