package io.murmuration.actor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.actor.StatusPart;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.HeldWork;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The thresholds of the findings about timers and effects. */
final class ManagedExplainerTest {
    private static final long LONG = ManagedExplainer.GRACE_TIMEOUTS * Situation.T.toMillis();
    private static final long HOUR = 3_600_000;

    private Situation situation = Situation.leading();
    private int level = FeatureLevel.FLOOR;
    private long term = 1;
    private long termMillis = HOUR;
    private long overdueMillis;
    private long stuckMillis;
    private long copyingMillis = -1;
    private long queuedBytes;
    private String full;
    private ManagedView.Failing failing;
    private ManagedView.Blocked blocked = ManagedView.Blocked.NONE;
    private ManagedView.KeyLimit keyLimit = ManagedView.KeyLimit.NONE;
    private Set<HeldWork> held = Set.of();
    private Set<HeldWork> stored = Set.of();

    private ManagedView.Clocks clocks = ManagedView.Clocks.FINE;

    /** The Machine has two timers, and three effects of which the oldest was emitted an hour ago. */
    private Explanation explained() {
        ManagedView.Delivering delivering = new ManagedView.Delivering(1, 9, 7, failing == null ? 0 : 1, failing);
        ManagedView.Waits waits = new ManagedView.Waits(term, termMillis, stuckMillis, copyingMillis, full);
        ManagedView view = new ManagedView(
                0,
                0,
                2,
                overdueMillis,
                0,
                3,
                900,
                HOUR,
                delivering,
                186_413,
                0,
                37_000,
                0,
                true,
                true,
                waits,
                blocked,
                keyLimit,
                held,
                stored,
                clocks);
        LogView log = situation.replies().log();
        LogView changed = new LogView(
                log.last(),
                log.durable(),
                log.commit(),
                log.snapshot(),
                new LogView.Room(0, queuedBytes, new LogView.Usage(0, 1 << 20, LogView.Limit.HEAP), 0),
                0,
                log.members().withFeatureLevel(level),
                null,
                null,
                log.leading());
        return Explainer.explain(situation
                .replies()
                .with(new StatusPart.OfLog(changed, PeerNotices.NONE, List.of()))
                .with(new StatusPart.OfMachine(log.commit(), 0, true, copyingMillis >= 0, view)));
    }

    private String only(Kind kind) {
        assertThat(explained().findings()).extracting(Finding::kind).containsExactly(kind);
        return explained().describe();
    }

    @Test
    void acceptsAnOldBacklogThatMovesAndBriefDelays() {
        overdueMillis = LONG - 1;
        stuckMillis = LONG - 1;
        copyingMillis = Situation.T.toMillis() - 1;

        assertThat(explained().findings()).isEmpty();
    }

    @Test
    void reportsATimeThatIsMoreThanAMinuteAheadOfTheClock() {
        clocks = new ManagedView.Clocks(60_000, 0, 60_000);
        assertThat(explained().findings()).isEmpty();

        clocks = new ManagedView.Clocks(365 * 24 * HOUR, 0, 0);
        assertThat(only(Kind.CLOCK_WAS_AHEAD)).contains("365 days ahead", "Meta#clock", "import --reset-time");
    }

    @Test
    void reportsALeadersClockWhileItIsStillAhead() {
        clocks = new ManagedView.Clocks(0, 0, 365 * 24 * HOUR);

        assertThat(only(Kind.CLOCK_WAS_AHEAD)).contains("This node's clock differs by 365 days", "fire early");
    }

    @Test
    void timersThatAreImplausiblyLateAreNotCalledOverdue() {
        overdueMillis = 365 * 24 * HOUR;
        clocks = new ManagedView.Clocks(0, 1_893_456_000_000L, 0);

        assertThat(only(Kind.TIMERS_TOO_LATE)).contains("late by 365 days", "2030-01-01T00:00:00Z", "release timers");
    }

    @Test
    void namesWhatTimersAwaitAndCountsTheDroppedOnes() {
        blocked = new ManagedView.Blocked(3, 0, null, UnreadableValues.Counts.NONE, List.of("//awaiting/memory"), 0, 0);
        assertThat(only(Kind.TIMERS_OVERDUE)).contains("Timers wait for memory. They fire by themselves");

        var first = new ManagedState.Timer(
                "t", 0, 0, new Encoded(1, "Credit", new byte[0]), new ManagedState.SetAside("a bug"));
        blocked = new ManagedView.Blocked(0, 9, first, UnreadableValues.Counts.NONE, List.of(), 1_200, 0);
        assertThat(only(Kind.TIMERS_SET_ASIDE)).contains("a bug", "timers retry --all", "1,200 dropped");
    }

    @Test
    void namesAHoldAndItsRemedyInPlaceOfLateWork() {
        held = Set.of(HeldWork.EFFECTS, HeldWork.TIMERS);
        stuckMillis = HOUR;
        blocked = new ManagedView.Blocked(2, 0, null, UnreadableValues.Counts.NONE, List.of(TimerHold.QUEUE), 0, 0);

        assertThat(only(Kind.HELD)).contains("holds timers, effects", "remove it from murmuration.hold");

        stored = held;
        held = Set.of();
        assertThat(only(Kind.HELD))
                .contains("This group holds timers, effects", "murmuration release timers effects --confirm")
                .doesNotContain("murmuration.hold");
        assertThat(explained().replicatesWell()).isTrue();

        full = "20 effects await delivery.";
        assertThat(explained().describe()).contains("Effects are held").doesNotContain("Repair");
    }

    @Test
    void aFollowerWithoutTheHoldOfItsLeaderSaysSo() {
        blocked = new ManagedView.Blocked(2, 0, null, UnreadableValues.Counts.NONE, List.of(TimerHold.QUEUE), 0, 0);
        assertThat(explained().findings()).isEmpty();

        situation = Situation.following();
        assertThat(only(Kind.HELD)).contains("does not name them on this node");
    }

    @Test
    void givesANewLeaderTimeToCatchUp() {
        overdueMillis = HOUR;
        stuckMillis = HOUR;
        termMillis = LONG - 1;
        assertThat(explained().findings()).isEmpty();

        term = 0;
        termMillis = HOUR;
        assertThat(explained().findings()).isEmpty();
    }

    @Test
    void doesNotAdviseToDiscardAnEffectWhoseResultWaits() {
        failing = new ManagedView.Failing("a", "x.Charge", new UUID(1, 2), 1, "upgrade all members", true);

        assertThat(only(Kind.EFFECT_FAILING))
                .contains("completes by itself")
                .doesNotContain("effects discard", "Repair");
    }

    @Test
    void advisesToFixTheHandlerOfASuspendedEffect() {
        UUID id = new UUID(1, 2);
        failing = new ManagedView.Failing("a", "x.Charge", id, 1, "its value is wrong", false, true, false, List.of());

        assertThat(only(Kind.EFFECT_FAILING))
                .contains("its value is wrong. It is suspended", "thenAccept", "effects discard " + id)
                .doesNotContain("It is retried", "Repair");
    }

    @Test
    void namesAFailingEffectOnOneBoundedLine() {
        UUID id = new UUID(1, 2);
        failing = new ManagedView.Failing("a\n\"%s", "x.Mail", id, 7, "refused\r\n" + "x".repeat(4_000), false);
        stuckMillis = HOUR;

        assertThat(only(Kind.EFFECT_FAILING))
                .contains(
                        "key \"a\\u000a\\\"%s\", type x.Mail, id " + id + ", attempts 7): refused",
                        "Repair its receiver")
                .doesNotContain("\n", "\r")
                .hasSizeLessThan(1_000);
        assertThat(explained().isHealthy()).isFalse();
        assertThat(explained().replicatesWell()).isTrue();
    }

    @Test
    void advisesToWaitForACommandToAnotherShard() {
        failing = new ManagedView.Failing(
                "a", "Envelope<Credit>", new UUID(1, 2), 7, "paused", false, false, true, List.of());
        stuckMillis = HOUR;

        assertThat(only(Kind.EFFECT_FAILING))
                .contains("is delivered by itself", "would lose the command")
                .doesNotContain("Repair");
    }

    @Test
    void anEffectOfTheApplicationIsNoCommandToAnotherShardWhateverItsName() {
        failing = new ManagedView.Failing("a", "x.MailEnvelope<Bill>", new UUID(1, 2), 7, "refused", false);
        stuckMillis = HOUR;

        assertThat(only(Kind.EFFECT_FAILING)).contains("Repair its receiver");
    }

    @Test
    void reportsOverdueTimersOnlyByTheLeadersClock() {
        overdueMillis = LONG;
        assertThat(only(Kind.TIMERS_OVERDUE)).contains("overdue by 5.0 s (2 pending)");

        situation = Situation.following();
        assertThat(explained().findings()).isEmpty();
    }

    @Test
    void pointsFromAFollowerToTheLeader() {
        stuckMillis = LONG;
        assertThat(only(Kind.EFFECTS_DELAYED)).contains("None is failing");

        situation = Situation.following();
        assertThat(only(Kind.EFFECTS_DELAYED)).contains("the oldest for 3600.0 s", "on the leader, n2");
        stuckMillis = 0;
        full = "3 effects with the key \"a\nb\" await delivery.";
        assertThat(only(Kind.BACKLOG_FULL)).contains("a\\u000ab", "on the leader, n2");
    }

    @Test
    void blamesNoTimerOrEffectBeforeTheFloorIsActive() {
        level = FeatureLevel.FLOOR - 1;
        termMillis = HOUR;
        overdueMillis = HOUR;
        stuckMillis = HOUR;
        assertThat(explained().findings()).isEmpty();

        level = FeatureLevel.FLOOR;
        assertThat(explained().findings())
                .extracting(Finding::kind)
                .contains(Kind.TIMERS_OVERDUE, Kind.EFFECTS_DELAYED);
    }

    @Test
    void tellsACopyAndADryRunFromASnapshot() {
        copyingMillis = 2_000;
        queuedBytes = 300;
        assertThat(only(Kind.NOT_ANSWERED))
                .contains("copying its state for 2.0 s", "300 bytes")
                .doesNotContain("snapshot");

        copyingMillis = -1;
        situation.gateway = new ClientView(1, 300, 1 << 20, 2_000_000_000, "n1", null, "n1", null);
        assertThat(only(Kind.NOT_ANSWERED)).contains("in a dry run").doesNotContain("has not responded");
    }

    @Test
    void aLeaderDoesNotReferToItself() {
        situation.gateway = new ClientView(1, 300, 1 << 20, 2_000_000_000, "n1", null, "n1", null);
        assertThat(only(Kind.NOT_ANSWERED)).contains("this node leads").doesNotContain("Run explain");
    }

    @Test
    void unreadableValuesNameTheSimplestRemedyFirstAndOnlyWhatCanBeDiscarded() {
        String error = Printable.of("a Event: unknown field\n at byte 10. Add an alias.");
        assertThat(new UnreadableValues.Counts(0, 0, 1, 1, error).sentence())
                .contains("Deploy the release that wrote them")
                .endsWith("unknown field at byte 10. Add an alias.")
                .doesNotContain("discard");
        assertThat(new UnreadableValues.Counts(1, 0, 0, 0, error).sentence())
                .contains("murmuration timers")
                .doesNotContain("murmuration effects");
        assertThat(new UnreadableValues.Counts(0, 1, 0, 0, error).sentence())
                .contains("murmuration effects")
                .doesNotContain("murmuration timers");
    }

    @Test
    void keysThatAreDroppedEarlyAreReportedWithTheirRealRetention() {
        keyLimit = new ManagedView.KeyLimit(ManagedState.Retention.INITIAL, true, false, true, false, true);
        assertThat(only(Kind.KEYS_FULL))
                .contains("186,413", "after 37", "applied again", "storage = disk")
                .doesNotContain("shorten");

        keyLimit = new ManagedView.KeyLimit(ManagedState.Retention.INITIAL, true, true, false, false, false);
        assertThat(only(Kind.KEYS_FULL))
                .contains("are refused", "Raise the size in retainingKeys, or shorten the time")
                .doesNotContain("applied again");
    }

    @Test
    void thePartitionThatPaysForFullKeysIsNamed() {
        keyLimit = new ManagedView.KeyLimit(ManagedState.Retention.INITIAL, true, false, true, false, true, "acme/");
        assertThat(only(Kind.KEYS_FULL)).contains("The largest is \"acme\".");
    }

    @Test
    void aLimitThatMemoryHasLoweredNeedsMoreHeap() {
        keyLimit = new ManagedView.KeyLimit(ManagedState.Retention.INITIAL, true, false, false, true, true);

        assertThat(only(Kind.KEYS_FULL)).contains("Raise the heap").doesNotContain("Raise the size");
    }
}
