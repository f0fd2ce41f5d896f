package io.murmuration.actor.node;

import com.typesafe.config.Config;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.transport.Bundler;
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
 * Receives the addresses that other nodes announce. If links are enabled, it also sends them this node's {@code Link}
 * port through Artery, and opens links. Of two nodes, the one with the lower address connects.
 */
final class LinkActor {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    static final String NAME = "~links";

    private static final String ENABLED = "murmuration.links.enabled";
    private static final String PORT = "murmuration.links.port";
    private static final String BIND_PORT = "murmuration.links.bind-port";
    private static final String TRANSPORT = "pekko.remote.artery.transport";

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
    private final LinkFallbacks fallbacks;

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
        this.announcement = new NodeRpc.LinkAt(
                address,
                port == null ? 0 : advertised(context.getSystem().settings().config(), port));
        this.fallbacks = new LinkFallbacks(announcement);
    }

    /**
     * Creates the node's only LinkActor. It stops at once if the node has no remote address.
     *
     * @param links receives the connections
     * @param remoteActor resolves the LinkActor at an Artery {@code host:port}
     * @param onAddress receives a node's name and its Artery {@code host:port}
     */
    static Behavior<Object> create(
            Links links,
            String node,
            Function<String, ActorRef<? super Wire>> remoteActor,
            BiConsumer<String, String> onAddress) {
        return Behaviors.setup(context -> {
            context.setLoggerName(LinkActor.class);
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
                context.getLog().warn("[{}] all messages use Artery instead of links: {}", node, e.getMessage());
            }
            return new LinkActor(context, links, node, self, port, remoteActor, onAddress).running();
        });
    }

    /**
     * Opens the port, or returns null if the configuration does not ask for links.
     *
     * @throws IOException with the cause and the remedy, if it asks for links that cannot be used
     */
    private static @Nullable LinkPort port(ActorContext<Object> context, Links links, String host, String self)
            throws IOException {
        Config config = context.getSystem().settings().config();
        if (!isWanted(config)) {
            return null;
        }
        EventLoop loop = EventLoop.home();
        if (loop == null) {
            throw new IOException("murmuration.loops does not run event loops. Remove its executor setting, or set "
                    + ENABLED + " = off.");
        }
        int advertised = portNumber(config, PORT);
        boolean mapped = !config.getString(BIND_PORT).isEmpty();
        InetSocketAddress at =
                new InetSocketAddress(bind(config, host), mapped ? portNumber(config, BIND_PORT) : advertised);
        try {
            return new LinkPort(links, self, at, loop);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + at.getHostString() + ":" + at.getPort() + " (" + e.getMessage()
                            + "). Stop the process that uses the port, or change " + (mapped ? BIND_PORT : PORT) + ".",
                    e);
        }
    }

    /**
     * Whether links are enabled.
     *
     * @throws IOException if the settings contradict each other
     */
    static boolean isWanted(Config config) throws IOException {
        if (!config.getBoolean(ENABLED)) {
            if (!config.getString(PORT).equals("0")) {
                throw new IOException(PORT + " is " + config.getString(PORT) + ", but " + ENABLED
                        + " is off, which is the default. Set it to on, or remove the port.");
            }
            return false;
        }
        if (!config.getString(TRANSPORT).equals("tcp")) {
            throw new IOException("links are not encrypted, so they need " + TRANSPORT + " = tcp, but it is "
                    + config.getString(TRANSPORT) + ". Set " + ENABLED + " = off.");
        }
        return true;
    }

    private static int portNumber(Config config, String key) throws IOException {
        String value = config.getString(key);
        if (!value.matches("\\d{1,5}") || Integer.parseInt(value) > 65_535) {
            throw new IOException(key + " is \"" + value + "\". Set it to a port from 0 to 65535.");
        }
        return Integer.parseInt(value);
    }

    private static int advertised(Config config, LinkPort port) throws IOException {
        int configured = portNumber(config, PORT);
        return configured == 0 ? port.port() : configured;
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
        if (port != null) {
            links.wanted(address -> me.tell(new Want(address)));
        }
        return Behaviors.receive(Object.class)
                .onMessage(Want.class, want -> {
                    if (port != null) {
                        port.dialAgain(want.address());
                    }
                    fallbacks
                            .fellBack(want.address(), System.nanoTime())
                            .ifPresent(warning -> context.getLog().warn("[{}] {}", self.node(), warning));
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
            remoteActor.apply(other).tell(new Wire(Bundler.READS_BUNDLES, self, announcement));
        }
        return Behaviors.same();
    }

    private Behavior<Object> on(Wire wire) {
        if (!(wire.body() instanceof NodeRpc.LinkAt at) || !HostPort.isValid(at.address())) {
            return Behaviors.same();
        }
        onAddress.accept(wire.from().node(), at.address());
        links.announced(at.address(), wire);
        fallbacks.announced(wire.from().node(), at, System.nanoTime());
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
        var _ = CompletableFuture.runAsync(
                () -> from.dial(at.address(), new InetSocketAddress(host, at.port()), other.incarnation()), blocking);
    }
}
