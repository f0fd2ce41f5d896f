package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;
import io.murmuration.pekko.PekkoInternals;
import io.murmuration.persistence.pekko.PekkoAssumption;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;

/**
 * Delivers the messages that Artery's compression of actor references, which Pekko enables by default, sends to dead
 * letters. A message that arrives before its recipient exists resolves to an empty reference. Artery keeps that
 * reference in its compression table, and from the table's next update on uses it for every message to that path.
 */
public final class DeadLetterForwarder extends AbstractActor {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    public static final String NAME = "~forwarder";

    /** The path of an actor that does not exist resolves to exactly an {@code EmptyLocalActorRef}. */
    private static final PekkoAssumption EMPTY_REFS = new PekkoAssumption(
            "forward the messages that reference compression sends to dead letters",
            "A restarted node may stop receiving a group's messages, unless you set"
                    + " pekko.remote.artery.advanced.compression.actor-refs.max = off.");

    private DeadLetterForwarder() {}

    /** {@return the props of a node's only forwarder} */
    public static Props props() {
        return Props.create(DeadLetterForwarder.class, DeadLetterForwarder::new).withDispatcher("murmuration.loops");
    }

    @Override
    public void preStart() {
        if (EMPTY_REFS.check(
                () -> PekkoInternals.isAbsent(resolve(getSelf().path().child("absent"))))) {
            getContext().getSystem().getEventStream().subscribe(getSelf(), DeadLetter.class);
        } else {
            getContext().stop(getSelf());
        }
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(DeadLetter.class, this::forward).build();
    }

    private void forward(DeadLetter letter) {
        // Only an empty reference proves that no actor has seen the message, so forwarding makes no duplicate.
        if (letter.message() instanceof Wire && PekkoInternals.isAbsent(letter.recipient())) {
            ActorRef recipient = resolve(letter.recipient().path());
            if (!PekkoInternals.isDead(recipient)) {
                recipient.tell(letter.message(), ActorRef.noSender());
            }
        }
    }

    private ActorRef resolve(ActorPath path) {
        return ((ExtendedActorSystem) getContext().getSystem()).provider().resolveActorRef(path);
    }
}
