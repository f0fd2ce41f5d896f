package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.SelectionHandler.WorkerForCommand;
import scala.Option;

/**
 * The mailbox of Pekko's TCP selector actor, which gives each new connection a {@link LoopChannelRegistry}. Pekko has
 * no setting for who polls a socket, so this class and that one contain all use of its internal TCP classes.
 */
public final class SelectorMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
    /**
     * Instantiated by Pekko for {@code mailbox-type = "io.murmuration.actor.transport.SelectorMailbox"}.
     *
     * @param settings unused
     * @param config unused
     */
    public SelectorMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return system.isEmpty()
                ? new UnboundedMailbox.MessageQueue()
                : new Requests((ExtendedActorSystem) system.get());
    }

    @SuppressWarnings("serial") // never serialized
    private static final class Requests extends UnboundedMailbox.MessageQueue {
        private final ExtendedActorSystem system;

        Requests(ExtendedActorSystem system) {
            this.system = system;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            if (envelope.message() instanceof WorkerForCommand request) {
                WorkerForCommand redirected = new WorkerForCommand(
                        request.apiCommand(),
                        request.commander(),
                        pekkos -> request.childProps().apply(new LoopChannelRegistry(system, pekkos)));
                super.enqueue(receiver, envelope.copy(redirected, envelope.sender()));
            } else {
                super.enqueue(receiver, envelope);
            }
        }
    }
}
