package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.model.table.Row;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes the unused {@link ListedOutcomes} out of the rows of some shards, and produces their rows for new ones. An
 * outcome that has expired, and an operator's decisions, stay behind. Not thread-safe.
 */
public final class MovedOutcomes {
    private @Nullable UndoneTime undone;
    private boolean hasNewWork;

    /** That of the shard which is being read. It precedes the shard's other rows. */
    private OutcomeSummary source = new OutcomeSummary();

    /** Whether a row belongs to the outcomes. */
    public static boolean reads(Row row) {
        return OutcomeRows.owns(row.key());
    }

    /** Takes such rows in their order. Returns false for an unused outcome that has expired or is not taken. */
    public boolean read(Row row, Predicate<ListedOutcome> takes) {
        byte[] key = row.key();
        if (OutcomeRows.isSummary(key)) {
            source = OutcomeSummary.of(row.value());
            if (source.active && !source.hasExpired()) {
                undone = undone == null ? source.undone() : undone.and(source.undone());
            }
        } else if (OutcomeRows.hasKind(key, OutcomeRows.ENTRY_ROOT)
                || OutcomeRows.hasKind(key, OutcomeRows.TIMER_ROOT)) {
            hasNewWork |= !WorkRoots.onlyRepeats(row.value(), source.cut);
        } else if (ListedOutcomes.isUnused(row)) {
            ListedOutcome outcome = ListedOutcome.of(row.value());
            return outcome.index() > source.expiredIndex && !outcome.entity().isEmpty() && takes.test(outcome);
        }
        return true;
    }

    /**
     * Whether some pending work has begun since the undo. Its roots do not move, so it cannot be told from the rest,
     * and no outcome completes an effect without a decision.
     */
    public boolean needsDecisions() {
        return undone != null && hasNewWork;
    }

    /** Begins a new shard, after all old ones are read. */
    public Shard shard(BiConsumer<byte[], byte[]> rows) {
        return new Shard(rows);
    }

    /** Produces the rows of one new shard, unsorted. */
    public final class Shard {
        private final BiConsumer<byte[], byte[]> rows;
        private final OutcomeSummary summary = new OutcomeSummary();

        private Shard(BiConsumer<byte[], byte[]> rows) {
            this.rows = rows;
        }

        public void add(ListedOutcome read) {
            ListedOutcome outcome =
                    hasNewWork && read.certainty() == Certainty.REPEATS ? read.with(Certainty.COMPLETED) : read;
            ListedOutcomes.rowsOf(outcome, rows);
            rows.accept(UnrepeatedEffects.keyOf(outcome.id()), UnrepeatedEffects.valueOf(outcome));
            summary.unused++;
            summary.highestIndex = Math.max(summary.highestIndex, outcome.index());
        }

        /** Adds the last row, given the elapsed time from which the shard continues. */
        public void finish(long nowMillis) {
            if (undone != null) {
                summary.begin(undone, nowMillis);
                rows.accept(OutcomeRows.key(OutcomeRows.SUMMARY), summary.bytes());
            }
        }
    }
}
