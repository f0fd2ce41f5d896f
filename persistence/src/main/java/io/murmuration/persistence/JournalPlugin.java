package io.murmuration.persistence;

import com.typesafe.config.Config;
import io.murmuration.persistence.journal.AtomicAppend;
import io.murmuration.persistence.journal.EventBytes;
import io.murmuration.persistence.journal.Journal;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The embedded journal as a Pekko Persistence plugin: {@code murmuration.journal}.
 *
 * <p>It serializes events on the plugin's dispatcher and passes them to the storage engine, which acknowledges them
 * when they are durable. It rejects a write only if it was certainly not stored. If the outcome is unknown, the write
 * fails and the persistent actor stops.
 */
public final class JournalPlugin extends AsyncWriteJournal {

    /** Writes arrive as {@code WriteMessages}, and the writer understands the replies of {@code JournalProtocol}. */
    private static final PekkoAssumption DIRECT_REPLIES =
            new PekkoAssumption("reply to journal writes directly", "Writes are as durable as before, but slower.");

    private final MurmurationStorage storage;
    private final ReprCodec codec;
    private final Executor replayDispatcher;
    /** The last writer of each persistence id. It has no more entries than the journal's index. */
    private final Map<String, Long> writers = new HashMap<>();

    private @Nullable ActorRef lastWriter;
    private boolean flushing;

    /** Follows the writes that were in the mailbox together. */
    private record Flush(Journal journal) implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    /**
     * Creates the plugin. Called by Pekko.
     *
     * @param config the configuration of the plugin
     */
    public JournalPlugin(Config config) {
        this.storage = MurmurationStorage.get(context().system());
        this.codec = new ReprCodec(context().system());
        this.replayDispatcher = context().system().dispatchers().lookup(config.getString("replay-dispatcher"));
        DIRECT_REPLIES.check(() -> knowsProtocol());
    }

    /** Links all that a write needs. On the journal's thread, an error would leave the writer waiting forever. */
    private static boolean knowsProtocol() {
        var write = new JournalProtocol.WriteMessages(null, null, 0);
        return write.messages() == null
                && write.persistentActor() == null
                && write.actorInstanceId() == 0
                && Stream.<Object>of(
                                JournalProtocol.WriteMessagesSuccessful$.MODULE$,
                                new JournalProtocol.WriteMessagesFailed(null, 0),
                                new JournalProtocol.WriteMessageSuccess(null, 0),
                                new JournalProtocol.WriteMessageRejected(null, null, 0),
                                new JournalProtocol.WriteMessageFailure(null, null, 0),
                                new JournalProtocol.LoopMessageSuccess(null, 0))
                        .allMatch(reply -> reply instanceof JournalProtocol.Response);
    }

    /**
     * Intercepts writes, so that the thread that makes them durable replies directly, in arrival order. Pekko's own
     * reply path costs a timer, a chain of futures and two tasks per write.
     */
    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        if (DIRECT_REPLIES.holds() && message instanceof JournalProtocol.WriteMessages write) {
            write(write);
        } else if (message instanceof Flush flush) {
            flushing = false;
            flush.journal().flush();
        } else {
            super.aroundReceive(receive, message);
        }
    }

    /** The fallback for writes that {@link #aroundReceive} cannot intercept. */
    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        DIRECT_REPLIES.fail("writes arrive in another message");
        List<AtomicAppend> appends = new ArrayList<>();
        List<Optional<Exception>> rejections = new ArrayList<>();
        messages.forEach(write -> rejections.add(encode(write, appends)));
        return withJournal(journal -> journal.append(appends).thenApply(stored -> rejections));
    }

    /**
     * Submits a write. If it is next in line for the disk, the persistent actor may send its next write at once, which
     * pipelines the two; later events are batched meanwhile. That is not allowed if this write may still be refused,
     * because the next one would then follow a gap, or another actor's events.
     */
    private void write(JournalProtocol.WriteMessages request) {
        List<AtomicAppend> appends = new ArrayList<>();
        List<Optional<Exception>> rejections = encode(request, appends);
        boolean next = false;
        CompletionStage<Void> stored;
        try {
            Journal journal = storage.opened().journal();
            next = journal.writesNext();
            stored = append(journal, request.persistentActor(), appends);
        } catch (RuntimeException e) {
            stored = CompletableFuture.failedFuture(e);
        }
        boolean taken = !stored.toCompletableFuture().isCompletedExceptionally();
        boolean early = taken && continues(request, appends) && next && appends.size() == rejections.size();
        if (early) {
            releaseNextWrite(request, null);
        }
        stored.whenComplete((done, failure) -> {
            if (!early) {
                releaseNextWrite(request, failure);
            }
            answer(request, rejections, failure);
        });
    }

    /** While several actors write, the first write in the mailbox must not take an fsync for itself. */
    private CompletionStage<Void> append(Journal journal, ActorRef writer, List<AtomicAppend> appends) {
        if (!flushing && !writer.equals(lastWriter)) {
            flushing = true;
            self().tell(new Flush(journal), ActorRef.noSender());
        }
        lastWriter = writer;
        return flushing ? journal.appendUnflushed(appends) : journal.append(appends);
    }

    /**
     * Whether the same actor instance also made the previous write, so that its sequence numbers are in order. Another
     * instance's are unknown until the journal accepts them: two actors with one persistence id may be running.
     */
    private boolean continues(JournalProtocol.WriteMessages request, List<AtomicAppend> appends) {
        // Pekko numbers classic and typed actor instances separately, so the reference's hash code is needed too.
        long writer = (long) request.actorInstanceId() << Integer.SIZE
                | Integer.toUnsignedLong(request.persistentActor().hashCode());
        boolean continues = true;
        for (AtomicAppend append : appends) {
            Long before = writers.put(append.persistenceId(), writer);
            continues &= before != null && before == writer;
        }
        return continues;
    }

    /**
     * Allows or forbids the persistent actor's next write. This message does not acknowledge anything; that happens per
     * event. After a failure, the actor also continues if the request had nothing to store, because no later message
     * would stop it.
     */
    private static void releaseNextWrite(JournalProtocol.WriteMessages request, @Nullable Throwable failure) {
        Object signal = failure == null
                ? JournalProtocol.WriteMessagesSuccessful$.MODULE$
                : new JournalProtocol.WriteMessagesFailed(
                        failure, request.messages().count(AtomicWrite.class::isInstance));
        request.persistentActor().tell(signal, ActorRef.noSender());
    }

    private static void answer(
            JournalProtocol.WriteMessages request, List<Optional<Exception>> rejections, @Nullable Throwable failure) {
        ActorRef writer = request.persistentActor();
        int instance = request.actorInstanceId();
        Iterator<Optional<Exception>> rejection = rejections.iterator();
        for (PersistentEnvelope message : CollectionConverters.asJava(request.messages())) {
            if (message instanceof AtomicWrite write) {
                @Nullable Exception rejected = rejection.next().orElse(null);
                for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
                    writer.tell(outcome(event, instance, rejected, failure), event.sender());
                }
            } else {
                writer.tell(new JournalProtocol.LoopMessageSuccess(message.payload(), instance), message.sender());
            }
        }
    }

    private static Object outcome(
            PersistentRepr event, int instance, @Nullable Exception rejected, @Nullable Throwable failure) {
        if (failure != null) {
            return new JournalProtocol.WriteMessageFailure(event, failure, instance);
        }
        return rejected == null
                ? new JournalProtocol.WriteMessageSuccess(event, instance)
                : new JournalProtocol.WriteMessageRejected(event, rejected, instance);
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
        return withJournal(journal -> journal.deleteTo(persistenceId, toSequenceNr));
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String persistenceId,
            long fromSequenceNr,
            long toSequenceNr,
            long max,
            Consumer<PersistentRepr> replayCallback) {
        Journal.EventSink sink = (sequenceNr, event) -> replayCallback.accept(decode(persistenceId, sequenceNr, event));
        return withJournal(
                journal -> journal.replay(persistenceId, fromSequenceNr, toSequenceNr, max, sink, replayDispatcher));
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
        return withJournal(journal -> journal.highestSequenceNr(persistenceId));
    }

    /** Adds the encoded writes to the list, and returns the rejection, if any, of each. */
    private List<Optional<Exception>> encode(JournalProtocol.WriteMessages request, List<AtomicAppend> appends) {
        try {
            List<Optional<Exception>> rejections = new ArrayList<>();
            for (AtomicWrite write : CollectionConverters.asJava(preparePersistentBatch(request.messages()))) {
                rejections.add(encode(write, appends));
            }
            return rejections;
        } catch (RuntimeException e) {
            // An event adapter has failed.
            appends.clear();
            return Collections.nCopies(request.messages().size(), Optional.of(e));
        }
    }

    /** Adds the encoded write to the list, or returns why it is rejected. */
    private Optional<Exception> encode(AtomicWrite message, List<AtomicAppend> appends) {
        try {
            List<EventBytes> events = new ArrayList<>(message.size());
            long expected = message.lowestSequenceNr();
            for (PersistentRepr repr : CollectionConverters.asJava(message.payload())) {
                if (repr.sequenceNr() != expected++) {
                    return Optional.of(new StorageException("The sequence numbers of an atomic write of "
                            + message.persistenceId() + " have a gap before " + repr.sequenceNr()
                            + "; it was not stored."));
                }
                events.add(codec.encode(repr));
            }
            AtomicAppend append = new AtomicAppend(message.persistenceId(), message.lowestSequenceNr(), events);
            if (append.bodyBytes() > AtomicAppend.BYTES_MAX) {
                return Optional.of(new StorageException("An atomic write of " + message.persistenceId() + " takes "
                        + append.bodyBytes() + " bytes, which exceeds the limit of " + AtomicAppend.BYTES_MAX
                        + "; it was not stored. Persist less at a time."));
            }
            appends.add(append);
            return Optional.empty();
        } catch (Exception e) {
            return Optional.of(e);
        }
    }

    /**
     * Wraps a serializer's exception, which may be an undeclared IOException, so that it fails only this recovery and
     * is not mistaken for a disk failure.
     */
    private PersistentRepr decode(String persistenceId, long sequenceNr, ByteBuffer event) {
        try {
            return codec.decode(persistenceId, sequenceNr, event);
        } catch (StorageException e) {
            throw e;
        } catch (Exception e) {
            throw new StorageException(
                    "Event " + sequenceNr + " of " + persistenceId + " cannot be decoded (" + e
                            + "); run the version that wrote it.",
                    e);
        }
    }

    private <T> Future<T> withJournal(Function<Journal, CompletionStage<T>> call) {
        try {
            return FutureConverters.asScala(call.apply(storage.opened().journal()));
        } catch (RuntimeException e) {
            return Futures.failed(e);
        }
    }
}
