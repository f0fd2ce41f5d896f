package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.N3;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.Beats.Says;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.HandOverStep.Chosen;
import io.murmuration.core.model.HandOverStep.NotYet;
import io.murmuration.core.model.HandOverStep.Wanted;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.time.CatchUps;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** One node leads two groups. The voter n2 lags in the other one. */
final class CatchUpInOtherGroupsTest {
    private static final EntryId END = new EntryId(9, 1);
    private static final Says LEVEL = new Says(N2, END, 9, true, 0);
    private static final Says BEHIND = new Says(N2, END, 2, true, 0);
    private static final NotYet WAITS =
            new NotYet("n2 is catching up in other groups. The transfer starts when it has caught up.", false);

    private final Rig own = Rig.leading(THREE);
    private final Rig other = Rig.leading(THREE);
    private final Beats ownBeats = new Beats(own);
    private final Beats otherBeats = new Beats(other);

    private Says n2 = LEVEL;
    private Says n3 = new Says(N3, END, 9, true, 0);

    CatchUpInOtherGroupsTest() {
        CatchUps shared = new CatchUps();
        own.election.shareCatchUps(shared);
        other.election.shareCatchUps(shared);
        pass(3, LEVEL);
    }

    @Test
    void namedTransferWaitsUntilTheTargetHasCaughtUpInBothGroups() {
        returnsBehind();
        assertThat(transferTo("n2")).isEqualTo(WAITS);

        pass(1, LEVEL);
        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void higherPriorityTakesEffectOnlyAfterTheCatchUp() {
        returnsBehind();
        n2 = new Says(N2, END, 9, true, 7);
        pass(20, BEHIND);
        assertThat(chosen()).isEmpty();

        pass(3, LEVEL);
        assertThat(chosen()).containsExactly(new Chosen(N2));
    }

    @Test
    void anotherVoterIsPreferredAsSuccessor() {
        n3 = new Says(N3, new EntryId(8, 1), 9, true, 0);
        returnsBehind();

        assertThat(transferTo(null)).isEqualTo(new Chosen(N3));
    }

    @Test
    void itIsStillPreferredToAVoterThatLagsInThisGroup() {
        n2 = new Says(N2, new EntryId(8, 1), 9, true, 0);
        n3 = new Says(N3, END, 2, true, 0);
        returnsBehind();

        assertThat(transferTo(null)).isEqualTo(new Chosen(N2));
    }

    @Test
    void lagWithoutAnAbsenceDelaysNoOtherGroup() {
        pass(20, BEHIND);

        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void learnerDelaysNoOtherGroup() {
        other.members = new Members(List.of(Rig.N1, N3), List.of(), List.of(N2));
        other.election.membersChanged(other.members, true, other.now);
        returnsBehind();

        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void stalledReplicaDelaysNoOtherGroup() {
        returnsBehind();
        pass(5, new Says(N2, END, 2, false, 0));

        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void catchUpThatNeverEndsDelaysOtherGroupsForALimitedTime() {
        returnsBehind();
        pass(AppliedLag.CATCH_UP_TIMEOUTS_MAX - 2, BEHIND);
        assertThat(transferTo("n2")).isEqualTo(WAITS);

        pass(2, BEHIND);
        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    private void returnsBehind() {
        Says third = new Says(N3, END, 9, true, 0);
        otherBeats.pass(T.multipliedBy(5), well(other), third);
        ownBeats.pass(T.multipliedBy(5), well(own), n3);
        pass(1, BEHIND);
    }

    private void pass(int timeouts, Says n2InOther) {
        for (int i = 0; i < timeouts; i++) {
            otherBeats.pass(T, well(other), n2InOther, new Says(N3, END, 9, true, 0));
            ownBeats.pass(T, well(own), n2, n3);
        }
    }

    private static Consumer<Election> well(Rig rig) {
        return election -> {
            election.logPulse(END, 9, false, 9, rig.now);
            election.machinePulse(9, rig.now);
        };
    }

    private HandOverStep transferTo(String node) {
        return Rig.only(Effect.HandOver.class, own.election.handOver(1, new Wanted(node), own.now))
                .get(0)
                .step();
    }

    private List<HandOverStep> chosen() {
        return ownBeats.only(Effect.HandOver.class).stream()
                .map(Effect.HandOver::step)
                .filter(Chosen.class::isInstance)
                .toList();
    }
}
