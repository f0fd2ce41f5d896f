package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.rows.ListedOutcomes.Verdict;
import java.util.List;

/** The row with what applies to all {@link ListedOutcomes}. Times are elapsed log time. This is a stored format. */
final class OutcomeSummary {
    /** A verdict is stored as its position in this list. */
    static final List<Verdict> VERDICTS = List.of(Verdict.ASK, Verdict.DELIVER, Verdict.COMPLETE);

    /** How long the list outlives twice the undone time. */
    private static final long LINGER_MILLIS = 3_600_000;

    /** Allows for the difference between the clocks of the old and the restored service. */
    private static final long CLOCK_MILLIS = 60_000;

    boolean active;

    /** The end of the last hold, from which the repetitions are expected. */
    long startMillis;

    /** Later effects are compared with the list only if another shard has caused them. */
    long endMillis;

    long spanMillis;
    long highestIndex;

    /** The last index in the backup of the newest list. */
    long cut;

    /** The outcomes up to this index have expired, so none of them is expected. */
    long expiredIndex;

    /** From this index, and for this long, the list may lack the outcome of any effect. */
    long uncoveredIndex = Long.MAX_VALUE;

    long uncoveredMillis;

    /** Those of the {@link UndoneTime}, until the restored group has started. */
    long unheldMillis = Long.MAX_VALUE;

    long clockMillis;

    /** The operator's decision for all doubtful effects. */
    Verdict standing = Verdict.ASK;

    /** The number of outcomes that are not used up. */
    long unused;

    /** Until when those are shown, or 0 if the list has not expired. */
    long shownUntilMillis;

    static OutcomeSummary of(byte[] row) {
        RowInput in = new RowInput(row);
        OutcomeSummary read = new OutcomeSummary();
        read.active = in.number() != 0;
        read.startMillis = in.number();
        read.endMillis = in.number();
        read.spanMillis = in.number();
        read.highestIndex = in.number();
        read.expiredIndex = in.number();
        read.uncoveredIndex = in.number();
        read.uncoveredMillis = in.number();
        read.unheldMillis = in.number();
        read.clockMillis = in.number();
        read.unused = in.number();
        read.shownUntilMillis = in.number();
        read.standing = VERDICTS.get((int) in.number());
        read.cut = in.number();
        return read;
    }

    byte[] bytes() {
        return new RowOutput()
                .number(active ? 1 : 0)
                .number(startMillis)
                .number(endMillis)
                .number(spanMillis)
                .number(highestIndex)
                .number(expiredIndex)
                .number(uncoveredIndex)
                .number(uncoveredMillis)
                .number(unheldMillis)
                .number(clockMillis)
                .number(unused)
                .number(shownUntilMillis)
                .number(VERDICTS.indexOf(standing))
                .number(cut)
                .finish();
    }

    void begin(UndoneTime undone, long nowMillis) {
        if (hasExpired()) {
            cover();
        }
        active = true;
        standing = Verdict.ASK;
        cut = Math.max(cut, undone.cut());
        spanMillis = Math.max(spanMillis, undone.spanMillis());
        unheldMillis = undone.unheldMillis();
        clockMillis = undone.clockMillis();
        if (undone.uncoveredMillis() >= 0) {
            uncover(undone.uncoveredMillis());
        }
        startMillis = nowMillis;
        extendFrom(nowMillis);
    }

    /**
     * An old service that was not held may have run until the restored one starts, however long after the backup was
     * written. Returns whether this was that start.
     */
    boolean started(long nowClockMillis) {
        if (unheldMillis == Long.MAX_VALUE || nowClockMillis <= clockMillis) {
            return false;
        }
        long ranMillis = nowClockMillis - clockMillis + CLOCK_MILLIS;
        if (ranMillis >= unheldMillis) {
            uncover(ranMillis);
            extendFrom(startMillis);
        }
        unheldMillis = Long.MAX_VALUE;
        return true;
    }

    private void uncover(long millis) {
        uncoveredIndex = Math.min(uncoveredIndex, cut + 1);
        uncoveredMillis = Math.max(uncoveredMillis, millis);
        spanMillis = Math.max(spanMillis, millis);
    }

    void cover() {
        uncoveredIndex = Long.MAX_VALUE;
        uncoveredMillis = 0;
    }

    /** Whether an effect that comes late may still be a repetition. */
    boolean expectsAny() {
        return unused > 0 || uncoveredIndex < Long.MAX_VALUE;
    }

    /** What would let the list go on in another group. */
    UndoneTime undone() {
        boolean covered = uncoveredIndex == Long.MAX_VALUE;
        return new UndoneTime(
                Math.min(cut, uncoveredIndex - 1),
                spanMillis,
                covered ? -1 : uncoveredMillis,
                unheldMillis,
                clockMillis);
    }

    boolean hasExpired() {
        return shownUntilMillis > 0;
    }

    void extendFrom(long nowMillis) {
        shownUntilMillis = 0;
        endMillis = Math.max(endMillis, nowMillis + 2 * spanMillis + LINGER_MILLIS);
    }
}
