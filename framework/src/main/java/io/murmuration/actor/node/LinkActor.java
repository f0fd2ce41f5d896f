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
 * Sends other nodes this node's address and {@code Link} port through Artery, and opens links. Of two nodes, the one
 * with the lower address connects.
 */
final class LinkActor {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    static final String NAME = "~links";

    /** Requests a link to the process at this Artery {@code host:port}, because a message found none. */
    record Want(String address) {}

    private final ActorContext<Object> context;
    private final Links links;
    private final Function<String, ActorRef<? super Wire>> remoteActor;
    private final BiConsumer<String, String> onAddress;
    private final Peer self;
    private final String address;
    /** Null if links are disabled or the port could not be opened. */
    private final @Nullable LinkPort port;

    private final NodeRpc.LinkAt announcement;

    private LinkActor(
            ActorContext<Object> context,
            Links links,
            String node,
            String address,
            @Nullable LinkPort port,
            Function<String, ActorRef<? super Wire>> remoteActor,
            BiConsumer<String, String> onAddress)
            throws IOException {
        this.context = context;
        this.links = links;
        this.remoteActor = remoteActor;
        this.onAddress = onAddress;
        this.self = new Peer(node, links.token);
        this.address = address;
        this.port = port;
        this.announcement = new NodeRpc.LinkAt(address, port == null ? 0 : port.port());
    }

    /**
     * Creates the node's only LinkActor. It stops at once if the node has no remote address.
     *
     * @param links receives the connections
     * @param node this node's name
     * @param remoteActor resolves the LinkActor at an Artery {@code host:port}
     * @param onAddress receives a node's name and its Artery {@code host:port}
     * @return the behavior
     */
    static Behavior<Object> create(
            Links links,
            String node,
            Function<String, ActorRef<? super Wire>> remoteActor,
            BiConsumer<String, String> onAddress) {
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
                context.getLog().warn("Links are unavailable, so all messages use Artery: {}", e.getMessage());
            }
            return new LinkActor(context, links, node, self, port, remoteActor, onAddress).running();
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

    /** Whether to use links. They are unencrypted, so they are used only if Artery uses plain TCP. */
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
            remoteActor.apply(other).tell(new Wire(null, self, announcement));
        }
        return Behaviors.same();
    }

    private Behavior<Object> on(Wire wire) {
        if (!(wire.body() instanceof NodeRpc.LinkAt at) || !HostPort.isValid(at.address())) {
            return Behaviors.same();
        }
        onAddress.accept(wire.from().node(), at.address());
        if (port == null || at.port() == 0) {
            return Behaviors.same();
        }
        if (address.compareTo(at.address()) > 0) {
            return tell(at.address());
        }
        dial(port, at, wire.from());
        return Behaviors.same();
    }

    /** Resolves the host name on another dispatcher, because a DNS lookup may take seconds. */
    private void dial(LinkPort from, NodeRpc.LinkAt at, Peer other) {
        Executor blocking = context.getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("murmuration.lookup-dispatcher"));
        String host = at.address().substring(0, at.address().lastIndexOf(':')).replaceAll("[\\[\\]]", "");
        var unused = CompletableFuture.runAsync(
                () -> from.dial(at.address(), new InetSocketAddress(host, at.port()), other.incarnation()), blocking);
    }
}
