package io.murmuration.actor.node;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.io.TcpSO;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one connection attempt and holds the resulting connection. It reports each event once and stops when the
 * connection ends. It is a classic actor, because Pekko's TCP API identifies a connection by the sender.
 *
 * <p>TCP keepalive is enabled. Otherwise a connection to a machine that lost power would never close, and a firewall
 * would drop the idle connection.
 */
final class LivenessConnection extends AbstractActor {
    /** The events of a connection. */
    enum Event {
        /** The connection was accepted. */
        OPENED,
        /** The connection has closed. This is a final event. */
        CLOSED,
        /** The other machine refused the connection: nothing listens on the port. This is a final event. */
        REFUSED,
        /** The attempt failed for another reason. This is a final event. */
        FAILED
    }

    private static final Logger LOG = LoggerFactory.getLogger(LivenessConnection.class);

    /** Tells the actor to close the connection and stop. */
    static final Object END = new Object();

    /** TCP keepalive: the idle time and the probe interval in seconds, and the number of unanswered probes allowed. */
    private static final Map<SocketOption<Integer>, Integer> PROBES = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 60,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 10,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

    /** No kernel gives up on a connection attempt before its first retransmission. */
    private static final Duration KERNEL_TIMEOUT_MIN = Duration.ofSeconds(1);

    private final long startedAt = System.nanoTime();
    private final InetSocketAddress remote;
    private final Duration connectTimeout;
    private final Consumer<Event> listener;
    private @Nullable ActorRef connection;
    private boolean ending;
    private boolean endReported;

    private LivenessConnection(InetSocketAddress remote, Duration connectTimeout, Consumer<Event> listener) {
        this.remote = remote;
        this.connectTimeout = connectTimeout;
        this.listener = listener;
    }

    /**
     * Starts a connection attempt.
     *
     * @param address {@code host:port}
     * @param connectTimeout how long the attempt may take
     * @param listener receives the events, on another thread
     * @return the actor, which accepts {@link #END}
     */
    static ActorRef spawn(
            org.apache.pekko.actor.typed.javadsl.ActorContext<?> parent,
            String address,
            Duration connectTimeout,
            Consumer<Event> listener) {
        return Adapter.actorOf(parent, props(address, connectTimeout, listener));
    }

    /** Returns the props of an attempt, for a classic parent; see {@link #spawn}. */
    static Props props(String address, Duration connectTimeout, Consumer<Event> listener) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
        InetSocketAddress remote =
                InetSocketAddress.createUnresolved(host, Integer.parseInt(address.substring(colon + 1)));
        return Props.create(LivenessConnection.class, () -> new LivenessConnection(remote, connectTimeout, listener));
    }

    @Override
    public void preStart() {
        List<Inet.SocketOption> options = List.of(TcpSO.keepAlive(true), new KeepAliveOptions());
        Tcp.get(getContext().getSystem())
                .manager()
                .tell(TcpMessage.connect(remote, null, options, connectTimeout, false), getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tcp.Connected.class, connected -> opened())
                .match(Tcp.CommandFailed.class, this::failed)
                .match(Tcp.ConnectionClosed.class, closed -> end(Event.CLOSED))
                .matchEquals(END, end -> close())
                .build();
    }

    private void opened() {
        connection = getSender();
        connection.tell(TcpMessage.register(getSelf()), getSelf());
        if (ending) {
            close();
        } else {
            listener.accept(Event.OPENED);
        }
    }

    private void failed(Tcp.CommandFailed failed) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startedAt);
        boolean refused = failed.cause().exists(cause -> isRefusal(cause, elapsed));
        end(refused ? Event.REFUSED : Event.FAILED);
    }

    /**
     * Whether the other machine answered that nothing listens. Timeouts are {@link ConnectException}s too: Pekko's are
     * subclasses, and the kernel's differs only in a message that may be translated, and in the time that it takes.
     */
    static boolean isRefusal(Throwable cause, Duration elapsed) {
        if (!cause.getClass().equals(ConnectException.class)) {
            return false;
        }
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("refused")
                || (!message.contains("timed out") && elapsed.compareTo(KERNEL_TIMEOUT_MIN) < 0);
    }

    /** Closes the connection gracefully, without a reset. */
    private void close() {
        ending = true;
        if (connection != null) {
            connection.tell(TcpMessage.close(), getSelf());
        }
    }

    private void end(Event event) {
        endReported = true;
        listener.accept(event);
        getContext().stop(getSelf());
    }

    @Override
    public void postStop() {
        if (!endReported) {
            listener.accept(connection == null ? Event.FAILED : Event.CLOSED);
        }
        if (connection != null) {
            connection.tell(TcpMessage.close(), ActorRef.noSender());
        }
    }

    private static final class KeepAliveOptions extends Inet.AbstractSocketOption {
        @Override
        public void afterConnect(Socket socket) {
            SocketChannel channel = socket.getChannel();
            PROBES.forEach((option, value) -> {
                if (channel.supportedOptions().contains(option)) {
                    set(channel, option, value);
                }
            });
        }

        private static void set(SocketChannel channel, SocketOption<Integer> option, int value) {
            try {
                channel.setOption(option, value);
            } catch (IOException e) {
                LOG.debug("Cannot set {}; TCP keepalive uses the kernel's default", option, e);
            }
        }
    }
}
