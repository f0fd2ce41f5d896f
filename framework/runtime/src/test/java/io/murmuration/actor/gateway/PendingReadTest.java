package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineActivity.Kind;
import io.murmuration.actor.dispatch.PendingResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A read that times out reports the step that took most of its time. */
final class PendingReadTest {
    private static final long MILLI = 1_000_000;
    private static final String LAG = "it lags behind the leader";

    private long now;
    private final MachineActivity activity = new MachineActivity(() -> now);
    private final List<String> reported = new ArrayList<>();
    private final PendingRead read = new PendingRead(
            new GatewayMessage.Read(context -> 0, false, 0, 1_000 * MILLI, new PendingResult()), reported::add);

    private void spend(Kind kind, long millis) {
        activity.begin(kind);
        now += millis * MILLI;
    }

    private void handOver(long applied, long index) {
        activity.waits(Kind.IDLE, applied, applied);
        read.handOver(index, activity.sample());
    }

    private String why(boolean leads) {
        return read.whyLate("bank", activity, leads, "No leader.");
    }

    @Test
    void onlyAFollowerThatWaitsForEntriesLags() {
        handOver(5, 9);
        spend(Kind.IDLE, 1_000);

        assertThat(why(false)).contains("applied index 5 and the read needs index 9", LAG);
        assertThat(why(true)).contains("for a thread").doesNotContain(LAG);
        activity.waits(Kind.IDLE, 5, 9);
        assertThat(why(false)).contains("for a thread").doesNotContain(LAG);
    }

    @Test
    void namesWhatTookLongestAndNotWhatRunsAtTheDeadline() {
        handOver(5, 9);
        spend(Kind.READING, 900);
        spend(Kind.FOLDING, 100);

        assertThat(why(false)).contains("within 1,000 ms", "900 ms behind other read functions or queries");
        spend(Kind.FOLDING, 1_000);
        assertThat(why(false)).contains("1,100 ms while this node folded earlier commands");
    }

    @Test
    void ignoresWhatTheMachineDidBeforeTheRead() {
        now = -5_000 * MILLI;
        MachineActivity earlier = new MachineActivity(() -> now);
        earlier.begin(Kind.READING);
        now = 0;
        earlier.waits(Kind.PAUSED, 5, 9);
        read.handOver(9, earlier.sample());
        now = 1_000 * MILLI;

        assertThat(read.whyLate("bank", earlier, true, "")).contains("paused for 1,000 ms to snapshot");
    }

    @Test
    void namesAMissingStateAndWatchers() {
        handOver(0, 9);
        spend(Kind.WITHOUT_STATE, 1_000);
        assertThat(why(false)).contains("has no state yet");

        spend(Kind.WATCHING, 2_000);
        assertThat(why(false)).contains("decoded commands for watchers");
    }

    @Test
    void blamesALateConfirmationOnTheLeader() {
        spend(Kind.IDLE, 990);
        handOver(5, 9);
        spend(Kind.IDLE, 10);

        assertThat(why(false)).contains("the leader took 990 ms to confirm it");
    }

    @Test
    void timeoutOfAnUnconfirmedReadAlsoNamesAStalledMachine() {
        spend(Kind.IDLE, 100);
        assertThat(why(false)).isEqualTo("No leader.");

        spend(Kind.FOLDING, 900);
        assertThat(why(false)).isEqualTo("No leader. This node's state machine has been running folds for 900 ms.");
    }

    @Test
    void delayIsReportedToARemoteCallerOnceAfterHalfOfItsTimeout() {
        handOver(9, 9);
        spend(Kind.READING, 499);
        assertThat(read.reportDelay("bank", activity, true, false, now)).isTrue();
        assertThat(reported).isEmpty();

        spend(Kind.READING, 1);
        assertThat(read.reportDelay("bank", activity, true, false, now)).isFalse();
        assertThat(read.reportDelay("bank", activity, true, false, now)).isFalse();

        assertThat(reported).singleElement().asString().contains("500 ms behind other read functions");
    }
}
