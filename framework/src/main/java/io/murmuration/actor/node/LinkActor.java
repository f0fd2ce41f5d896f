package io.murmuration.actor.node;

import com.typesafe.config.Config;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.transport.HostPort;
import io.murmuration.actor.transport.LinkPort;
import io.murmuration.actor.transport.Links;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Tells other nodes, through Artery, where this one is and where it takes {@code Link}s, and makes those that it is to
 * make: of two nodes the one whose address is less connects.
 */
final class LinkActor {
    /** Its name below {@code /system/murmuration}: no group can have it. */
    static final String NAME = "~links";

    /** There is something to say to the process at that {@code host:port} of Artery's, and no connection. */
    record Want(String address) {}

    private final ActorContext<Object> context;
    private final Links links;
    private final Function<String, ActorRef<? super Wire>> there;
    private final BiConsumer<String, String> places;
    private final Peer self;
    private final String address;
    /** Null if there are to be no connections. */
    private final @Nullable LinkPort port;

    private final NodeRpc.LinkAt place;

    private LinkActor(
            ActorContext<Object> context,
            Links links,
            String node,
            String address,
            @Nullable LinkPort port,
            Function<String, ActorRef<? super Wire>> there,
            BiConsumer<String, String> places)
            throws IOException {
        this.context = context;
        this.links = links;
        this.there = there;
        this.places = places;
        this.self = new Peer(node, links.token);
        this.address = address;
        this.port = port;
        this.place = new NodeRpc.LinkAt(address, port == null ? 0 : port.port());
    }

    /**
     * The node's one LinkActor; it ends at once where no other node can be spoken to.
     *
     * @param links are given the connections
     * @param node this node's name
     * @param there leads to the one at that {@code host:port} of Artery's
     * @param places are told the name of a node, and its {@code host:port} of Artery's
     * @return its behavior
     */
    static Behavior<Object> create(
            Links links,
            String node,
            Function<String, ActorRef<? super Wire>> there,
            BiConsumer<String, String> places) {
        return Behaviors.setup(context -> {
            Address own = ((ExtendedActorSystem) context.getSystem().classicSystem())
                    .provider()
                    .getDefaultAddress();
            if (own.getHost().isEmpty() || own.getPort().isEmpty()) {
                return Behaviors.stopped();
            }
            String host = own.getHost().get();
            String self = host + ":" + own.getPort().get();
            LinkPort port = null;
            try {
                port = port(context, links, host, self);
            } catch (IOException e) {
                context.getLog().warn("There are no connections beside Artery: {}", e.getMessage());
            }
            return new LinkActor(context, links, node, self, port, there, places).running();
        });
    }

    private static @Nullable LinkPort port(ActorContext<Object> context, Links links, String host, String self)
            throws IOException {
        EventLoop loop = EventLoop.home();
        Config config = context.getSystem().settings().config();
        if (loop == null || !wanted(config)) {
            return null;
        }
        return new LinkPort(
                links, self, new InetSocketAddress(bind(config, host), config.getInt("murmuration.links.port")), loop);
    }

    /** Not where what Artery says is encrypted: this is not. */
    static boolean wanted(Config config) {
        String key = "pekko.remote.artery.transport";
        return config.getBoolean("murmuration.links.enabled")
                && config.hasPath(key)
                && config.getString(key).equals("tcp");
    }

    private static String bind(Config config, String own) throws IOException {
        String host = config.getString("pekko.remote.artery.bind.hostname");
        return switch (host) {
            case "" -> own;
            case "<getHostAddress>" -> InetAddress.getLocalHost().getHostAddress();
            case "<getHostName>" -> InetAddress.getLocalHost().getHostName();
            default -> host;
        };
    }

    private Behavior<Object> running() {
        ActorRef<Object> me = context.getSelf();
        links.wanted(address -> me.tell(new Want(address)));
        return Behaviors.receive(Object.class)
                .onMessage(Want.class, want -> {
                    if (port != null) {
                        port.dialAgain(want.address());
                    }
                    return tell(want.address());
                })
                .onMessage(Wire.class, this::on)
                .onSignal(PostStop.class, stopped -> {
                    if (port != null) {
                        port.close();
                    }
                    return Behaviors.same();
                })
                .build();
    }

    private Behavior<Object> tell(String other) {
        if (!other.equals(address)) {
            there.apply(other).tell(new Wire(null, self, place));
        }
        return Behaviors.same();
    }

    private Behavior<Object> on(Wire wire) {
        if (!(wire.body() instanceof NodeRpc.LinkAt at) || !HostPort.isValid(at.address())) {
            return Behaviors.same();
        }
        places.accept(wire.from().node(), at.address());
        if (port == null || at.port() == 0) {
            return Behaviors.same();
        }
        if (address.compareTo(at.address()) > 0) {
            return tell(at.address());
        }
        dial(port, at, wire.from());
        return Behaviors.same();
    }

    /** Names are looked up elsewhere, since that may take seconds. */
    private void dial(LinkPort from, NodeRpc.LinkAt at, Peer other) {
        Executor blocking = context.getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("murmuration.lookup-dispatcher"));
        String host = at.address().substring(0, at.address().lastIndexOf(':')).replaceAll("[\\[\\]]", "");
        var unused = CompletableFuture.runAsync(
                () -> from.dial(at.address(), new InetSocketAddress(host, at.port()), other.incarnation()), blocking);
    }
}
