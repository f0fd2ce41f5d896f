package io.murmuration.tool.journal;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.Event;
import io.murmuration.persistence.JournalInspection.Lost;
import io.murmuration.tool.journal.ReplicaFacts.LostIndices;
import io.murmuration.tool.journal.ReplicaFacts.Name;
import io.murmuration.tool.journal.ReplicaFacts.TermRun;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a replica's state from its records with the replica's own {@link Replay}. Commands are stripped first, so it
 * keeps about 60 bytes per uncommitted entry, and only an outline of the others. Not thread-safe.
 */
final class ReplicaFold {
    private static final Payload NOTHING = new Payload.NoOp();

    private final Name name;
    private final Replay replay = new Replay(0);
    private final List<Gap> gaps;
    private Ballot ballot = Ballot.NONE;
    private @Nullable String wrong;

    /** Lost sequence numbers, and the indices around them. */
    private static final class Gap {
        private final Lost lost;
        /** The end of the log before the gap. */
        private EntryId before = EntryId.NONE;
        /** The end of the log implied by the first record after the gap that implies one; null if none does. */
        private @Nullable EntryId after;
        /** A snapshot covers the log up to this index, so nothing up to it is lost or overwritten. */
        private long base;

        Gap(Lost lost) {
            this.lost = lost;
        }

        void read(long sequenceNr, StoreRecord record) {
            boolean earlier = sequenceNr < lost.from();
            if (record instanceof EntriesAppended appended) {
                EntryId first = appended.first();
                ends(earlier, earlier ? appended.last() : new EntryId(first.index() - 1, first.term()));
            } else if (record instanceof SnapshotInstalled installed) {
                EntryId kept = installed.kept();
                base = Math.max(base, installed.base().last().index());
                ends(earlier, kept == null ? installed.base().last() : kept);
            } else if (record instanceof PrefixDropped dropped) {
                base = Math.max(base, dropped.base().last().index());
                if (earlier && before.index() < base) {
                    before = dropped.base().last();
                }
            }
        }

        private void ends(boolean earlier, EntryId end) {
            if (earlier) {
                before = end;
            } else if (after == null) {
                after = end;
            }
        }

        LostIndices indices() {
            long to = after == null ? Long.MAX_VALUE : after.index();
            // Only if the log continues in the same term can nothing have been overwritten in the gap (§5.3).
            boolean replaced = before.index() > base && (after == null || after.term() != before.term());
            long from = replaced && to > base ? LostIndices.NOT_KNOWN : Math.max(before.index(), base) + 1;
            return new LostIndices(lost.from(), lost.to(), from, to);
        }
    }

    /** {@code lost} lists this replica's lost records. */
    ReplicaFold(Name name, List<Lost> lost) {
        this.name = name;
        this.gaps = lost.stream().map(Gap::new).toList();
    }

    static ReplicaFacts of(JournalInspection inspection, Name name) {
        List<Lost> lost = inspection.lost().stream()
                .filter(each -> each.persistenceId().equals(name.persistenceId()))
                .toList();
        ReplicaFold fold = new ReplicaFold(name, lost);
        inspection.events(name.persistenceId(), 1, Long.MAX_VALUE, fold::take);
        return fold.facts();
    }

    void take(Event event) {
        StoreRecord record;
        try {
            record = ReplicaFacts.decode(event);
        } catch (CodecException e) {
            wrong = wrong == null ? "Sequence number " + event.sequenceNr() + ": " + e.getMessage() : wrong;
            return;
        }
        gaps.forEach(gap -> gap.read(event.sequenceNr(), record));
        vote(record);
        add(record instanceof EntriesAppended appended ? withoutCommands(appended) : record);
    }

    private void add(StoreRecord record) {
        if (wrong == null) {
            try {
                replay.add(record);
            } catch (InvariantViolation e) {
                wrong = e.getMessage();
            }
        }
    }

    /** Tracks the latest term and vote, which are useful even if the records are inconsistent. */
    private void vote(StoreRecord record) {
        if (record instanceof BallotCast cast) {
            ballot = ballot.laterOf(cast.ballot());
        } else if (record instanceof PrefixDropped dropped) {
            ballot = ballot.laterOf(dropped.base().ballot());
        } else if (record instanceof SnapshotInstalled installed) {
            ballot = ballot.laterOf(installed.base().ballot());
        }
    }

    private static EntriesAppended withoutCommands(EntriesAppended appended) {
        return new EntriesAppended(appended.entries().stream()
                .map(entry -> entry.payload() instanceof Payload.MembersSet
                        ? entry
                        : new Entry(entry.id(), entry.timeMillis(), NOTHING))
                .toList());
    }

    ReplicaFacts facts() {
        Recovered recovered = Recovered.NOTHING;
        if (wrong == null) {
            try {
                recovered = replay.result();
            } catch (InvariantViolation e) {
                wrong = e.getMessage();
            }
        }
        return new ReplicaFacts(
                name,
                recovered.group(),
                recovered.incarnation(),
                ballot,
                recovered.base(),
                runs(recovered),
                recovered.members(),
                wrong,
                gaps.stream().map(Gap::indices).toList());
    }

    private static List<TermRun> runs(Recovered log) {
        List<TermRun> runs = new ArrayList<>();
        log.evicted().spans().forEach(span -> extend(runs, span.term(), span.first(), span.last()));
        log.entries().forEach(entry -> extend(runs, entry.term(), entry.index(), entry.index()));
        return List.copyOf(runs);
    }

    private static void extend(List<TermRun> runs, long term, long first, long last) {
        int end = runs.size() - 1;
        if (end >= 0 && runs.get(end).term() == term) {
            runs.set(end, new TermRun(term, runs.get(end).first(), last));
        } else {
            runs.add(new TermRun(term, first, last));
        }
    }
}
