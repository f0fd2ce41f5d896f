package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.pekko.TcpChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.actor.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an {@link EventLoop} poll the connections on which Artery receives, so the thread that learns of a message also
 * reads and handles it. Pekko's own selector thread keeps all other sockets, and Pekko still does all reading and
 * writing.
 */
final class LoopChannelRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(LoopChannelRegistry.class);
    private static final String LOOPS = "murmuration.loops";

    private final ExtendedActorSystem system;

    LoopChannelRegistry(ExtendedActorSystem system) {
        this.system = system;
    }

    void register(TcpChannel tcp) {
        if (!(tcp.channel() instanceof SocketChannel socket)
                || !isArtery(socket.socket().getLocalPort())) {
            tcp.leaveToPekko().run();
            return;
        }
        keepLoopsRunning();
        system.dispatchers().lookup(LOOPS).execute(() -> {
            EventLoop loop = EventLoop.home();
            if (loop == null) { // The application has configured another executor.
                tcp.leaveToPekko().run();
                return;
            }
            try {
                tcp.registered(loop.register(socket, tcp.interest(), tcp::ready), () -> wake(loop));
            } catch (ClosedChannelException closed) {
                LOG.debug("A connection was closed before it was registered", closed);
            }
        });
    }

    /** Whether Artery listens on this port. */
    private boolean isArtery(int port) {
        Config config = system.settings().config();
        String bind = "pekko.remote.artery.bind.port";
        if (!config.hasPath(bind)) {
            return false;
        }
        int fixed = config.getInt(config.getString(bind).isEmpty() ? "pekko.remote.artery.canonical.port" : bind);
        if (fixed != 0) {
            return port == fixed;
        }
        Address own = system.provider().getDefaultAddress();
        return own != null && own.getPort().equals(Optional.of(port));
    }

    /** Pekko shuts down a dispatcher that has no actors, and connections arrive before Murmuration has started any. */
    private void keepLoopsRunning() {
        try {
            var _ = system.systemActorOf(Props.empty().withDispatcher(LOOPS), "murmuration-loops");
        } catch (InvalidActorNameException exists) {
            // An earlier connection has started it.
        }
    }

    /** A change to a key takes effect at the loop's next poll, so a loop that may be asleep is woken. */
    private static void wake(EventLoop loop) {
        if (!loop.equals(EventLoop.current())) {
            loop.execute(() -> {});
        }
    }
}
