package io.murmuration.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.Payload;
import org.junit.jupiter.api.Test;

final class FoldTimerTest {
    private static final long T = 500_000_000;
    private static final Entry ENTRY = new Entry(new EntryId(1, 1), 0, new Payload.Tick());

    private long now;
    private boolean computes;
    private boolean replaceable;
    private final FoldTimer timer = new FoldTimer(() -> now, T, thread -> computes);

    /** Runs a fold, and returns for how many T it was tolerated. */
    private int fold(Object command, int timeouts, boolean dryRun) {
        timer.beginTurn();
        timer.folds(
                new PreparedEntry(ENTRY, LogTime.START, ENTRY.payload(), null, null, null, null, null, null),
                command,
                dryRun);
        int tolerated = 0;
        for (int each = 0; each < timeouts; each++) {
            now += T;
            tolerated += timer.toleratesFold(replaceable) ? 1 : 0;
        }
        timer.endTurn();
        return tolerated;
    }

    @Test
    void aFoldThatComputesIsToleratedForALimitedTime() {
        computes = true;

        assertThat(fold("", 1_000, true)).isEqualTo(FoldTimer.COMPUTING_TIMEOUTS - 1);
    }

    @Test
    void aQueryThatComputesIsNotTolerated() {
        computes = true;
        timer.beginTurn();
        now += T;
        assertThat(timer.isBusy()).isTrue();
        assertThat(timer.isFolding()).isFalse();

        now += 2 * T;
        assertThat(timer.isBusy()).isFalse();
    }

    @Test
    void aDryRunOfAnyLengthIsToleratedInTheEnd() {
        assertThat(fold("", 300, true)).isZero();
        assertThat(fold("", 300, true)).isEqualTo(79);
        assertThat(fold("", 300, true)).isEqualTo(300);
    }

    @Test
    void onlyARecentDryRunExcusesAFoldThatBlocks() {
        fold("", 6, false);
        assertThat(fold("", 6, true)).isZero();
        assertThat(fold("", 20, false)).isEqualTo(11);

        now += FoldTimer.REMEMBERED * 6 * T;
        assertThat(fold("", 6, true)).isZero();
    }

    @Test
    void aFoldThatBlocksIsToleratedOnlyIfNoFitVoterCouldTakeOver() {
        fold("", 6, true);

        replaceable = true;
        assertThat(fold("", 6, true)).isZero();
    }

    @Test
    void aSlowQueryIsToleratedOnceOneHasEnded() {
        now += 100 * T;
        timer.beginTurn();
        now += 6 * T;
        assertThat(timer.toleratesFold(true)).isFalse();
        timer.step(false, now);

        now += 6 * T;
        assertThat(timer.toleratesFold(true)).isTrue();
        now += 6 * T;
        assertThat(timer.toleratesFold(true)).isFalse();
    }

    @Test
    void aLongDryRunIsReportedToTheMembersUntilItEnds() {
        Encoded command = new Encoded(1, "add", new byte[0]);
        timer.identifyBy(entry -> entry.command().manifest());
        timer.beginTurn();
        timer.folds(
                new PreparedEntry(ENTRY, LogTime.START, ENTRY.payload(), command, null, null, null, null, null),
                "",
                true);
        now += T;
        assertThat(timer.report()).isNull();

        now += T;
        assertThat(timer.report()).isEqualTo(new StillFolding("add", 20 * T, false));
        now += 1_000 * T;
        assertThat(timer.report()).isEqualTo(new StillFolding("add", 120 * T, true));

        timer.endTurn();
        assertThat(timer.report()).isNull();
    }

    @Test
    void aSlowFoldIsReportedOnce() {
        fold("", 6, true);
        assertThat(timer.takeSlow()).isEqualTo("java.lang.String took 3,000 ms");

        fold("", 2, true);
        assertThat(timer.takeSlow()).isNull();
    }
}
