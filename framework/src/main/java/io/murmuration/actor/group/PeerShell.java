package io.murmuration.actor.group;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.core.founding.HaltedReplica;
import io.murmuration.core.founding.PeerMonitor;
import io.murmuration.core.founding.PeerPort;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Mutable. Runs a replica's {@link PeerMonitor}, or its {@link HaltedReplica}, inside its GroupActor. */
final class PeerShell implements PeerPort {

    private final ReplicaContext replica;
    private final ActorRef<GroupMessage> group;
    private final ActorRef<GatewayMessage> gateway;
    private final DeduplicatingLogger logger;
    private @Nullable ActorRef<LogMessage> log;
    private @Nullable PeerMonitor monitor;
    private @Nullable HaltedReplica halted;
    private String reported = "";

    PeerShell(
            ReplicaContext replica,
            ActorRef<GroupMessage> group,
            ActorRef<GatewayMessage> gateway,
            DeduplicatingLogger logger) {
        this.replica = replica;
        this.group = group;
        this.gateway = gateway;
        this.logger = logger;
    }

    /** The replica runs. */
    void monitor(Recovered journal, ActorRef<LogMessage> running) {
        log = running;
        boolean probes = replica.settings().featureLevelMax() >= FeatureLevel.LINEAGE;
        monitor = new PeerMonitor(replica.self(), journal, timeout(), probes, this, System.nanoTime());
    }

    HaltedReplica prepareHalt(StartingPoint point, Halt halt) {
        return new HaltedReplica(replica.self(), point, halt, timeout(), this, System.nanoTime());
    }

    /** The replica does not run, and every request fails with the reason. */
    void stayHalted(HaltedReplica core) {
        halted = core;
        gateway.tell(new GatewayMessage.Close(core.sentence(), false));
        tick();
        report(core);
    }

    /** Whether the sender is to be told of this group. */
    boolean answers(Wire wire) {
        return halted == null || halted.answers(wire.group());
    }

    void on(Wire wire, FoundingRpc rpc) {
        if (halted != null) {
            halted.on(wire.from(), wire.group(), rpc);
            report(halted);
        } else if (monitor != null) {
            monitor.on(wire.from(), wire.group(), rpc, System.nanoTime());
        }
    }

    /** Passes news to the monitor, if the replica runs. */
    void tell(Consumer<PeerMonitor> news) {
        if (monitor != null) {
            news.accept(monitor);
        }
    }

    boolean needsTicks() {
        return halted != null || (monitor != null && monitor.needsTicks());
    }

    void tick() {
        if (halted != null) {
            halted.tick(replica.routes().nodes(), System.nanoTime());
        } else if (monitor != null) {
            monitor.tick(replica.routes().nodes(), System.nanoTime());
        }
    }

    private void report(HaltedReplica core) {
        String sentence = core.sentence();
        if (!sentence.equals(reported)) {
            reported = sentence;
            logger.tell(sentence, true);
            gateway.tell(new GatewayMessage.ReplicaDown(
                    core.halt() instanceof Halt.Fork ? "forked" : "duplicate", sentence));
        }
    }

    @Override
    public void send(String node, FoundingRpc rpc) {
        replica.routes().group(node).tell(replica.wire(rpc));
    }

    @Override
    public void askIfDeleted(String node) {
        replica.routes().tombstones(node).tell(replica.wire(new NodeRpc.IsDeleted(replica.group())));
    }

    @Override
    public void describe(Peer peer) {
        toLog(new LogMessage.Describe(peer));
    }

    @Override
    public void described(Peer from, FoundingRpc.Leads message) {
        toLog(new LogMessage.Described(from, message));
    }

    @Override
    public void otherGroups(List<Notice> current) {
        current.forEach(notice -> logger.tell(notice.sentence(), true));
        toLog(new LogMessage.OtherGroups(current));
    }

    @Override
    public void halt(Halt halt) {
        group.tell(new GroupMessage.MustHalt(halt));
    }

    @Override
    public void deleted(long index) {
        toLog(new LogMessage.DeletedAt(index));
    }

    private void toLog(LogMessage message) {
        Objects.requireNonNull(log, "Only a running replica has a monitor.").tell(message);
    }

    private long timeout() {
        return replica.settings().electionTimeout().toNanos();
    }
}
