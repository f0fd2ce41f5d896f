package io.murmuration.benchmarks.ladder;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.apache.pekko.dispatch.UnboundedMailbox;
import scala.Option;

/** Replaces Pekko's default mailboxes, and counts the messages to all actors of this process. Thread-safe. */
public final class CountingMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
    static final Map<String, String> SETTINGS = Map.of(
            "pekko.actor.default-mailbox.mailbox-type", CountingMailbox.class.getName(),
            "pekko.actor.typed.default-mailbox.mailbox-type", CountingMailbox.class.getName(),
            "pekko.actor.mailbox.unbounded-deque-based.mailbox-type", Stashing.class.getName());

    private static final LongAdder MESSAGES = new LongAdder();

    /** Called by Pekko. */
    public CountingMailbox(ActorSystem.Settings settings, Config config) {}

    static long messages() {
        return MESSAGES.sum();
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return new UnboundedMailbox.MessageQueue() {
            private static final long serialVersionUID = 1;

            @Override
            public void enqueue(ActorRef receiver, Envelope message) {
                MESSAGES.increment();
                super.enqueue(receiver, message);
            }
        };
    }

    /** The same for actors with a stash, such as persistent ones. */
    public static final class Stashing
            implements MailboxType, ProducesMessageQueue<UnboundedDequeBasedMailbox.MessageQueue> {
        /** Called by Pekko. */
        public Stashing(ActorSystem.Settings settings, Config config) {}

        @Override
        public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
            return new UnboundedDequeBasedMailbox.MessageQueue() {
                private static final long serialVersionUID = 1;

                @Override
                public void enqueue(ActorRef receiver, Envelope message) {
                    MESSAGES.increment();
                    super.enqueue(receiver, message);
                }
            };
        }
    }
}
