package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalPrefix;
import io.murmuration.core.model.storage.JournalRange;
import io.murmuration.core.model.storage.LastBallot;
import io.murmuration.pekko.JournalReader;
import io.murmuration.persistence.MurmurationStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The only writer of a replica's journal. It writes records in the order in which it receives them, across all owners,
 * and sends {@link StoreMessage.Written} only after the journal has reported the write as durable.
 *
 * <p>It is a classic persistent actor with a typed reference: {@code persistAllAsync} accepts more writes while one is
 * in flight, and events can be deleted up to a chosen point. The typed {@code EventSourcedBehavior} can do neither. It
 * never restarts in place, because after a failed write only a new replay shows what the journal holds. It sends
 * {@link StoreMessage.Failed} to the group actor and stops. The owners bound the writes in flight: a window of batches
 * from Log, and one term and vote from Election.
 */
public final class StoreActor {
    private static final Logger LOG = LoggerFactory.getLogger(StoreActor.class);

    private final String group;
    private final GroupSettings settings;
    private final ActorRef<GroupMessage> parent;
    private final GroupRecorder recorder;

    private StoreActor(String group, GroupSettings settings, ActorRef<GroupMessage> parent, GroupRecorder recorder) {
        this.group = group;
        this.settings = settings;
        this.parent = parent;
        this.recorder = recorder;
    }

    /**
     * Starts the Store as the child {@code store} of the group actor, which receives {@link StoreMessage.Loaded} or
     * {@link StoreMessage.Failed}, and may watch it.
     *
     * @param recorder receives the duration of each write
     */
    public static ActorRef<StoreMessage> spawn(
            ActorContext<GroupMessage> parent, String group, GroupSettings settings, GroupRecorder recorder) {
        StoreActor store = new StoreActor(group, settings, parent.getSelf(), recorder);
        Props props = Props.create(Writer.class, store::started).withDispatcher(settings.dispatcher());
        return Adapter.toTyped(Adapter.actorOf(parent, props, "store"));
    }

    public static String persistenceId(String group, String node) {
        return persistenceIdPrefix(group) + "|" + node;
    }

    /** How the persistence ids of all groups begin whose names begin with this text. */
    public static String persistenceIdPrefix(String groupPrefix) {
        return "murmuration|" + groupPrefix;
    }

    /** The group of a persistence id that has such a prefix. */
    public static String groupOf(String persistenceId) {
        return persistenceId.split("\\|", -1)[1];
    }

    private Writer started() {
        try {
            return new Writer();
        } catch (RuntimeException e) {
            throw failed(pluginFailure(), e);
        }
    }

    private String pluginFailure() {
        return "The journal plugin " + settings.journalPlugin() + " or the snapshot plugin " + settings.snapshotPlugin()
                + " cannot be started. Check murmuration.journal-plugin and murmuration.snapshot-plugin.";
    }

    private <E extends Throwable> E failed(String why, E cause) {
        LOG.error("[{}/{} store] stops ({})", group, settings.node(), why, cause);
        parent.tell(new StoreMessage.Failed(why, cause));
        return cause;
    }

    /** A status has no stack trace, so its text must include the cause. */
    private static String describe(Throwable cause) {
        return cause.getMessage() == null ? cause + "." : cause.getMessage();
    }

    /** A write that is not yet acknowledged. The journal confirms its records one by one, in order. */
    private static final class InFlight {
        private final StoreMessage.Write write;
        private final ActorRef<? super StoreMessage.Written> owner;
        private final List<StoreRecord> records;
        /** Once this write is durable, the records up to this sequence number can be deleted; 0 for none. */
        private final long obsoleteUpTo;

        private final long submittedAt = System.nanoTime();
        private int durable;

        InFlight(
                StoreMessage.Write write,
                ActorRef<? super StoreMessage.Written> owner,
                List<StoreRecord> records,
                long obsoleteUpTo) {
            this.write = write;
            this.owner = owner;
            this.records = records;
            this.obsoleteUpTo = obsoleteUpTo;
        }

        /** Counts the record as durable and returns true if it is this write's next one, compared by identity. */
        @SuppressWarnings("ReferenceEquality")
        boolean accept(StoreRecord stored) {
            boolean next = !isDurable() && records.get(durable) == stored;
            durable += next ? 1 : 0;
            return next;
        }

        boolean isDurable() {
            return durable == records.size();
        }
    }

    /** The result is null if the journal must be asked again. */
    private record Scrubbed(PurgeStep.@Nullable Ended result) {}

    private record RangeSink(long number, JournalRange range, List<StoreRecord> records) implements JournalReader.Sink {
        @Override
        public void event(long sequenceNr, Object event) {
            if (event instanceof StoreRecord.EntriesAppended appended) {
                records.add(appended);
            }
        }

        @Override
        public Object result(@Nullable Throwable failure) {
            return failure == null
                    ? new StoreMessage.EntriesRead(number, range.entries(records), null)
                    : new StoreMessage.EntriesRead(number, List.of(), describe(failure));
        }
    }

    /** An inner class, because its superclass reads the plugin ids in its constructor. */
    private final class Writer extends PagedRecoveryActor {
        /** Null after recovery, because Log then owns the entries. */
        private @Nullable Replay replay = new Replay(Replay.STARTUP_BYTES);

        private final Map<StoreMessage.Owner, Long> lastSequences = new EnumMap<>(StoreMessage.Owner.class);
        private @Nullable LastBallot ballot;
        private final JournalPrefix prefix = new JournalPrefix();
        /** The sequence number of the last record that was replayed from the journal or submitted to it. */
        private long last;

        private long deleted;
        private long confirmedDeleted;
        private boolean scrubbing;
        private @Nullable ReplicaRefs refs;
        private final Deque<InFlight> inFlight = new ArrayDeque<>();
        private boolean finishing;
        private final FatalErrorGuard.Guard errorGuard = new FatalErrorGuard.Guard();

        @Override
        public String persistenceId() {
            return StoreActor.persistenceId(group, settings.node());
        }

        @Override
        public String journalPluginId() {
            return settings.journalPlugin();
        }

        @Override
        public String snapshotPluginId() {
            return settings.snapshotPlugin();
        }

        @Override
        protected void onPluginFailure(RuntimeException failure) {
            failed(pluginFailure(), failure);
        }

        @Override
        protected void onReplayed(long sequenceNr, Object event) {
            if (!(event instanceof StoreRecord record)) {
                throw new InvariantViolation("The journal of " + persistenceId() + " holds a "
                        + event.getClass().getName() + ", which is not a replica's record.");
            }
            replay(sequenceNr, record);
        }

        @Override
        protected void onRecovered() {
            guarded(this::loaded);
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(StoreMessage.Write.class, write -> guarded(() -> write(write)))
                    .match(StoreMessage.Read.class, read -> guarded(() -> read(read)))
                    .match(StoreMessage.EntriesRead.class, this::answer)
                    .match(ReplicaRefs.class, received -> refs = received)
                    .match(StoreMessage.Finish.class, finish -> finish())
                    .match(PurgeStep.class, step -> guarded(() -> purge(step)))
                    .match(Scrubbed.class, this::scrubbed)
                    .match(
                            DeleteMessagesSuccess.class,
                            done -> confirmedDeleted = Math.max(confirmedDeleted, done.toSequenceNr()))
                    .match(DeleteMessagesFailure.class, this::notDeleted)
                    .build();
        }

        /**
         * Rejects a gap in the sequence numbers, because deletion only ever removes a prefix. A gap can arise when a
         * journal rejects a write and stores the next one before this actor stops.
         */
        private void replay(long sequenceNr, StoreRecord record) {
            if (last > 0 && sequenceNr != last + 1) {
                throw new InvariantViolation("The journal of " + persistenceId() + " continues at sequence number "
                        + sequenceNr + " after " + last + ": records are missing.");
            }
            last = sequenceNr;
            replaying().add(record);
            prefix.next(sequenceNr, record);
        }

        private Replay replaying() {
            return Objects.requireNonNull(replay, "The journal has already been replayed.");
        }

        private void loaded() {
            var recovered = replaying().result();
            replay = null;
            ballot = new LastBallot(recovered.ballot());
            last = lastSequenceNr();
            parent.tell(new StoreMessage.Loaded(recovered));
        }

        /** A deletion may overtake the read, but only of entries that Log has dropped and no longer waits for. */
        private void read(StoreMessage.Read read) {
            JournalRange range = prefix.locate(read.first(), read.last(), read.bytesMax());
            if (range == null) {
                answer(new StoreMessage.EntriesRead(read.number(), List.of(), null));
            } else {
                JournalReader.start(
                        this,
                        range.fromSequence(),
                        range.toSequence(),
                        new RangeSink(read.number(), range, new ArrayList<>()));
            }
        }

        private void answer(StoreMessage.EntriesRead result) {
            recorder.logRead(Entry.size(result.entries()));
            Objects.requireNonNull(refs, "Log starts after the Store has the references.")
                    .log()
                    .tell(result);
        }

        private void purge(PurgeStep step) {
            if (step.kind() == PurgeStep.Kind.SCRUB) {
                scrub(step);
                return;
            }
            PurgeStep.Ended result = step.resultIn(prefix, last, confirmedDeleted);
            if (result != null) {
                tellMachine(result);
            } else if (deleted >= step.sequence()) {
                // The deletion may have failed.
                deleteMessages(deleted);
            }
        }

        private void scrub(PurgeStep step) {
            PurgeStep.Ended ended = new PurgeStep.Ended(step, 0, 0, !NodeTables.isEmbedded(settings), null);
            if (!settings.journalPlugin().equals("murmuration.journal")) {
                tellMachine(ended);
            } else if (!scrubbing) {
                scrubbing = true;
                var self = getSelf();
                MurmurationStorage.get(getContext().getSystem())
                        .monitor()
                        .scrubJournal(step.purge())
                        .whenComplete((done, failure) ->
                                self.tell(new Scrubbed(failure == null && done ? ended : null), self));
            }
        }

        private void scrubbed(Scrubbed scrubbed) {
            scrubbing = false;
            if (scrubbed.result() != null) {
                tellMachine(scrubbed.result());
            }
        }

        private void tellMachine(PurgeStep.Ended result) {
            Objects.requireNonNull(refs).machine().tell(result);
        }

        private void write(StoreMessage.Write write) {
            if (finishing) {
                return;
            }
            ActorRef<? super StoreMessage.Written> owner = owner(write.owner());
            Long before = lastSequences.put(write.owner(), write.sequence());
            if (before != null && before >= write.sequence()) {
                throw new InvariantViolation("Write sequences of " + write.owner() + " must increase: " + before
                        + " cannot be followed by " + write.sequence() + ".");
            }
            LastBallot lastBallot = Objects.requireNonNull(ballot, "Commands are handled only after the recovery.");
            List<StoreRecord> records = new ArrayList<>(write.records().size());
            long obsoleteUpTo = 0;
            for (StoreRecord submitted : write.records()) {
                StoreRecord record = lastBallot.next(submitted);
                records.add(record);
                prefix.requireNoHole(record);
                obsoleteUpTo = Math.max(obsoleteUpTo, prefix.next(++last, record));
            }
            inFlight.add(new InFlight(write, owner, records, obsoleteUpTo));
            persistAllAsync(records, stored -> guarded(() -> stored(stored)));
        }

        /**
         * Handles the journal's confirmation of a record. With {@code write-response-global-order = off}, confirmations
         * of a write can overtake those of the previous one, and Pekko passes each to whichever handler is next. The
         * record itself therefore identifies what is durable, and no write is acknowledged before all earlier ones.
         */
        private void stored(StoreRecord record) {
            for (InFlight write : inFlight) {
                if (write.accept(record)) {
                    acknowledge();
                    stopIfFinished();
                    return;
                }
            }
            throw new InvariantViolation("The journal of " + persistenceId() + " stored a "
                    + record.getClass().getSimpleName() + " that no write in flight expects.");
        }

        private void acknowledge() {
            while (!inFlight.isEmpty() && inFlight.element().isDurable()) {
                InFlight durable = inFlight.remove();
                recorder.journalWritten(System.nanoTime() - durable.submittedAt);
                delete(durable.obsoleteUpTo);
                durable.owner.tell(new StoreMessage.Written(durable.write.owner(), durable.write.sequence()));
            }
        }

        /** Called once the record that supersedes these records is durable. */
        private void delete(long upTo) {
            if (upTo > deleted) {
                deleted = upTo;
                deleteMessages(upTo);
            }
        }

        /** A failed deletion only wastes space, and the next deletion includes these records. */
        private void notDeleted(DeleteMessagesFailure failure) {
            LOG.warn(
                    "[{}/{} store] could not delete obsolete records toSequenceNr={}",
                    group,
                    settings.node(),
                    failure.toSequenceNr(),
                    failure.cause());
        }

        private ActorRef<? super StoreMessage.Written> owner(StoreMessage.Owner owner) {
            if (owner == StoreMessage.Owner.GROUP) {
                return parent;
            }
            if (refs == null) {
                throw new InvariantViolation(
                        "The Store received a write from " + owner + " before it received ReplicaRefs.");
            }
            return owner == StoreMessage.Owner.ELECTION ? refs.election() : refs.log();
        }

        private void finish() {
            finishing = true;
            stopIfFinished();
        }

        /**
         * Stops after all writes in flight. {@code deferAsync} cannot do this, because a deferred event can also
         * overtake the confirmations of a write.
         */
        private void stopIfFinished() {
            if (finishing && inFlight.isEmpty()) {
                getContext().stop(getSelf());
            }
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            fail(
                    "The journal of " + persistenceId() + " cannot be read"
                            + (event.isEmpty()
                                    ? ""
                                    : " at a record of type "
                                            + event.get().getClass().getSimpleName()) + ": " + describe(cause),
                    cause);
        }

        /** Pekko stops this actor afterwards. Only a new replay shows whether the record was stored. */
        @Override
        public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
            fail(
                    "The journal of " + persistenceId() + " failed at sequence number " + sequenceNr
                            + "; whether the record is stored is unknown: " + describe(cause),
                    cause);
        }

        /** By default, Pekko would log the rejection and continue with a gap in the journal. */
        @Override
        public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
            fail(
                    "The journal of " + persistenceId() + " rejected sequence number " + sequenceNr
                            + "; continuing would leave a gap: " + describe(cause),
                    cause);
        }

        /** An exception must not reach the supervisor: by default it would restart this actor in place. */
        private void guarded(Runnable action) {
            try {
                errorGuard.run(action);
            } catch (RuntimeException e) {
                fail("The Store of " + persistenceId() + " failed: " + describe(e), e);
            }
        }

        private void fail(String why, Throwable cause) {
            failed(why, cause);
            getContext().stop(getSelf());
        }
    }
}
