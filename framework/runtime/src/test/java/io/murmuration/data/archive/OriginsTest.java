package io.murmuration.data.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.Source.Dependency;
import io.murmuration.data.archive.Origins.Repeats;
import io.murmuration.data.archive.Origins.Root;
import io.murmuration.machine.Action;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which work after a cut a restored service does again. */
class OriginsTest {
    private static final UUID ONE = new UUID(0, 1);
    private static final UUID TWO = new UUID(0, 2);
    private static final Action SCHEDULE = new Action.Schedule("t", Duration.ZERO, new StandIn.Unused("k"));
    private static final Action CANCEL = new Action.Cancel("t");

    private final Origins origins = new Origins();
    private long dueMillis;

    private void fold(Root root, String fired, Action action, boolean existed) {
        ManagedState.Timer timer =
                existed ? new ManagedState.Timer("t", dueMillis, 0, new Encoded(1, "", new byte[0]), null) : null;
        origins.folded(
                root, fired, List.of(new ManagedTables.Prepared(action, null, 0, null)), key -> timer, LogTime.START);
    }

    @Test
    void aTimerThatACallerHasCreatedDoesNotReturnInAnyPeriod() {
        fold(Root.CALLER, null, SCHEDULE, false);
        fold(origins.ofTimer("t"), "t", SCHEDULE, true);

        assertThat(origins.ofTimer("t")).isEqualTo(Root.CALLER);
    }

    @Test
    void aResultThatIsSetAsideKeepsTheRootOfItsEffect() {
        origins.continued("t", Root.CALLER, LogTime.START);

        assertThat(origins.ofTimer("t")).isEqualTo(Root.CALLER);
    }

    @Test
    void aTimerOfTheBackupReturnsIfCallersHaveMovedOrCancelledIt() {
        fold(Root.CALLER, null, SCHEDULE, true);
        assertThat(origins.ofTimer("t")).isEqualTo(Root.PENDING);

        fold(Root.CALLER, null, CANCEL, true);
        fold(Root.CALLER, null, SCHEDULE, false);
        assertThat(origins.ofTimer("t")).isEqualTo(Root.PENDING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimerThatACallerHasMovedFarForwardIsTheCallers(boolean cancelsFirst) {
        dueMillis = Duration.ofDays(30).toMillis();
        if (cancelsFirst) {
            fold(Root.CALLER, null, CANCEL, true);
        }
        fold(Root.CALLER, null, SCHEDULE, !cancelsFirst);

        assertThat(origins.ofTimer("t")).isEqualTo(Root.CALLER);
    }

    @Test
    void aSentCommandHasTheRootOfItsFirstSender() {
        origins.followed(ONE, 10, 20);
        origins.followed(TWO, 10, 20);
        origins.sent(new Dependency(ONE, 11), Root.PENDING);
        origins.sent(new Dependency(ONE, 12), Root.CALLER);
        origins.sent(new Dependency(TWO, 11), new Root(Repeats.MAYBE, new Dependency(ONE, 11)));
        origins.sent(new Dependency(TWO, 12), new Root(Repeats.MAYBE, new Dependency(ONE, 12)));

        assertThat(List.of(10L, 11L, 12L, 21L))
                .map(index -> origins.resolve(new Dependency(TWO, index)))
                .containsExactly(Repeats.YES, Repeats.YES, Repeats.NO, Repeats.MAYBE);
        assertThat(origins.resolve(new Dependency(new UUID(0, 3), 1))).isEqualTo(Repeats.NO);
    }

    @Test
    void whatDoesNotFitInMemoryIsUncertain() {
        origins.followed(ONE, 0, 300_000);
        for (long index = 1; index <= 200_001; index++) {
            origins.sent(new Dependency(ONE, index), Root.PENDING);
        }

        assertThat(origins.resolve(new Dependency(ONE, 200_000))).isEqualTo(Repeats.YES);
        assertThat(origins.resolve(new Dependency(ONE, 200_001))).isEqualTo(Repeats.MAYBE);
    }
}
