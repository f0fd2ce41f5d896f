package io.murmuration.actor.replica;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.pekko.JournalReader;
import io.murmuration.pekko.PluginClientActor;
import io.murmuration.persistence.journal.AtomicAppend;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * A persistent actor that recovers a replica's journal a page at a time. Pekko's own recovery has no back pressure, so
 * a journal that is larger than the heap could end up in the mailbox. Other messages wait until the recovery has ended.
 */
public abstract class PagedRecoveryActor extends PluginClientActor {
    /** Pekko recovers this many records, which shows where the journal begins and ends. */
    private static final int FIRST_RECORDS = 1;

    private static final int PAGE_RECORDS_MIN = 4;
    private static final long PAGE_BYTES = 512 << 10;

    private final RecoveryPages pages =
            RecoveryPages.of(Adapter.toTyped(getContext().getSystem()));
    private long pageRecords = PAGE_RECORDS_MIN;

    /** The sequence number after which the pages begin; negative if the journal is empty. */
    private long replayed = -1;
    /** Whether it has met a large record. It then keeps its room, because an entry stays until it is committed. */
    private boolean keepsRoom;

    /** Takes the next record. An exception fails the recovery. */
    protected abstract void onReplayed(long sequenceNr, Object event);

    /** Called after the last record. */
    protected abstract void onRecovered();

    /** Snapshots belong to another actor; this one recovers from records alone. */
    @Override
    public final Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, FIRST_RECORDS);
    }

    @Override
    public final Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, done -> {
                    getContext()
                            .become(receiveBuilder()
                                    .match(Turn.class, this::read)
                                    .match(Page.class, this::replay)
                                    .matchAny(other -> stash())
                                    .build());
                    continueAfter(replayed < 0 ? lastSequenceNr() : replayed);
                })
                .matchAny(event -> {
                    replayed = lastSequenceNr();
                    if (sizeOf(event) > AtomicAppend.LARGE_BYTES) {
                        replayed--; // It is read again when the node has room.
                    } else {
                        onReplayed(replayed, event);
                    }
                })
                .build();
    }

    @Override
    public final void postStop() throws Exception {
        pages.release(getSelf());
        super.postStop();
    }

    private void continueAfter(long sequenceNr) {
        if (sequenceNr < lastSequenceNr()) {
            long to = Math.min(lastSequenceNr(), sequenceNr + Math.min(pageRecords, pages.pageRecordsMax()));
            request(new Turn(sequenceNr + 1, to, false), to - sequenceNr);
        } else {
            pages.release(getSelf());
            getContext().become(createReceive());
            unstashAll();
            onRecovered();
        }
    }

    private void request(Turn turn, long records) {
        if (keepsRoom) {
            read(turn);
        } else {
            ActorRef self = getSelf();
            keepsRoom = turn.large();
            pages.release(self);
            pages.request(self, records, () -> self.tell(turn, self));
        }
    }

    private void read(Turn turn) {
        if (turn.large()) {
            JournalReader.start(this, turn.from(), turn.to(), new Page(turn));
        } else {
            JournalReader.startPage(this, turn.from(), turn.to(), new Page(turn));
        }
    }

    private static long sizeOf(Object event) {
        return event instanceof StoreRecord.EntriesAppended appended ? Entry.size(appended.entries()) : 0;
    }

    private void replay(Page page) {
        Option<Object> current = Option.empty();
        Throwable failure = page.failure;
        try {
            for (Event event : page.events) {
                current = Option.apply(event.payload());
                onReplayed(event.sequenceNr(), event.payload());
            }
            current = Option.empty();
        } catch (RuntimeException e) {
            failure = e;
        }
        if (failure != null) {
            onRecoveryFailure(failure, current);
            getContext().stop(getSelf());
            return;
        }
        if (page.events.isEmpty() && !page.turn.large()) {
            request(new Turn(page.turn.from(), page.turn.from(), true), pages.largeRecords());
            return;
        }
        long fitting = PAGE_BYTES * page.events.size() / Math.max(1, page.bytes);
        pageRecords = Math.max(PAGE_RECORDS_MIN, Math.min(fitting, Math.min(4 * pageRecords, pages.pageRecordsMax())));
        continueAfter(
                page.events.isEmpty()
                        ? page.to
                        : page.events.get(page.events.size() - 1).sequenceNr());
    }

    /** The node has room for these records, or for one large record. */
    private record Turn(long from, long to, boolean large) implements NoSerializationVerificationNeeded {}

    private record Event(long sequenceNr, Object payload) {}

    /** Ends early if its records are much larger than expected. */
    private static final class Page implements JournalReader.Sink, NoSerializationVerificationNeeded {
        private final List<Event> events = new ArrayList<>();
        private final Turn turn;
        private long to;
        private long bytes;
        private @Nullable Throwable failure;

        Page(Turn turn) {
            this.turn = turn;
            this.to = turn.to();
        }

        @Override
        public void event(long sequenceNr, Object event) {
            if (sequenceNr <= to) {
                events.add(new Event(sequenceNr, event));
                bytes += sizeOf(event);
                to = bytes > 2 * PAGE_BYTES ? sequenceNr : to;
            }
        }

        @Override
        public Object result(@Nullable Throwable cause) {
            failure = cause;
            return this;
        }
    }
}
