package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.MachineMessage;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.testkit.replay.Application.Trait;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers and results that are set aside or parked hold up nothing else, and cost little while they wait. */
@Tag("extended")
@Tag("cpu")
final class KeptWorkTest {
    private static LeaderScript leader(Trait... traits) {
        return new LeaderScript(new Application(Set.of(traits)), false);
    }

    @Test
    void resultsThatAreSetAsideLeaveTheBacklogAndSurviveAnEarlyRetry() {
        LeaderScript leader = leader(Trait.ENTITIES);
        // The backlog takes 20 effects, and two of one key.
        IntStream.range(0, 30).forEach(each -> leader.run("b", "emit q > add 1, throw"));
        leader.run("b", "emit q > add 100");
        assertThat(leader.valueOf("b")).isEqualTo(100);

        leader.fillHeap(0); // lowers the bound below what is kept
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");
        leader.elect();
        int entries = leader.log.entries.size();
        leader.pass(60_000);
        assertThat(leader.log.entries).as("an idle log").hasSize(entries);

        assertThat(leader.firstTimer()).startsWith("//result/q/");
        leader.intervene(SystemCommand.Kind.DISCARD_TIMER, leader.firstTimer());
        leader.application.removed = "throw";
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");
        assertThat(leader.valueOf("b")).isEqualTo(129);
        assertThat(leader.handlerCalls).isEqualTo(31);
    }

    @Test
    void aRepeatedCompletionSetsNoSecondResultAside() {
        LeaderScript leader = leader(Trait.ENTITIES);
        leader.run("b", "emit q > add 1, throw");
        Payload.Held held = (Payload.Held)
                leader.log.entries.get(leader.log.entries.size() - 1).payload();
        leader.application.removed = "throw";
        leader.submit(held.original());
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");
        leader.append(held);

        assertThat(leader.valueOf("b")).isEqualTo(1);
        assertThat(leader.replica.pending().timers()).isEmpty();
    }

    @Test
    void pastTheBoundTimersStayAndResultsAreDeliveredAgain() {
        exceedTheBound(Trait.ENTITIES);
    }

    @Test
    void pastTheBoundAPlainStateLosesNoWorkEither() {
        exceedTheBound(Trait.MUTABLE);
    }

    @Test
    void theSizeOfWorkCountsTowardsTheBound() {
        LeaderScript leader = withOneLargeTimerSetAside();

        assertIsPastTheBound(leader);
    }

    @Test
    void theSizeOfWorkFromASnapshotCountsTowardsTheBound() {
        LeaderScript leader = withOneLargeTimerSetAside();
        LeaderScript other = withOneLargeTimerSetAside();
        leader.replica.tell(new MachineMessage.Leads(0));
        other.replica.tell(new MachineMessage.Leads(0));
        other.append(other.proposed(new SystemCommand(SystemCommand.Kind.RETRY_TIMER, "absent").encoded()));
        leader.log.entries.add(other.log.entries.getLast());
        leader.replica.install(other.replica.snapshot());
        leader.elect();

        assertIsPastTheBound(leader);
    }

    /** Another timer fails after 10 s. */
    private static LeaderScript withOneLargeTimerSetAside() {
        LeaderScript leader = leader(Trait.ENTITIES);
        leader.run("b", "timer large 0 > " + "add 1, ".repeat(500) + "throw");
        leader.run("b", "timer small 10000 > throw");
        return leader;
    }

    private static void assertIsPastTheBound(LeaderScript leader) {
        leader.fillHeap(0);
        leader.pass(10_000);

        assertThat(leader.replica.pending().timers())
                .extracting(
                        timer -> ((ManagedState.SetAside) timer.hold()).why().contains("threw"))
                .containsExactly(true, false);
    }

    @Test
    void aReleaseThatLacksAClassDropsNoWork() {
        LeaderScript leader = leader(Trait.ENTITIES);
        leader.fillHeap(0);
        IntStream.range(0, 20).forEach(each -> leader.run("b", "timer t" + each + " 0 > lack-class"));

        assertThat(leader.replica.pending().timers()).hasSize(20);
    }

    @Test
    void pastTheBoundWorkWithAnInvalidKeyIsKept() {
        LeaderScript leader = leader(Trait.ENTITIES);
        leader.fillHeap(0);
        IntStream.range(0, 20).forEach(each -> leader.run("b", "timer t" + each + " 0 > send , add 1"));
        leader.run("b", "emit q > send , add 1");

        assertThat(leader.replica.pending().timers()).hasSize(20);
        assertThat(leader.replica.pending().effects()).hasSize(1);
    }

    private static void exceedTheBound(Trait state) {
        LeaderScript leader = leader(state);
        leader.fillHeap(0); // leaves this group a thousandth of the limit
        IntStream.range(0, 20).forEach(each -> leader.run("b", "timer t" + each + " 0 > add 1, throw"));
        List<ManagedState.Timer> kept = leader.replica.pending().timers();
        assertThat(kept).hasSize(20);
        assertThat(((ManagedState.SetAside) kept.getFirst().hold()).why()).contains("threw");
        assertThat(((ManagedState.SetAside) kept.getLast().hold()).why())
                .as("a reason that takes no room")
                .hasSizeLessThan(32);

        leader.elect();
        leader.pass(1_000);
        leader.run("b", "emit q > add 100, throw");
        assertThat(leader.replica.pending().timers()).as("under a new leader").hasSize(20);
        assertThat(leader.replica.pending().effects()).hasSize(1);
        assertThat(leader.warnings()).anyMatch(line -> line.contains("Too much work is set aside"));

        leader.application.removed = "throw";
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");
        leader.endBackoffs();
        assertThat(leader.replica.pending().timers()).isEmpty();
        assertThat(leader.replica.pending().effects()).isEmpty();
        if (state == Trait.ENTITIES) {
            assertThat(leader.valueOf("b")).isEqualTo(120);
        }
    }

    @ParameterizedTest
    @CsvSource({"ENTITIES, RETRY_TIMER", "ENTITIES, RETRY_TIMERS", "MUTABLE, RETRY_TIMER", "MUTABLE, RETRY_TIMERS"})
    void pastTheBoundRetriedAndNewTimersAreKept(Trait state, SystemCommand.Kind retry) {
        LeaderScript leader = leader(state);
        IntStream.range(0, 20).forEach(each -> leader.run("b", "timer t" + each + " 0 > throw"));
        leader.run("b", "timer new 10 > throw", "timer newer 10 > throw");
        leader.fillHeap(0);

        leader.intervene(retry, retry == SystemCommand.Kind.RETRY_TIMER ? leader.firstTimer() : "");
        leader.pass(10);

        assertThat(leader.replica.pending().timers())
                .hasSize(22)
                .allMatch(timer -> timer.hold() instanceof ManagedState.SetAside);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextLeaderKeepsTimersThatItsPredecessorHasRetried(boolean fromSnapshot) {
        LeaderScript leader = leader(Trait.ENTITIES);
        LeaderScript other = leader(Trait.ENTITIES);
        for (LeaderScript member : List.of(leader, other)) {
            IntStream.range(0, 20).forEach(each -> member.run("b", "timer t" + each + " 5 > add 1, throw"));
            member.pass(10);
            member.replica.tell(new MachineMessage.Leads(0));
        }
        leader.fillHeap(0);
        Payload retry = leader.proposed(new SystemCommand(SystemCommand.Kind.RETRY_TIMERS, "").encoded());
        if (fromSnapshot) {
            other.append(retry);
            leader.log.entries.add(other.log.entries.get(leader.log.entries.size()));
            leader.replica.install(other.replica.snapshot());
        } else {
            leader.append(retry);
        }
        assertThat(leader.replica.pending().timers()).allMatch(timer -> timer.hold() == null);

        leader.elect();
        leader.application.removed = "throw";
        leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");

        assertThat(leader.valueOf("b")).isEqualTo(20);
    }

    @Test
    void theReplayOfAnActivationAtLevel6SetsNoUpgradeCommandAside() {
        Application application = new Application(Set.of(Trait.ENTITIES));
        application.upgrade = new Programs.Do("b", "send , add 1");
        DrivenReplica replica = new DrivenReplica(application, SnapshotStore.Storage.HEAP, new ArrayList<>())
                .start(null, NotedResults.NONE, null);
        Members members = DrivenReplica.FOUNDED.withFeatureLevel(FeatureLevel.CHECKED_REPLAY);

        replica.commit(new Entry(new EntryId(1, 1), 0, new Payload.MembersSet(members)), false);
        replica.commit(new Entry(new EntryId(2, 1), 0, new Payload.MembersSet(members.withMachineVersion(1))), false);

        assertThat(application.folds).isOne();
        assertThat(replica.pending().timers()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ENTITIES, ''", "ENTITIES, b", "SHARD, ''"})
    void anUpgradeCommandWithAnInvalidKeyIsSetAside(Trait trait, String key) {
        LeaderScript leader = new LeaderScript(new Application(EnumSet.of(Trait.ENTITIES, trait)), false);
        leader.application.upgrade = new Programs.Do(key, "send , add 1");

        leader.activate(2);

        String why = key.isEmpty() ? InvalidKeys.OF_ENTITY : InvalidKeys.OF_RECEIVER;
        assertThat(leader.replica.pending().timers())
                .singleElement()
                .satisfies(timer ->
                        assertThat(((ManagedState.SetAside) timer.hold()).why()).contains(why, "Discard this timer"));
        assertThat(leader.warnings()).anyMatch(line -> line.contains(why));

        leader.intervene(SystemCommand.Kind.DISCARD_TIMER, "//version/2");
        leader.application.upgrade = new Programs.Do("b", "add 1");
        leader.activate(3);
        assertThat(leader.replica.pending().timers()).isEmpty();
        assertThat(leader.valueOf("b")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "timer t 0, note *1500",
        "emit q, note *1500",
        "send b, note *1500",
        "timer t 0, 'timer x 900000, timer y 900000'",
        "emit q, stall 3"
    })
    void workThatGrowsAnOverfullHeapWaitsUntilThereIsRoom(String origin, String growth) {
        LeaderScript leader = overfullAfter(origin + " > add 1, " + growth);
        assertThat(leader.valueOf("b")).isZero();

        leader.fillHeap(110);
        leader.pass(6_000);
        leader.endBackoffs();
        assertThat(leader.valueOf("b")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"timer t 0", "emit q", "send b"})
    void workThatFreesMoreThanItAddsPassesInAnOverfullHeap(String origin) {
        assertThat(overfullAfter(origin + " > add 1, note short").valueOf("b")).isOne();
    }

    @Test
    void aTimerThatRepeatsItselfFreesItsMemoryOnlyOnce() {
        assertThat(overfullAfter("timer t 0 > add 1, note *100, timer t 900000").valueOf("b"))
                .isZero();
    }

    private static LeaderScript overfullAfter(String program) {
        LeaderScript leader = leader(Trait.ENTITIES);
        leader.run("ballast", "note *3000");
        leader.run("b", "note first");
        leader.beforeDryRun = payload -> {
            if (!(payload instanceof Payload.Proposed)) {
                leader.fillHeap(130);
            }
        };
        leader.run("b", program);
        leader.beforeDryRun = payload -> {};
        return leader;
    }

    @Test
    void timersThatAwaitMemoryWriteLittleAndResumeUnderTheNextLeader() {
        LeaderScript leader = leader(Trait.TABLES);
        leader.run("ballast", "fill *1500 2");
        leader.run("c", "timer index 100 > add 1, texts");
        IntStream.range(0, 50).forEach(each -> leader.run("b", "timer t" + each + " 100 > add 1, put r" + each));
        leader.fillHeap(130);
        leader.pass(100);
        int entries = leader.log.entries.size();
        leader.pass(60_000);
        assertThat(leader.log.entries.size() - entries)
                .as("a tick and two attempts every 5 s")
                .isEqualTo(36);
        assertThat(leader.valueOf("b")).isZero();

        leader.elect();
        leader.fillHeap(0);
        leader.pass(5_000);
        assertThat(leader.valueOf("b")).isEqualTo(50);
        assertThat(leader.valueOf("c")).as("the timer with another cause").isZero();
    }

    @Test
    void aTimerThatAwaitsAnIndexLeavesTheWholeBacklogToCallers() {
        LeaderScript leader = leader(Trait.TABLES);
        leader.run("b", "put p", "timer t 0 > texts", "stall 19", "add 1, emit other");

        assertThat(leader.replica.pending().timers()).hasSize(1);
        assertThat(leader.valueOf("b")).isEqualTo(1);
    }

    @Test
    void anIndexBuildLeavesMemoryForCallers() {
        LeaderScript leader = leader(Trait.TABLES);
        leader.run("b", "fill *200 20", "timer t 0 > add 1, texts");
        leader.fillHeap(90);
        leader.activate(1);
        leader.pass(20_000);
        leader.run("c", "add 1, put p");

        assertThat(leader.valueOf("b")).as("the reader of the index").isZero();
        assertThat(leader.valueOf("c")).isOne();
    }

    @Test
    void anIndexBuildResumesWhenMemoryIsFree() {
        LeaderScript leader = leader(Trait.TABLES);
        leader.run("b", "fill *200 20", "timer t 0 > add 1, texts");
        leader.fillHeap(100);
        leader.activate(1);
        leader.pass(20_000);
        assertThat(leader.valueOf("b")).isZero();

        leader.fillHeap(0);
        leader.pass(20_000);
        assertThat(leader.valueOf("b")).isEqualTo(1);
        int entries = leader.log.entries.size();
        leader.pass(60_000);
        assertThat(leader.log.entries).as("an idle log").hasSize(entries);
    }

    @Test
    void theLeaderLogsAFoldsWarningOnceAMinute() {
        LeaderScript leader = leader(Trait.TABLES);
        String program = "put hold, emit refund, reject";
        leader.run("a", "throw", program, program);
        leader.pass(61_000);
        leader.run("b", program, program);

        assertThat(leader.warnings()).filteredOn(line -> line.contains("rows")).hasSize(2);
    }
}
