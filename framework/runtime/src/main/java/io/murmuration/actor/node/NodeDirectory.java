package io.murmuration.actor.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.ActorNames;
import io.murmuration.actor.group.TombstoneActor;
import io.murmuration.actor.transport.Bundler;
import io.murmuration.actor.transport.GroupEndpoints;
import io.murmuration.actor.transport.HostPort;
import io.murmuration.actor.transport.Link;
import io.murmuration.actor.transport.Links;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Resolves node names to addresses, which may change under a stable name. It tries {@code murmuration.addresses}, then
 * the reachable cluster member with the role {@code murmuration-node-<name>}, then the address that the node announced
 * or that {@linkplain DiscoveredNodes discovery} found, and last an unreachable or former member. The third source is
 * needed because a node learns nothing from a cluster that has not admitted it, and the cluster readmits no node while
 * a member is unreachable. Thread-safe.
 */
public final class NodeDirectory {
    /** The maximum number of announced addresses that are kept. */
    static final int LEARNED_ADDRESSES_MAX = 1_024;

    private final ActorSystem<?> system;
    private final Links links;
    private final Peer self;
    private final AddressAnnouncer announcer;
    private final DiscoveredNodes discovery;
    private final ActorRefResolver resolver;
    private final Map<String, String> configured;
    private final Senders heartbeatSenders = new Senders(ActorNames.HEARTBEATS);
    private final Senders tombstones = new Senders(TombstoneActor.NAME);
    private final ConcurrentMap<String, Location> seen = new ConcurrentHashMap<>();
    /** The addresses that nodes announced, the most recent last; at most {@link #LEARNED_ADDRESSES_MAX}. */
    private final Map<String, String> learnedAddresses = Collections.synchronizedMap(new LinkedHashMap<>());

    NodeDirectory(ActorSystem<?> system, Links links) {
        this.system = system;
        this.links = links;
        this.self = new Peer(system.settings().config().getString("murmuration.node"), links.token);
        this.announcer = new AddressAnnouncer(system.classicSystem(), links.token);
        this.resolver = ActorRefResolver.get(system);
        this.configured = read(system.settings().config().getConfig("murmuration.addresses"));
        this.discovery = DiscoveredNodes.get(system);
        discovery.reportTo(this::discovered);
        discovery.resolveWith(this::whereIs);
    }

    /** Returns the routes to a group's actors on other nodes. */
    OutboundRoutes of(
            String group,
            ActorRef<Object> heartbeats,
            ActorRef<LivenessActor.Message> liveness,
            ActorRef<NodeActor.Message> node) {
        return new ByPath(group, heartbeats, liveness, node);
    }

    /** Returns the sender to the actor that batches another node's heartbeats. */
    RemoteSender heartbeats(String node) {
        return heartbeatSenders.to(node);
    }

    /** Returns the {@link LinkActor} at this Artery {@code host:port}. */
    ActorRef<? super Wire> links(String address) {
        return resolve(address, LinkActor.NAME);
    }

    /** A node's address according to the cluster, and whether it is reachable there. */
    private record Location(String address, boolean reachable) {}

    /** Records a node's current or last address according to the cluster. */
    void isAt(String node, Address address, boolean reachable) {
        Location location =
                new Location(address.getHost().get() + ":" + address.getPort().get(), reachable);
        Location before = seen.put(node, location);
        if (before != null && reachable && !before.address().equals(location.address())) {
            learnedAddresses.remove(node); // The announcement predates the move.
        }
    }

    /** Records that the cluster has no member with this name any more, so that newer sources take precedence. */
    void left(String node) {
        seen.computeIfPresent(node, (name, last) -> new Location(last.address(), false));
    }

    private void discovered(String node, String address) {
        learnAddress(node, address);
        if (HostPort.isValid(address) && seen.size() < LEARNED_ADDRESSES_MAX) {
            seen.putIfAbsent(node, new Location(address, false));
        }
    }

    /** Records the address that a node announced. */
    void learnAddress(String node, String address) {
        if (HostPort.isValid(address)) {
            synchronized (learnedAddresses) {
                learnedAddresses.remove(node);
                learnedAddresses.put(node, address);
                if (learnedAddresses.size() > LEARNED_ADDRESSES_MAX) {
                    learnedAddresses.remove(learnedAddresses.keySet().iterator().next());
                }
            }
        }
    }

    /** Returns the nodes that are configured, discovered or known from the cluster. */
    Set<String> nodes() {
        Set<String> nodes = new TreeSet<>(configured.keySet());
        nodes.addAll(seen.keySet());
        return nodes;
    }

    /** The {@code host:port} of a node, if it is known. */
    Optional<String> whereIs(String node) {
        String known = configured.get(node);
        if (known != null) {
            return Optional.of(known);
        }
        Location location = seen.get(node);
        if (location != null && location.reachable()) {
            return Optional.of(location.address());
        }
        discovery.request();
        String own = learnedAddresses.get(node);
        return Optional.ofNullable(own == null && location != null ? location.address() : own);
    }

    private static Map<String, String> read(Config addresses) {
        Map<String, String> read = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> node : addresses.root().entrySet()) {
            String address = String.valueOf(node.getValue().unwrapped());
            if (!HostPort.isValid(address)) {
                throw new IllegalArgumentException("murmuration.addresses." + node.getKey() + " is \"" + address
                        + "\"; it must be host:port, for example \"10.0.0.1:25520\".");
            }
            read.put(node.getKey(), address);
        }
        return read;
    }

    /** Routes by actor path without a uid, so a restarted peer keeps its reference while its address is the same. */
    private final class ByPath implements OutboundRoutes {
        private final String group;
        private final ActorRef<Object> heartbeats;
        private final ActorRef<LivenessActor.Message> liveness;
        private final ActorRef<NodeActor.Message> node;
        private final ConcurrentMap<String, Senders> children = new ConcurrentHashMap<>();

        ByPath(
                String group,
                ActorRef<Object> heartbeats,
                ActorRef<LivenessActor.Message> liveness,
                ActorRef<NodeActor.Message> node) {
            this.group = group;
            this.heartbeats = heartbeats;
            this.liveness = liveness;
            this.node = node;
        }

        @Override
        public Collection<String> nodes() {
            return NodeDirectory.this.nodes();
        }

        @Override
        public Collection<String> runningNodes() {
            Set<String> nodes = new TreeSet<>();
            learnedAddresses.forEach((name, address) -> nodes.add(name));
            seen.forEach((name, location) -> {
                if (location.reachable()) {
                    nodes.add(name);
                }
            });
            return nodes;
        }

        @Override
        public void beat(String node, Wire wire) {
            heartbeats.tell(new HeartbeatsActor.Post(group, node, wire));
        }

        @Override
        public void runs(ActorRef<ElectionMessage> election) {
            heartbeats.tell(new HeartbeatsActor.Register(group, election));
        }

        @Override
        public boolean watchesNodes() {
            return true;
        }

        @Override
        public void rely(Collection<String> nodes) {
            heartbeats.tell(new HeartbeatsActor.Rely(group, List.copyOf(nodes)));
        }

        @Override
        public void near(ActorRef<? super ElectionMessage.Gone> who, Collection<String> nodes) {
            liveness.tell(new LivenessActor.Near(group, who, List.copyOf(nodes)));
        }

        @Override
        public void stuck(String why) {
            node.tell(new NodeActor.Stuck(group, why));
        }

        @Override
        public RemoteSender election(String node) {
            return actor(node, "/election");
        }

        @Override
        public RemoteSender log(String node) {
            return actor(node, "/log");
        }

        @Override
        public RemoteSender machine(String node) {
            return actor(node, "/machine");
        }

        @Override
        public RemoteSender gateway(String node) {
            return actor(node, "/gateway");
        }

        @Override
        public RemoteSender snapshots(String node) {
            return actor(node, "/snapshots");
        }

        @Override
        public RemoteSender tombstones(String node) {
            return tombstones.to(node);
        }

        @Override
        public RemoteSender group(String node) {
            RemoteSender sender = actor(node, "");
            return wire -> {
                sender.tell(wire);
                if (wire.body() instanceof FoundingRpc.CreateGroup found) {
                    // Only the node that bootstraps has had to reach every initial member.
                    guide(node, found.members());
                }
            };
        }

        @Override
        public void introduce(String node, Wire wire) {
            // A selection bypasses the quarantine of a former process and starts the handshake with the new one.
            whereIs(node)
                    .ifPresent(address -> system.classicSystem()
                            .actorSelection(path(address, group + "/gateway"))
                            .tell(wire, org.apache.pekko.actor.ActorRef.noSender()));
        }

        @Override
        public void guide(String client, Members members) {
            RemoteSender gateway = gateway(client);
            members.everyone()
                    .filter(member -> !member.node().equals(client))
                    .forEach(member -> whereIs(member.node())
                            .ifPresent(address -> gateway.tell(
                                    new Wire(null, member, new ClientRpc.IsAt(member.incarnation(), address)))));
        }

        @Override
        public void learnAddress(String node, String address) {
            NodeDirectory.this.learnAddress(node, address);
        }

        private RemoteSender actor(String node, String child) {
            return children.computeIfAbsent(child, first -> new Senders(group + first))
                    .to(node);
        }
    }

    /** The senders to one actor path on all nodes, each cached while the node's address is the same. */
    private final class Senders {
        private final String path;
        private final ConcurrentMap<String, Resolved> known = new ConcurrentHashMap<>();

        Senders(String path) {
            this.path = path;
        }

        RemoteSender to(String node) {
            String address = whereIs(node).orElse(null);
            if (address == null) {
                return lost -> announcer.toSeeds();
            }
            Resolved before = known.get(node);
            if (before != null && before.address().equals(address)) {
                return before.sender();
            }
            Resolved now = new Resolved(address, preferLink(address, path, resolve(address, path)));
            known.put(node, now);
            return now.sender();
        }
    }

    /**
     * Returns a sender that prefers the link and falls back to Artery. Bootstrap messages are rare, and snapshots are
     * large and must not delay short messages, so both always use Artery. There they travel alone, as do batches of
     * heartbeats.
     */
    private RemoteSender preferLink(String address, String path, ActorRef<Wire> artery) {
        Links.Other other = links.other(address);
        boolean frequent = path.contains("/") && !path.endsWith("/" + GroupEndpoints.SNAPSHOTS);
        RemoteSender sender = frequent ? bundled(other, path, artery::tell) : artery::tell;
        RemoteSender announced = wire -> {
            announcer.to(other);
            sender.tell(wire);
        };
        if (!frequent && !path.equals(ActorNames.HEARTBEATS)) {
            return announced;
        }
        byte[] bytes = Link.path(path);
        return wire -> {
            if (!links.send(other, bytes, wire)) {
                announced.tell(wire);
            }
        };
    }

    private RemoteSender bundled(Links.Other other, String path, RemoteSender alone) {
        Bundler bundler =
                other.bundler(() -> new Bundler(self, resolve(other.address(), Bundler.PATH)::tell, System::nanoTime));
        return wire -> bundler.send(path, wire, alone);
    }

    private ActorRef<Wire> resolve(String address, String path) {
        return resolver.resolveActorRef(path(address, path));
    }

    private String path(String address, String path) {
        return "pekko://" + system.name() + "@" + address + "/system/murmuration/" + path;
    }

    private record Resolved(String address, RemoteSender sender) {}
}
