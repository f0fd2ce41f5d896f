package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import io.murmuration.pekko.TcpChannel;
import io.murmuration.persistence.pekko.PekkoAssumption;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import scala.Option;

/** The mailbox of Pekko's TCP selector actor, which passes each new socket to a {@link LoopChannelRegistry}. */
public final class SelectorMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
    /**
     * The selectors are at {@code /IO-TCP/selectors/*}, and create each connection from a {@code WorkerForCommand} with
     * a {@code ChannelRegistry}.
     */
    private static final PekkoAssumption REDIRECTS = new PekkoAssumption(
            "poll Artery's connections on its event loops",
            "Pekko's selector thread polls them, which adds latency to every message.");

    private static final String SETTING = "pekko.actor.deployment.\"/IO-TCP/selectors/*\".mailbox";

    /** The ActorSystems in which a request has been redirected, for as long as they are reachable. */
    private static final Set<ActorSystem> REDIRECTED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /**
     * Instantiated by Pekko for {@code mailbox-type = "io.murmuration.actor.transport.SelectorMailbox"}.
     *
     * @param settings unused
     * @param config unused
     */
    public SelectorMailbox(ActorSystem.Settings settings, Config config) {
        PekkoVersion.requireSupported();
        REDIRECTS.check(() -> TcpChannel.isLinked());
    }

    /** Warns if this mailbox is configured, but did not see Artery bind its TCP port. */
    public static void checkInUse(ActorSystem system) {
        Config config = system.settings().config();
        String type = config.hasPath(SETTING) ? config.getString(SETTING) + ".mailbox-type" : SETTING;
        if (config.hasPath(type)
                && config.getString(type).equals(SelectorMailbox.class.getName())
                && !REDIRECTED.contains(system)) {
            REDIRECTS.fail("Artery's port was bound without the configured mailbox");
        }
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return system.isEmpty() || !REDIRECTS.holds()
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
        @SuppressWarnings("ReferenceEquality") // an unchanged message is the same object
        public void enqueue(ActorRef receiver, Envelope envelope) {
            Envelope redirected = REDIRECTS.attempt(
                    () -> TcpChannel.redirect(envelope, new LoopChannelRegistry(system)::register), () -> envelope);
            if (redirected.message() != envelope.message()) {
                REDIRECTED.add(system);
            }
            super.enqueue(receiver, redirected);
        }
    }
}
