package io.murmuration.actor.replica;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.StoreMessage.Owner;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Image;
import io.murmuration.core.log.Effect;
import io.murmuration.core.log.Port;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;

/** Turns the effects of a {@link ReplicatedLog} into messages. */
final class LogPort implements Port {
    private final ReplicaContext context;
    private final ActorRef<LogMessage> self;
    private final Logger logger;
    private final ReplicaRefs refs;
    private final ReplicatedLog core;
    private Members told = Members.NONE;
    private int toldLevel = FeatureLevel.BASE;

    LogPort(ReplicaContext context, ActorContext<LogMessage> actor, ReplicaRefs refs, ReplicatedLog core) {
        this.context = context;
        this.self = actor.getSelf();
        this.logger = actor.getLog();
        this.refs = refs;
        this.core = core;
    }

    @Override
    public void send(Effect.Send effect) {
        context.routes().log(effect.node()).tell(context.wire(effect.message()));
    }

    @Override
    public void answer(Effect.Answer effect) {
        if (effect.node().equals(context.self().node())) {
            refs.gateway().tell(context.wire(effect.message()));
        } else {
            context.routes().gateway(effect.node()).tell(context.wire(effect.message()));
        }
    }

    @Override
    public void write(Effect.Write effect) {
        refs.store().tell(new StoreMessage.Write(Owner.LOG, effect.sequence(), effect.records()));
    }

    @Override
    public void fenced(Effect.Fenced effect) {
        tellMembers(effect.members());
        refs.election()
                .tell(new ElectionMessage.Fenced(
                        effect.term(), effect.attempt(), effect.last(), effect.members(), effect.mayStand()));
    }

    /** Said when the fence is told too: the first members in force are nobody's change. */
    private void tellMembers(Members members) {
        if (members.featureLevel() != toldLevel) {
            toldLevel = members.featureLevel();
            refs.group().tell(new GroupMessage.LevelIs(toldLevel));
        }
        Members bare = members.bare();
        if (!bare.equals(told)) {
            told = bare;
            refs.group().tell(new GroupMessage.MembersAre(bare));
            refs.gateway().tell(new WatchMessage.MembersAre(bare));
            refs.snapshots().tell(new SnapshotsMessage.MembersAre(bare));
        }
    }

    @Override
    public void termSeen(Effect.TermSeen effect) {
        refs.election().tell(new ElectionMessage.TermSeen(effect.term()));
    }

    @Override
    public void leaderHeard(Effect.LeaderHeard effect) {
        refs.election().tell(new ElectionMessage.LeaderHeard(effect.term(), effect.leader()));
    }

    @Override
    public void membersChanged(Effect.MembersChanged effect) {
        logger.info(
                "{} members changed index={} members={}",
                name(),
                effect.index(),
                effect.members().bare().withFeatureLevel(effect.members().featureLevel()));
        tellMembers(effect.members());
        refs.election().tell(new ElectionMessage.MembersChanged(effect.members(), effect.index(), effect.mayStand()));
    }

    @Override
    public void steppedDown(Effect.SteppedDown effect) {
        logger.info("{} leader was removed from the group (its removal is committed)", name());
        refs.election().tell(new ElectionMessage.SteppedDown(effect.term()));
    }

    @Override
    public void identify(Effect.Identify effect) {
        refs.group().tell(new GroupMessage.Identify(effect.node()));
    }

    @Override
    public void invite(Effect.Invite effect) {
        refs.group().tell(new GroupMessage.Invite(effect.peer()));
    }

    @Override
    public void confirmRead(Effect.ConfirmRead effect) {
        refs.election()
                .tell(new ElectionMessage.ConfirmRead(
                        effect.asker(), effect.life(), effect.id(), effect.index(), effect.term()));
    }

    @Override
    public void logPulse(Effect.LogPulse effect) {
        refs.election()
                .tell(new ElectionMessage.LogPulse(effect.last(), effect.commit(), effect.durable(), effect.written()));
    }

    @Override
    public void handOver(Effect.HandOver effect) {
        refs.election().tell(new ElectionMessage.HandOver(effect.term(), effect.step()));
    }

    @Override
    public void committed(Effect.Committed effect) {
        refs.machine().tell(new MachineMessage.Committed(effect.entries(), effect.answering()));
    }

    @Override
    public void fetch(Effect.Fetch effect) {
        refs.snapshots().tell(new SnapshotsMessage.Fetch(effect.snapshot()));
    }

    @Override
    public void restore(Effect.Restore effect) {
        logger.info("{} state replaced (by a snapshot of another node) index={}", name(), effect.index());
        refs.machine().tell(new MachineMessage.Restore((Image<?>) effect.image()));
        refs.snapshots().tell(new SnapshotsMessage.Installed(effect.index()));
    }

    @Override
    public void covered(Effect.Covered effect) {
        refs.snapshots().tell(new SnapshotsMessage.Covered(effect.index()));
    }

    @Override
    public void unneeded(Effect.Unneeded effect) {
        refs.snapshots().tell(new SnapshotsMessage.Unneeded(effect.index()));
    }

    @Override
    public void takeSnapshot() {
        refs.snapshots().tell(new SnapshotsMessage.Requested());
    }

    @Override
    public void flushSoon() {
        self.tell(new LogMessage.Flush());
    }

    @Override
    public void warn(Effect.Warn effect) {
        logger.warn("{} {}", name(), effect.what());
    }

    @Override
    public void suspendLease(Effect.SuspendLease effect) {
        refs.election().tell(new ElectionMessage.SuspendLease(effect.term(), effect.suspended()));
    }

    @Override
    public void describe(Effect.Describe effect) {
        context.routes().group(effect.node()).tell(context.wire(effect.message()));
    }

    @Override
    public void deleted(Effect.Deleted effect) {
        refs.group().tell(new GroupMessage.Deleted(effect.index()));
    }

    /** A replica of another group of this name has spoken. A client is left to find its group anew. */
    void otherGroup(Wire wire) {
        if (wire.body() instanceof LogRpc) {
            refs.group().tell(new GroupMessage.OtherGroup(wire.from().node()));
        }
    }

    void debug(Wire wire) {
        if (logger.isDebugEnabled()) {
            logger.debug("{} received from={} message={}", name(), wire.from(), wire.body());
        }
    }

    private String name() {
        return "[" + context.group() + "/" + context.self().node() + " " + core.fence() + " "
                + (core.leading() ? "leader" : "follower") + "]";
    }
}
