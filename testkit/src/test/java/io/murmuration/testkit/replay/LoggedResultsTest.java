package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.Told;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.machine.Command;
import io.murmuration.testkit.replay.Application.Trait;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.SnapshotStore.Storage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas of other releases apply what a scripted leader has logged. */
final class LoggedResultsTest {
    private LeaderScript leader = lead(Trait.ENTITIES, Trait.FEED, Trait.STRICT);

    private final List<String> warnings = new ArrayList<>();

    private static LeaderScript lead(Trait... traits) {
        return new LeaderScript(new Application(Set.of(traits)), false);
    }

    /** Returns the hash that {@code verify} compares. */
    private String follow(Application release, Storage storage) {
        List<String> lines = new ArrayList<>();
        DrivenReplica follower =
                new DrivenReplica(release, storage, lines).start(firstSnapshot(release), NotedResults.NONE, null);
        leader.log.afterFirstSnapshot().forEach(entry -> follower.commit(entry, false));
        follower.logged.forEach(event -> warnings.add(Arrays.toString(event.getArgumentArray())));
        return hash(follower, lines);
    }

    /** A replica has its table on disk only if it starts from a snapshot. */
    private Blocks firstSnapshot(Application release) {
        DrivenReplica first =
                new DrivenReplica(release, Storage.HEAP, new ArrayList<>()).start(null, NotedResults.NONE, null);
        first.commit(leader.log.entries.get(0), false);
        return first.snapshot();
    }

    private String follow() {
        return follow(leader.application, Storage.HEAP);
    }

    private static String hash(DrivenReplica replica, List<String> lines) {
        replica.printSnapshot();
        String hash = lines.get(lines.size() - 1).replaceFirst(".* verify ", "");
        assertThat(hash).matches("[0-9a-f]{32}");
        return hash;
    }

    private String leadersHash() {
        return hash(leader.replica, leader.transcript);
    }

    private Payload.Evaluated last() {
        return (Payload.Evaluated)
                leader.log.entries.get(leader.log.entries.size() - 1).payload();
    }

    private void replaceLast(Payload payload) {
        Entry entry = leader.log.entries.remove(leader.log.entries.size() - 1);
        leader.log.entries.add(new Entry(entry.id(), entry.timeMillis(), payload));
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerReachesTheLeadersStateWithoutAFold(Storage storage) {
        leader = lead(Trait.TABLES, Trait.FEED, Trait.SHARD);
        leader.runOnce("add 5, put r 1, put r 2, publish e, timer t 10, emit q, send b, request c > add 1", "key");
        leader.pass(20);
        leader.activate(2);
        leader.run("a", "note *9000", "add 1", "fill text 300", "delete");
        int folds = leader.application.folds;

        assertThat(follow(leader.application, storage)).isEqualTo(leadersHash());
        assertThat(leader.application.folds).isEqualTo(folds);
    }

    @Test
    void aFollowerThatDeclaresNoFeedStoresTheEvents() {
        leader.run("a", "add 1, publish e 3");

        assertThat(follow(new Application(Set.of(Trait.ENTITIES)), Storage.HEAP))
                .isEqualTo(leadersHash());
    }

    @Test
    void anObservedFollowerDiscardsWhatItsFoldReturnsOrThrows() {
        leader.application.removed = "throw";
        leader.run("a", "add 1", "add 2, throw");
        Application observed = new Application(Set.of(Trait.ENTITIES, Trait.FEED, Trait.OBSERVED));
        observed.removed = "add 1";

        assertThat(follow(observed, Storage.HEAP)).isEqualTo(leadersHash());
        assertThat(observed.folds).isEqualTo(2);
        assertThat(warnings).singleElement().asString().contains("an observer or its fold threw");
    }

    @Test
    void aSmallChangeToALargeEntityLogsLittleOnceThisLeaderHasLoggedItWhole() {
        leader.run("a", "note *200000", "add 1000");
        assertThat(last().result().length).isLessThan(150);

        leader.elect();
        leader.abandonDryRun("add 1");
        leader.run("a", "add 1");

        assertThat(last().result().length).isGreaterThan(200_000);
        assertThat(follow()).isEqualTo(leadersHash());
    }

    @Test
    void aDeltaFromAnotherValueAsksForASnapshot() {
        leader.run("a", "note *9000", "add 1");
        Payload.Evaluated delta = last();
        leader.run("a", "add 1");
        replaceLast(new Payload.Evaluated(last().original(), delta.result()));

        assertThatThrownBy(this::follow)
                .isInstanceOfSatisfying(
                        FoldFailed.class,
                        failure -> assertThat(failure.needsSnapshot(
                                        leader.application.machine.options(), DrivenReplica.FOUNDED, "n1"))
                                .isTrue());
    }

    @Test
    void aFoldThatAsksForTooMuchMemoryFailsOnlyItsCommandAndLeavesItsKeyFree() {
        leader = lead(Trait.ENTITIES);
        assertThatCode(() -> leader.runOnce("add 1, allocate", "key")).doesNotThrowAnyException();
        assertThat(Lines.of(leader.lastReply)).contains("FOLD_THREW", "OutOfMemoryError");

        leader.application.removed = "allocate";
        leader.runOnce("add 1, allocate", "key");

        assertThat(leader.valueOf("a")).isOne();
    }

    @Test
    void aKeyStaysFreeWhileAMemberCannotReadItsEntity() {
        leader.application.unreadable = Set.of("a");
        leader.runOnce("add 1", "key");
        assertThat(Lines.of(leader.lastReply))
                .contains("The entity a cannot be read", "needs the release that wrote it")
                .doesNotContain("threw", "Roll");

        leader.application.unreadable = Set.of();
        leader.runOnce("add 1", "key");

        assertThat(leader.valueOf("a")).isOne();
    }

    @Test
    void aTimerFiresOnceItsEntityIsReadableAlthoughAnEarlierOneIsNot() {
        leader.run("a", "timer t 100 > add 1");
        leader.run("b", "timer t 200 > add 1");
        leader.application.unreadable = Set.of("a", "b");
        leader.pass(1_000);
        assertThat(leader.valueOf("b")).isZero();

        leader.application.unreadable = Set.of("a");
        leader.elect();
        leader.pass(6_000);

        assertThat(leader.valueOf("a")).isZero();
        assertThat(leader.valueOf("b")).isOne();
    }

    @Test
    void aCommandWithoutAResultIsNeverFolded() {
        leader.run("a", "add 1");
        replaceLast(last().original());

        assertThatThrownBy(this::follow).isInstanceOf(Diverged.class);
    }

    @Test
    void aResultForADuplicateStopsTheReplica() {
        leader.run("a", "add 1");
        Payload.Evaluated first = last();
        leader.submit(first.original());
        assertThat(follow()).isEqualTo(leadersHash());

        replaceLast(first);

        assertThatThrownBy(this::follow).isInstanceOf(Diverged.class);
    }

    @Test
    void aResultForAnotherTimerStopsTheReplica() {
        leader.run("a", "timer one 0 > add 1");
        Payload.Evaluated first = last();
        leader.run("a", "timer two 0 > add 1");
        replaceLast(first);

        assertThatThrownBy(this::follow).isInstanceOf(Diverged.class);
    }

    @Test
    void anUnknownOperationStopsTheReplica() {
        leader.run("a", "add 1");
        last().result()[last().result().length - 1] = 99;

        assertThatThrownBy(this::follow).hasMessageContaining("its operation 99 is unknown");
    }

    @Test
    void aWatcherIsToldWhereToContinueAfterACommandThatThisReleaseCannotDecode() {
        leader.run("a", "add 1", "add 2");
        Payload.Proposed asked = (Payload.Proposed) last().original();
        Encoded retired = new Encoded(
                asked.command().serializer(),
                "com.example.Retired",
                asked.command().bytes());
        replaceLast(new Payload.Evaluated(
                new Payload.Proposed(asked.session(), asked.sequence(), asked.lowest(), retired), last().result()));
        long index = leader.log.entries.size();
        DrivenReplica follower = new DrivenReplica(leader.application, Storage.HEAP, new ArrayList<>())
                .start(null, NotedResults.NONE, null);
        follower.tell(new MachineMessage.Committed(leader.log.entries, false));
        List<Told> told = new ArrayList<>();

        follower.tell(new MachineMessage.Watch(new Question.Changes((number, each) -> told.add(each), 0, index)));
        follower.tell(new MachineMessage.Watch(new Question.Changes((number, each) -> told.add(each), 0, 1)));

        assertThat(told.get(0)).isInstanceOfSatisfying(Told.Undecodable.class, command -> {
            assertThat(command.index()).isEqualTo(index);
            assertThat(command.why()).contains("com.example.Retired");
        });
        assertThat(told.get(1))
                .as("a watcher that is further behind")
                .isInstanceOfSatisfying(
                        Told.Changes.class,
                        earlier -> assertThat(earlier.changes()).hasSize(1));
    }

    @Test
    void aLeaderWithAMutableWrapperLogsTheChangesOfAdmittedCommands() {
        leader = lead(Trait.ENTITIES, Trait.DEFAULTS, Trait.WRAPPED);
        leader.run("a", "add 1");
        leader.run("b", "throw");
        leader.elect();
        leader.run("c", "add 1");

        assertThat(leader.valueOf("c")).isOne();
        assertThat(((Application.Audited<?>) leader.replica.state()).keys()).containsExactly("a", "c");
        assertThat(follow()).isEqualTo(leadersHash());
    }

    @Test
    void aWrapperThatBecomesMutableStillHasItsChangesLogged() {
        leader = lead(Trait.ENTITIES, Trait.DEFAULTS, Trait.WRAPPED, Trait.LAZY);
        leader.run("a", "add 1");
        leader.run("b", "add 1");

        assertThat(((Application.Audited<?>) leader.replica.state()).keys()).containsExactly("a", "b");
        assertThat(follow()).isEqualTo(leadersHash());
    }

    @Test
    void theFoldForObserversLeavesTheCommittedWrapperUnchanged() {
        leader = lead(Trait.ENTITIES, Trait.DEFAULTS, Trait.WRAPPED, Trait.OBSERVED);
        leader.run("a", "add 1");
        var committed = (Application.Audited<?>) leader.replica.state();

        leader.run("b", "add 1");

        assertThat(committed.keys()).containsExactly("a");
    }

    @Test
    void aReplyThatNeedsTooMuchMemoryFailsOnlyItsCommand() {
        assertThatCode(() -> leader.run("a", "add 10, reply enormous")).doesNotThrowAnyException();
        assertThat(Lines.of(leader.lastReply)).contains("FOLD_THREW", "OutOfMemoryError");

        leader.run("a", "add 1");

        assertThat(leader.valueOf("a")).isOne();
    }

    @Test
    void aQueuedCommandDoesNotOvertakeAnUpgrade() {
        leader.application.upgrade = new Do("a", "add 100");
        leader.beforeDryRun = payload -> {
            leader.beforeDryRun = any -> {};
            leader.activateAheadOfQueue(1);
        };

        leader.run("a", "add 1");

        assertThat(Lines.of(leader.lastReply)).endsWith("was 100");
        assertThat(leader.valueOf("a")).isEqualTo(101);
    }

    @Test
    void aShardWhoseUpgradeHasFailedStillPausesForABackup() throws ReflectiveOperationException {
        leader = lead(Trait.ENTITIES, Trait.SHARD);
        leader.application.upgrade = new Do("a", "throw");
        leader.activate(1);
        var pause = Class.forName("io.murmuration.sharding.shard.Pauses$Pause").getDeclaredConstructors()[0];
        pause.setAccessible(true);

        leader.ask((Command<?>) pause.newInstance(new UUID(1, 1), 1L, 1_000L));

        assertThat(Lines.of(leader.lastReply)).contains("PAUSED");
        assertThat(follow()).isEqualTo(leadersHash());
    }

    @Test
    void aFailedUpgradeIsTriedAgainAndAppliedOnce() {
        leader.application.upgrade = new Do("a", "add 100, throw");
        leader.activate(1);
        leader.run("a", "add 1");
        assertThat(Lines.of(leader.lastReply)).contains("machine version 1 has failed", "on purpose");

        leader.application.removed = "throw";
        leader.pass(5_000);
        leader.run("a", "add 1");
        leader.elect();

        assertThat(leader.valueOf("a")).isEqualTo(101);
        assertThat(follow()).isEqualTo(leadersHash());
    }
}
