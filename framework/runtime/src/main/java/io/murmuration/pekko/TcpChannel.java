package io.murmuration.pekko;

import io.murmuration.persistence.pekko.PekkoAssumption;
import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.io.ChannelRegistration;
import org.apache.pekko.io.ChannelRegistry;
import org.apache.pekko.io.SelectionHandler;
import org.apache.pekko.io.SelectionHandler.WorkerForCommand;
import org.slf4j.LoggerFactory;
import scala.Function0;
import scala.runtime.BoxedUnit;

/**
 * A socket of Pekko's TCP extension that waits to be polled. Pekko has no setting for who polls a socket.
 *
 * @param interest the initial operations of its {@link SelectionKey}
 * @param actor the actor that reads and writes it
 * @param leaveToPekko registers it with Pekko's own selector
 */
public record TcpChannel(SelectableChannel channel, int interest, ActorRef actor, Runnable leaveToPekko) {
    /** Links all that is first called in Pekko's actors, where an error would be fatal. */
    public static boolean isLinked() {
        return new WorkerForCommand(null, null, null).childProps() == null
                && PekkoAssumption.isComplete(Registry.class)
                && PekkoAssumption.isComplete(Registration.class)
                && SelectionHandler.ChannelReadable$.MODULE$ != null
                && SelectionHandler.ChannelWritable$.MODULE$ != null;
    }

    /** Copies a request to a selector actor so that the poller gets its sockets. Returns other messages unchanged. */
    public static Envelope redirect(Envelope envelope, Consumer<TcpChannel> poller) {
        if (!(envelope.message() instanceof WorkerForCommand request)) {
            return envelope;
        }
        WorkerForCommand redirected = new WorkerForCommand(
                request.apiCommand(),
                request.commander(),
                pekkos -> request.childProps().apply(new Registry(poller, pekkos)));
        return envelope.copy(redirected, envelope.sender());
    }

    /** Gives the actor its key. It runs {@code changed}, on any thread, after each change to the key. */
    public void registered(SelectionKey key, Runnable changed) {
        actor.tell(new Registration(key, changed), ActorRef.noSender());
    }

    /** Reports each event once, as Pekko's selector does. The actor then renews its interest. */
    public void ready(SelectionKey key) {
        try {
            int ready = key.readyOps();
            key.interestOpsAnd(~ready);
            if ((ready & SelectionKey.OP_WRITE) != 0) {
                actor.tell(SelectionHandler.ChannelWritable$.MODULE$, ActorRef.noSender());
            }
            if ((ready & SelectionKey.OP_READ) != 0) {
                actor.tell(SelectionHandler.ChannelReadable$.MODULE$, ActorRef.noSender());
            }
        } catch (CancelledKeyException closed) {
            // The actor has just closed the connection on another thread.
        }
    }

    private record Registry(Consumer<TcpChannel> poller, ChannelRegistry pekkos) implements ChannelRegistry {
        @Override
        public void register(SelectableChannel channel, int interest, ActorRef actor) {
            poller.accept(new TcpChannel(channel, interest, actor, () -> pekkos.register(channel, interest, actor)));
        }
    }

    private record Registration(SelectionKey key, Runnable changed) implements ChannelRegistration {
        @Override
        public void enableInterest(int operations) {
            change(() -> key.interestOpsOr(operations));
        }

        @Override
        public void disableInterest(int operations) {
            change(() -> key.interestOpsAnd(~operations));
        }

        @Override
        public void cancelAndClose(Function0<BoxedUnit> andThen) {
            change(this::close);
            andThen.apply();
        }

        private void close() {
            try {
                key.channel().close();
            } catch (IOException e) {
                LoggerFactory.getLogger(TcpChannel.class).debug("Cannot close a connection", e);
            }
        }

        private void change(Runnable change) {
            try {
                change.run();
            } catch (CancelledKeyException closed) {
                return;
            }
            changed.run();
        }
    }
}
