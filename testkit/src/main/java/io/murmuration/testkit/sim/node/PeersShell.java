package io.murmuration.testkit.sim.node;

import io.murmuration.core.founding.HaltedReplica;
import io.murmuration.core.founding.PeerMonitor;
import io.murmuration.core.founding.PeerPort;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The shell of a {@link PeerMonitor} or a {@link HaltedReplica}. Mutable. */
final class PeersShell implements PeerPort {

    private final SimNode node;
    private final Peer self;
    private final Recovered journal;
    private final UUID group;
    private @Nullable PeerMonitor monitor;
    private @Nullable HaltedReplica halted;

    /** Set instead of stopping the replica in the middle of a message. */
    private @Nullable Runnable end;

    PeersShell(SimNode node, Peer self, Recovered journal) {
        this.node = node;
        this.self = self;
        this.journal = journal;
        this.group = Objects.requireNonNull(journal.group());
    }

    PeerMonitor monitor() {
        if (monitor == null) {
            monitor = new PeerMonitor(self, journal, node.host().timeout(), node.allowsLineage(), this, node.nanos());
        }
        return monitor;
    }

    HaltedReplica haltFor(Halt halt, StartingPoint.State state) {
        halted = new HaltedReplica(
                self,
                new StartingPoint(journal, state, List.of()),
                halt,
                node.host().timeout(),
                this,
                node.nanos());
        return halted;
    }

    @Nullable
    HaltedReplica halted() {
        return halted;
    }

    /** The last thing that is done with a message, because it may stop the replica. */
    void on(Message.Wire wire, FoundingRpc rpc) {
        if (halted != null) {
            halted.on(wire.from(), wire.group(), rpc);
        } else {
            monitor().on(wire.from(), wire.group(), rpc, node.nanos());
        }
        if (end != null) {
            end.run();
        }
    }

    boolean needsTicks() {
        return halted != null || monitor().needsTicks();
    }

    void tick() {
        if (halted != null) {
            halted.tick(node.environment().contacts(), node.nanos());
        } else {
            monitor().tick(node.environment().contacts(), node.nanos());
        }
    }

    @Override
    public void send(String other, FoundingRpc rpc) {
        node.environment().beforeEffect(node);
        node.send(ActorKind.GROUP, other, ActorKind.GROUP, rpc);
    }

    @Override
    public void askIfDeleted(String other) {
        node.send(
                ActorKind.GROUP,
                other,
                ActorKind.GROUP,
                new NodeRpc.IsDeleted(node.group().name()));
    }

    @Override
    public void describe(Peer peer) {
        node.post(ActorKind.GROUP, ActorKind.LOG, new Message.Describe(peer, group));
    }

    @Override
    public void described(Peer from, FoundingRpc.Leads message) {
        node.post(ActorKind.GROUP, ActorKind.LOG, new Message.Described(from, message));
    }

    @Override
    public void otherGroups(List<Notice> notices) {
        // For operators; the trace shows what led to it.
    }

    @Override
    public void halt(Halt halt) {
        end = () -> node.halt(halt);
    }

    @Override
    public void deleted(long index) {
        node.post(ActorKind.GROUP, ActorKind.LOG, new FoundingRpc.Deleted(group, index));
    }
}
