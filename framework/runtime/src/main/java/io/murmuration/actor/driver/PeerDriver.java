package io.murmuration.actor.driver;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.bootstrap.PeerMonitor;
import io.murmuration.core.bootstrap.PeerPort;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.text.Remedy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Drives the {@link PeerMonitor} of a running replica, or else its {@link HaltedReplica}. Not thread-safe. */
final class PeerDriver implements PeerPort {
    private final ReplicaId replica;
    private final GroupDriver.Settings settings;
    private final GroupDriver.Host host;
    private @Nullable PeerMonitor monitor;
    private @Nullable HaltedReplica halted;
    private @Nullable LookupDriver lookup;
    private String reported = "";
    private List<String> voters = List.of();

    PeerDriver(ReplicaId replica, GroupDriver.Settings settings, GroupDriver.Host host) {
        this.replica = replica;
        this.settings = settings;
        this.host = host;
    }

    /** The replica runs. */
    void monitor(Recovered journal) {
        monitor = new PeerMonitor(replica.self(), journal, settings.electionTimeoutNanos(), this, host.nanos());
    }

    HaltedReplica prepareHalt(StartingPoint point, Halt halt) {
        voters = point.recovered().members().votingNodes();
        return new HaltedReplica(replica.self(), point, halt, settings.electionTimeoutNanos(), this, host.nanos());
    }

    /**
     * The replica does not run, and every request fails with the reason. Given contacts, the node's only gateway for
     * the group serves as a client instead.
     */
    void stayHalted(HaltedReplica core) {
        halted = core;
        Supplier<Collection<String>> contacts = host.contacts();
        if (contacts == null) {
            host.toGateway(new GatewayMessage.Close(Remedy.named(core.sentence(), replica.group()), false));
        } else {
            host.toGateway(new GatewayMessage.MembersAre(Members.NONE, false));
            lookup = new LookupDriver(
                    replica.group(),
                    replica.self().node(),
                    Duration.ofNanos(settings.electionTimeoutNanos()),
                    contacts,
                    host);
        }
        tick();
        report(core);
    }

    @Nullable
    HaltedReplica halted() {
        return halted;
    }

    /** Whether the replica has halted, and its gateway sends all requests to other nodes. */
    boolean forwards() {
        return lookup != null;
    }

    /** Whether the replica has halted in favour of another group. */
    boolean isReplaced() {
        return halted != null && !(halted.halt() instanceof Halt.Fork);
    }

    /** Whether the sender may be told about this group. A client must find the members that serve. */
    boolean answers(Wire wire) {
        if (forwards() && wire.from().incarnation().equals(FoundingRpc.CLIENT)) {
            return false;
        }
        return halted == null || halted.answers(wire.group());
    }

    void receive(Wire wire, FoundingRpc rpc) {
        if (lookup != null) {
            lookup.receive(wire);
        }
        if (halted != null) {
            halted.on(wire.from(), wire.group(), rpc);
            report(halted);
        } else if (monitor != null) {
            monitor.on(wire.from(), wire.group(), rpc, host.nanos());
        }
    }

    void toMonitor(Consumer<PeerMonitor> action) {
        if (monitor != null) {
            action.accept(monitor);
        }
    }

    boolean needsTicks() {
        return halted != null || (monitor != null && monitor.needsTicks());
    }

    void tick() {
        if (lookup != null) {
            lookup.probe();
        }
        if (halted != null) {
            halted.tick(host.nodes(), host.nanos());
        } else if (monitor != null) {
            monitor.suggested(host.suggested(), host.nanos());
            monitor.tick(host.nodes(), host.nanos());
        }
    }

    private void report(HaltedReplica core) {
        String sentence = Remedy.named(core.sentence(), replica.group());
        if (!sentence.equals(reported)) {
            reported = sentence;
            host.logOnce(sentence, true);
            ReplicaRole role = core.halt() instanceof Halt.Fork
                    ? ReplicaRole.FORKED
                    : core.halt() instanceof Halt.Superseded ? ReplicaRole.SUPERSEDED : ReplicaRole.DUPLICATE;
            host.toGateway(new GatewayMessage.ReplicaDown(role, null, sentence, voters));
        }
    }

    @Override
    public void send(String node, FoundingRpc rpc) {
        host.beforeEffect(rpc);
        Wire wire = replica.wire(rpc);
        if (halted != null && rpc instanceof FoundingRpc.GroupExists) {
            wire = new Wire(wire.group(), new Peer(replica.self().node(), FoundingRpc.HALTED), rpc);
        }
        host.send(Endpoint.GROUP, node, wire);
    }

    @Override
    public void votersReported(List<String> nodes) {
        host.toGateway(new GatewayMessage.VotersReported(nodes));
    }

    @Override
    public void askIfDeleted(String node) {
        host.send(Endpoint.TOMBSTONES, node, replica.wire(new NodeRpc.IsDeleted(replica.group())));
    }

    @Override
    public void describe(Peer peer) {
        host.toLog(new LogMessage.Describe(peer));
    }

    @Override
    public void described(Peer from, FoundingRpc.Leads message) {
        host.toLog(new LogMessage.Described(from, message));
    }

    @Override
    public void report(PeerNotices current) {
        current.otherGroups().forEach(notice -> host.logOnce(Remedy.named(notice.sentence(), replica.group()), true));
        host.toLog(new LogMessage.Notices(current));
    }

    @Override
    public void haltBelow(long index, Halt.Duplicate halt) {
        if (!settings.keptHistories().contains(HaltedReplica.token(replica.self(), replica.id(), halt.original()))) {
            host.toLog(new LogMessage.HaltBelow(index, halt));
        }
    }

    @Override
    public void halt(Halt halt) {
        host.toGroup(new GroupMessage.MustHalt(halt));
    }

    @Override
    public void deleted(long index) {
        host.toLog(new LogMessage.DeletedAt(index));
    }
}
