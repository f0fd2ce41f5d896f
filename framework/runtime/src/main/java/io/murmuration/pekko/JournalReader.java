package io.murmuration.pekko;

import io.murmuration.persistence.journal.Replay;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;

/**
 * Reads one range of a persistent actor's events, as its child. Pekko's public API replays only from the start or from
 * a snapshot, so this sends the request of a recovery, which every journal plugin answers.
 */
public final class JournalReader extends AbstractActorWithTimers {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Sink sink;

    /** Collects the events on the reader's thread. */
    public interface Sink {
        /** Takes the next event. An exception fails the read. */
        void event(long sequenceNr, Object event);

        /** Returns the message for the persistent actor. */
        Object result(@Nullable Throwable failure);
    }

    private JournalReader(Sink sink) {
        this.sink = sink;
    }

    /** Throws an {@link IllegalStateException} if this version of Pekko has another replay protocol. */
    static void requireProtocol() {
        PekkoAssumption.require(
                "read the log from the journal",
                () -> new JournalProtocol.ReplayMessages(1, 2, 3, "", ActorRef.noSender()).toSequenceNr() == 2
                        && new JournalProtocol.ReplayedMessage(null).persistent() == null
                        && new JournalProtocol.ReplayMessagesFailure(null).cause() == null
                        && new JournalProtocol.RecoverySuccess(1).highestSequenceNr() == 1);
    }

    /** Starts to read a range of sequence numbers, inclusive. Must be called on the owner's thread. */
    public static void start(PluginClientActor owner, long from, long to, Sink sink) {
        start(owner, from, to, Long.MAX_VALUE, sink);
    }

    /** Like {@link #start}, but the embedded journal ends after a page, and before a large record. */
    public static void startPage(PluginClientActor owner, long from, long to, Sink sink) {
        boolean embedded = owner.journalPluginId().equals("murmuration.journal");
        start(owner, from, to, embedded ? Replay.ONE_PAGE : Long.MAX_VALUE, sink);
    }

    private static void start(PluginClientActor owner, long from, long to, long max, Sink sink) {
        Props props = Props.create(JournalReader.class, () -> new JournalReader(sink))
                .withDispatcher(owner.getContext().getProps().dispatcher());
        ActorRef reader = owner.getContext().actorOf(props);
        owner.journal().tell(new JournalProtocol.ReplayMessages(from, to, max, owner.persistenceId(), reader), reader);
    }

    @Override
    public void preStart() {
        getTimers().startSingleTimer("timeout", ReceiveTimeout.getInstance(), TIMEOUT);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(JournalProtocol.ReplayedMessage.class, replayed -> take(replayed.persistent()))
                .match(JournalProtocol.RecoverySuccess.class, done -> end(null))
                .match(JournalProtocol.ReplayMessagesFailure.class, failed -> end(failed.cause()))
                .match(
                        ReceiveTimeout.class,
                        silent -> end(new TimeoutException(
                                "The journal has not answered for " + TIMEOUT.toSeconds() + " s.")))
                .build();
    }

    private void take(PersistentRepr event) {
        try {
            sink.event(event.sequenceNr(), event.payload());
        } catch (RuntimeException e) {
            end(e);
        }
    }

    private void end(@Nullable Throwable failure) {
        getContext().getParent().tell(sink.result(failure), getSelf());
        getContext().stop(getSelf());
    }
}
