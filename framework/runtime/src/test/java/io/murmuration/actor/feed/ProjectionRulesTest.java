package io.murmuration.actor.feed;

import static io.murmuration.core.apply.feed.FeedOffset.NEWEST;
import static io.murmuration.core.apply.feed.FeedOffset.OLDEST;
import static io.murmuration.core.apply.feed.FeedOffset.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Feed;
import io.murmuration.core.apply.feed.EventRow;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedQuery.Presence;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

/** A current projection has every event, and no target is erased unless it can be refilled or an operator asks. */
final class ProjectionRulesTest {
    private static final FeedOffset STATE = null;
    private static final int TICKS = 40;
    private static final String REBUILD = "\"murmuration projections rebuild p --confirm bank\"";
    private static final String RESUME = "\"murmuration projections resume p --confirm bank\"";
    private static final String ACCEPT_GAP = "\"murmuration projections resume p --confirm bank --accept-gap\"";

    private ScriptedShard shard = new ScriptedShard(FeatureLevel.LATEST);
    private Letters target = new Letters();
    private FeedOffset start;
    private boolean resets = true;

    private static final class Letters implements Target<String> {
        String letters = "";
        String position = "";
        String outage;
        Predicate<Feed.Item<?>> refuses = item -> false;
        final List<String> commits = new ArrayList<>();
        boolean knowsOfEarlierWrites;
        Map<Integer, Letters> otherShards = Map.of();
        List<OtherPosition> otherNames = List.of();
        boolean superseded;

        @Override
        public List<OtherPosition> otherPositions() {
            return otherNames;
        }

        @Override
        public boolean isSuperseded(ShardLayout layout) {
            return superseded;
        }

        @Override
        public String positionOf(int otherShard) {
            return otherShards.getOrDefault(otherShard, new Letters()).position;
        }

        @Override
        public String open() throws IOException {
            if (outage != null) {
                throw new IOException(outage);
            }
            return position;
        }

        @Override
        public void expectEarlierWrites() {
            knowsOfEarlierWrites = true;
        }

        @Override
        public void write(String from, String to, boolean resets, List<Feed.Item<String>> items) throws IOException {
            if (!open().equals(from) || items.stream().anyMatch(refuses)) {
                throw new IOException("a constraint is violated");
            }
            position = to;
            superseded = false;
            letters = resets ? "" : letters;
            for (Feed.Item<String> item : items) {
                letters += item instanceof Feed.Event<?> event
                        ? event.value()
                        : item instanceof Feed.State<?> state ? state.value() : "";
            }
            commits.add(letters);
        }
    }

    private void begin(FeedOffset at, String letters) {
        start = at;
        runOn(shard);
        publish(letters);
    }

    private void runOn(ScriptedShard next) {
        shard = next;
        shard.start("n1", start, resets, target);
        shard.run(TICKS);
    }

    private void publish(String letters) {
        shard.publish(letters);
        shard.run(TICKS);
    }

    /** Restores a backup after the target has got more. */
    private void undo(String letters) {
        ScriptedShard restored = shard.restored();
        publish(letters);
        runOn(restored);
    }

    private void overtake(String letters) {
        shard.crash();
        shard.publish(letters);
        shard.dropEvents();
        runOn(shard);
    }

    private void request(CompletableFuture<Void> request) {
        shard.run(TICKS);
        assertThat(request).isDone();
        request.join();
    }

    private void rebuild() {
        request(shard.admin().change(Projections.Change.REBUILD, "p", 0));
    }

    private void resume(boolean acceptsGap) {
        request(shard.admin().resume("p", 0, acceptsGap));
    }

    private void assertCurrent(String letters) {
        assertThat(shard.isCurrent()).as("%s", shard.record()).isTrue();
        assertThat(target.letters).isEqualTo(letters);
    }

    private void assertStopped(String letters, String... commands) {
        assertThat(target.letters).isEqualTo(letters);
        assertThat(Stream.of(REBUILD, RESUME, ACCEPT_GAP).filter(shard.record().failure()::contains))
                .as("%s", shard.record())
                .containsExactly(commands);
    }

    private void atBothLevels(Runnable script) {
        for (int level : List.of(FeatureLevel.CHECKED_REPLAY, FeatureLevel.LATEST)) {
            shard = new ScriptedShard(level);
            target = new Letters();
            script.run();
        }
    }

    @Test
    void aHeldProjectionGivesUpItsShardAndNeitherWritesNorResetsUntilItsRelease() {
        begin(START, "ab");
        shard.start("client", start, resets, target);
        shard.held = true;
        shard.run(2);
        assertThat(shard.record().node()).isEmpty();
        int commits = target.commits.size();

        publish("cd");
        rebuild();

        assertThat(target.commits).hasSize(commits);
        assertThat(shard.record().node()).isEmpty();
        assertThat(shard.logged).noneMatch(line -> line.getLevel() == Level.WARN);
        shard.held = false;
        shard.run(TICKS);
        assertCurrent("abcd");
    }

    @Test
    void aProjectionThatHasNeverRunDoesNotStartDuringAHold() {
        shard.held = true;
        begin(START, "ab");
        assertThat(target.commits).isEmpty();
        assertThat(shard.logged).isEmpty();

        shard.held = false;
        shard.run(TICKS);
        assertCurrent("ab");
    }

    @Test
    void aClaimThatIsLoggedAfterTheHoldIsDeclined() {
        String claim = Projections.Change.REPORT.of(ProjectionRecord.absent("p").ownedBy("late/n2"));

        assertThat(shard.feed.projections().apply(claim, 1, 0, 0, true)).isInstanceOf(ClientRpc.Reply.Declined.class);
    }

    @Test
    void anOwnerThatHasNotReadItsRecordLatelyStartsNoWrite() {
        begin(START, "ab");
        shard.recordIsUnreachable = true;
        shard.held = true;
        shard.run(12);

        publish("cd");

        assertThat(target.letters).isEqualTo("ab");
        shard.recordIsUnreachable = false;
        shard.held = false;
        shard.run(TICKS);
        assertCurrent("abcd");
    }

    @Test
    void eachCommitHasWholeEntriesHoweverManyPagesTheyFill() {
        atBothLevels(() -> {
            for (int keyBytes : List.of(1, 1, 50_000, 1, 100_000, 20_000, 1)) {
                shard.publishTogether("abcde.", keyBytes);
            }
            shard.publishTogether("x".repeat(3_000) + ".", 1);
            begin(START, "");

            assertCurrent(shard.state);
            assertThat(target.commits).allMatch(letters -> letters.isEmpty() || letters.endsWith("."));
        });
    }

    @Test
    void aRefusedEventHoldsBackItsWholeEntryAndNoEarlierOne() {
        for (int keyBytes : List.of(1, 100_000)) {
            atBothLevels(() -> {
                target.refuses = item ->
                        item instanceof Feed.Event<?> event && event.value().equals("X");
                List.of("ab", "cd", "efghXi", "jk").forEach(entry -> shard.publishTogether(entry, keyBytes));
                begin(START, "");
                assertThat(target.letters).isEqualTo("abcd");
                assertThat(shard.record().failure()).contains("The event 5-");
                assertThat(shard.record().notes().refused()).isTrue();
                assertThat(shard.largeEntries.availablePermits()).isOne();

                target.refuses = item -> false;
                shard.run(TICKS);
                assertCurrent("abcdefghXijk");
            });
        }
    }

    @Test
    void aPositionInsideAnEntryIsFollowedByTheRestOfIt() {
        shard.publishTogether("a", 1);
        begin(START, "");
        shard.crash();
        FeedOffset before = shard.feed.end();
        shard.publishTogether("bcd", 1);
        byte[] row = shard.feed.read(new FeedQuery.ReadEvents(before, 0)).rows().get(0);
        target.position = target.position.replace(
                before.toString(), new FeedOffset(2, EventRow.of(row).history()).toString());
        target.letters = "ab";
        target.commits.clear();

        runOn(shard);

        assertThat(target.commits).containsExactly("abcd");
    }

    @Test
    void aLargeEntryWaitsUntilOtherShardsHaveWrittenTheirs() {
        begin(START, "");
        shard.largeEntries.acquireUninterruptibly();
        shard.publishTogether("abcdef", 100_000);
        shard.run(3);
        assertThat(target.letters).isEmpty();

        shard.largeEntries.release();
        shard.run(TICKS);

        assertCurrent("abcdef");
        assertThat(shard.largeEntries.availablePermits()).isOne();
    }

    @Test
    void undoneEventsOutlastTheRetention() {
        atBothLevels(() -> {
            begin(STATE, "ab");
            undo("X");
            assertStopped("abX", REBUILD, RESUME);
            overtake("cde");
            assertStopped("abX", REBUILD, ACCEPT_GAP);
            rebuild();
            assertCurrent("abcde");
        });
    }

    @Test
    void eventsThatOldCopiesHaveUndoneOutlastTheRetention() {
        atBothLevels(() -> {
            begin(STATE, "ab");
            ScriptedShard copy = shard.copied();
            publish("X");
            runOn(copy);
            assertStopped("abX", REBUILD, ACCEPT_GAP);
            overtake("cde");
            assertStopped("abX", REBUILD, ACCEPT_GAP);
            assertThat(shard.record().failure()).contains("undone");
            rebuild();
            assertCurrent("abcde");
        });
    }

    @Test
    void aRemoteProjectionThatOutlivesTheReturnOfOldCopiesStaysStopped() {
        shard.start("client", STATE, true, target);
        publish("ab");
        ScriptedShard copy = shard.copied();
        publish("X");
        shard.putBack(copy);
        shard.run(TICKS);
        assertStopped("abX", REBUILD, ACCEPT_GAP);
        shard.publish("cde");
        shard.dropEvents();
        shard.run(TICKS);
        assertStopped("abX", REBUILD, ACCEPT_GAP);
        rebuild();
        assertCurrent("abcde");
    }

    @Test
    void anOvertakenTargetThatIsPastItsLastReportIsSaidToBeUnverified() {
        begin(START, "ab");
        ScriptedShard copy = shard.copied();
        publish("X");
        copy.publish("cde");
        copy.dropEvents();
        runOn(copy);
        assertStopped("abX", ACCEPT_GAP);
        assertThat(shard.record().failure()).contains("old copies");

        resume(true);
        overtake("f");
        assertThat(shard.record().failure()).contains("fallen behind").doesNotContain("old copies");
    }

    @Test
    void anOwnerThatDiesBeforeItsReportDoesNotPreventTheRefill() {
        begin(STATE, "a");
        shard.publish("b");
        while (target.letters.equals("a")) {
            shard.run(1);
        }
        assertThat(shard.record().count()).isOne();
        overtake("c");
        assertCurrent("abc");
    }

    @Test
    void undoneEventsAreKeptIfTheFeedTurnsOverBeforeTheProjectionStarts() {
        atBothLevels(() -> {
            begin(STATE, "ab");
            ScriptedShard restored = shard.restored();
            publish("X");
            restored.publish("cde");
            restored.dropEvents();
            restored.publish("f");
            runOn(restored);
            assertStopped("abX", REBUILD, ACCEPT_GAP);
            assertThatThrownBy(() -> resume(false)).hasMessageContaining(ACCEPT_GAP);
            resume(true);
            assertCurrent("abXf");
        });
    }

    @Test
    void anOffsetNamesItsHistoryAfterItsEventIsGone() {
        shard.publish("a");
        FeedOffset shared = shard.feed.end();
        ScriptedShard restored = shard.restored();
        ScriptedShard sibling = shard.restored();
        ScriptedShard unrelated = new ScriptedShard(FeatureLevel.LATEST);
        Stream.of(shard, restored, sibling, unrelated).forEach(each -> each.publish("b"));
        FeedOffset own = restored.feed.end();
        restored.publish("cd");
        restored.dropEvents();

        assertThat(Stream.of(START, shared, own, shard.feed.end(), sibling.feed.end(), unrelated.feed.end()))
                .map(offset ->
                        restored.feed.read(new FeedQuery.ReadEvents(offset, 0)).presence())
                .containsExactly(
                        Presence.TRIMMED,
                        Presence.TRIMMED,
                        Presence.TRIMMED,
                        Presence.LOST,
                        Presence.LOST,
                        Presence.LOST);
    }

    @Test
    void aRestoredProjectionIsCurrentOnlyAfterItHasSeenItsTarget() {
        begin(STATE, "ab");
        ScriptedShard restored = shard.restored();
        assertThat(restored.isCurrent()).isFalse();
        runOn(restored);
        assertCurrent("ab");
    }

    @Test
    void resumingDeliversTheEventsSinceEachRestoreOfOneBackup() {
        atBothLevels(() -> {
            begin(START, "ab");
            shard.dropEvents();
            publish("c");
            ScriptedShard again = shard.restored();
            undo("XY");
            publish("d");
            assertStopped("abcXY", RESUME);
            resume(false);
            assertCurrent("abcXYd");
            runOn(again);
            publish("ef");
            resume(false);
            assertCurrent("abcXYdef");
        });
    }

    @Test
    void resumingReachesBackOverSeveralRestoresAndALaggingReport() {
        begin(START, "a");
        shard.publish("b");
        ScriptedShard first = shard.restored();
        publish("X");
        first.publish("cd");
        runOn(first.restored());
        resume(false);
        assertCurrent("abXcd");
    }

    @Test
    void aLaterBackupDoesNotRepeatWhatTheTargetHasKept() {
        for (String between : List.of("", "Y")) {
            shard = new ScriptedShard(FeatureLevel.LATEST);
            target = new Letters();
            begin(START, "a");
            ScriptedShard earlier = shard.restored();
            publish("bc");
            ScriptedShard later = shard.restored();
            runOn(earlier);
            resume(false);
            publish(between);
            runOn(later);
            publish("d");
            resume(false);
            assertCurrent("abc" + between + "d");
        }
    }

    @Test
    void returningFromTwoImportsRepeatsNoEvent() {
        begin(START, "ab");
        ScriptedShard original = shard.restored();
        for (String letters : List.of("X", "")) {
            runOn(ScriptedShard.imported(""));
            resume(false);
            publish(letters);
        }
        runOn(original);
        resume(false);
        publish("c");
        assertCurrent("abXc");
    }

    @Test
    void anIdleProjectionNoticesTheWritesOfAPredecessor() {
        begin(START, "a");
        ScriptedShard predecessor = shard;
        runOn(shard.restored());
        predecessor.publish("X");
        predecessor.run(TICKS);
        shard.run(TICKS);
        assertStopped("aX", REBUILD, RESUME);
    }

    @Test
    void deletingTheOffsetOfAStoppedShardErasesNothing() {
        begin(STATE, "a");
        undo("X");
        target.position = "";
        shard.run(TICKS);
        assertStopped("aX", REBUILD, ACCEPT_GAP);
        rebuild();
        assertCurrent("a");

        runOn(ScriptedShard.imported("b"));
        target.position = "";
        shard.run(TICKS);
        assertStopped("a", REBUILD, ACCEPT_GAP);
    }

    @Test
    void theOldestEventIsNotDroppedSilentlyWhileTheTargetIsDown() {
        shard.publish("a");
        target.outage = "down";
        begin(OLDEST, "");
        shard.dropEvents();
        target.outage = null;
        publish("b");
        assertStopped("", ACCEPT_GAP);
    }

    @Test
    void resumingAllShardsLeavesAPendingRebuild() {
        shard.shards = 2;
        begin(STATE, "a");
        undo("X");
        shard.crash();
        rebuild();
        request(shard.admin().resume("p", -1, false));
        runOn(shard);
        assertCurrent("a");
    }

    @Test
    void aTargetThatWasRebuiltFromAnEarlierBackupMayLackEvents() {
        begin(START, "a");
        ScriptedShard earlier = shard.restored();
        publish("b");
        ScriptedShard later = shard.restored();
        runOn(earlier);
        rebuild();
        publish("XY");
        runOn(later);
        assertStopped("aXY", REBUILD, ACCEPT_GAP);
        rebuild();
        assertCurrent("ab");
    }

    @Test
    void aRequestToResumeWaitsForTheProjectionButEndsWithARestore() {
        begin(START, "a");
        ScriptedShard first = shard.restored();
        publish("X");
        shard = first;
        resume(false);
        ScriptedShard second = shard.restored();
        runOn(first);
        publish("Y");
        assertCurrent("aXY");
        runOn(second);
        assertStopped("aXY", REBUILD, RESUME);
    }

    @Test
    void theStateOfAnotherServiceIsNeitherTrustedNorErased() {
        begin(STATE, "");
        ScriptedShard fresh = new ScriptedShard(FeatureLevel.LATEST);
        fresh.state = "fresh";
        for (ScriptedShard next : List.of(fresh, ScriptedShard.imported("trial"), ScriptedShard.imported("real"))) {
            String before = target.letters;
            runOn(next);
            assertStopped(before, REBUILD, ACCEPT_GAP);
            rebuild();
            assertCurrent(next.state);
        }
    }

    @Test
    void anOwnerThatDiesAfterItsFirstWriteRaisesNoAlarm() {
        shard.state = "a";
        shard.start("n1", STATE, true, target);
        while (target.position.isEmpty()) {
            shard.run(1);
        }
        assertThat(shard.isCurrent()).isFalse();
        shard.crash();
        runOn(shard);
        assertCurrent("a");
    }

    @Test
    void theEventsOfAnImportedServiceAreAddedToTheTarget() {
        target.letters = "old";
        shard = ScriptedShard.imported("trial");
        begin(START, "X");
        runOn(ScriptedShard.imported("real"));
        publish("ab");
        resume(false);
        assertCurrent("oldXab");
    }

    @Test
    void aTargetOfAnotherNumberOfShardsNeedsANewName() {
        shard.shards = 3;
        begin(STATE, "a");
        runOn(ScriptedShard.imported("b"));
        assertThat(shard.record().failure()).contains("new name", "First empty its tables");
        assertThatThrownBy(this::rebuild).hasMessageContaining("new name");
        assertThatThrownBy(() -> resume(true)).hasMessageContaining("new name");
        assertStopped("a");
    }

    /** Gives the target these events under the name "old". */
    private void writeUnderOldName(String letters) {
        shard.publish(letters);
        target.letters += letters;
        target.otherNames = List.of(new Target.OtherPosition("old", 0, "0 " + shard.feed.end() + " " + shard.shards));
    }

    @Test
    void aNewNameWritesNothingBesideAnotherThatTheNodeDoesNotRun() {
        for (FeedOffset at : Arrays.asList(START, OLDEST, NEWEST, STATE)) {
            for (boolean declared : at == null ? List.of(true) : List.of(true, false)) {
                shard = new ScriptedShard(FeatureLevel.LATEST);
                target = new Letters();
                resets = declared;
                writeUnderOldName("ab");

                begin(at, "c");

                assertStopped("ab", RESUME);
                assertThat(target.commits).isEmpty();
                assertThat(shard.record().failure())
                        .contains("under the name old", "\"murmuration projections forget p --confirm bank\"");
                target.letters = "";
                resume(false);
                assertCurrent(NEWEST.equals(at) ? "c" : "abc");
            }
        }
    }

    @Test
    void aRebuildUnderANewNameDiscardsWhatTheOldOneHasWritten() {
        writeUnderOldName("ab");
        begin(START, "c");

        rebuild();

        assertCurrent("abc");
        assertThat(target.knowsOfEarlierWrites).isTrue();
    }

    @Test
    void aNewProjectionBeginsBesideOneThatTheNodeRuns() {
        writeUnderOldName("ab");
        target.letters = "";
        shard.siblings.add("old");

        begin(START, "c");

        assertCurrent("abc");
        assertThat(shard.logged).noneMatch(line -> line.getLevel() == Level.WARN);
    }

    @Test
    void aNewProjectionNeedsNoOperatorIfTheNodeStartsTheOtherLater() {
        resets = false;
        writeUnderOldName("a");
        target.letters = "";
        shard.dropEvents();
        shard.publish("b");
        begin(OLDEST, "");

        shard.siblings.add("old");
        publish("c");

        assertCurrent("bc");
    }

    @Test
    void aRenamedProjectionStopsAfterARestoreAndAfterItsEventsWereDropped() {
        shard.publish("a");
        ScriptedShard restored = shard.restored();
        writeUnderOldName("X");
        ScriptedShard original = shard;
        start = START;
        runOn(restored);
        assertStopped("X", RESUME);

        original.publish("b");
        original.dropEvents();
        runOn(original);
        assertStopped("X", ACCEPT_GAP);
        assertThat(shard.record().failure()).contains("under the name old");
    }

    @Test
    void aShardWithoutEventsStopsWithTheOtherShardsOfARenamedProjection() {
        shard.shards = 2;
        writeUnderOldName("a");
        ScriptedShard empty = new ScriptedShard(FeatureLevel.LATEST);
        empty.shards = 2;
        empty.number = 1;
        empty.firstShard = shard;
        start = START;

        runOn(empty);

        assertStopped("a", RESUME);
    }

    @Test
    void aNewNameContinuesInTheTargetAfterAResharding() {
        for (int shards : List.of(1, 2)) {
            shard = new ScriptedShard(FeatureLevel.LATEST);
            shard.shards = shards;
            target = new Letters();
            writeUnderOldName("ab");
            shard = ScriptedShard.resharded("ab");

            begin(OLDEST, "c");

            assertCurrent("abc");
        }
    }

    @Test
    void aTargetThatAnotherLayoutHasWrittenSinceNeedsADecision() {
        begin(STATE, "a");
        target.superseded = true;
        shard.run(TICKS);
        publish("b");
        assertStopped("a", REBUILD, RESUME);
        assertThat(shard.record().failure()).contains("another number of shards", "empty them");
        resume(false);
        assertCurrent("ab");

        target.superseded = true;
        shard.run(TICKS);
        resume(false);
        assertThat(target.superseded).as("without an event to write").isFalse();

        target.superseded = true;
        overtake("c");
        assertStopped("ab", REBUILD, ACCEPT_GAP);
        rebuild();
        assertCurrent("abc");
    }

    @Test
    void oneCommandResumesFromABackupThatPrecedesAResharding() {
        begin(START, "a");
        ScriptedShard restored = shard.restored();
        publish("X");
        target.superseded = true;
        runOn(restored);
        publish("b");
        assertStopped("aX", REBUILD, RESUME);
        assertThat(shard.record().failure()).contains("another number of shards");

        resume(false);

        assertCurrent("aXb");
    }

    @Test
    void aReshardingIsNotBlamedOnTheRetention() {
        shard = ScriptedShard.resharded("a");
        begin(START, "b");
        assertStopped("", ACCEPT_GAP);
        assertThat(shard.record().failure())
                .contains("resharding", "Feed.OLDEST")
                .doesNotContain("retention");

        shard.crash();
        begin(OLDEST, "c");
        assertCurrent("bc");
    }

    @Test
    void theStateFromBeforeAnEditIsNeitherCurrentNorErased() {
        begin(STATE, "ab");
        ScriptedShard file = shard;
        file.state = "b";
        file.add(FeedLoader.edited("p", file.feed.end()));
        runOn(file.restored());
        runOn(shard.restored());
        assertStopped("ab", REBUILD, ACCEPT_GAP);
        assertThatThrownBy(() -> resume(false)).hasMessageContaining("edited export");
        resume(true);
        assertCurrent("ab");

        runOn(file.restored());
        rebuild();
        assertCurrent("b");

        target = new Letters();
        runOn(file.restored());
        assertCurrent("b");
    }

    /** Fills shard 0 of two on a node, imports three shards, and continues with the added one. */
    private void addShardAfterRehearsal(boolean storesLayout) {
        shard.shards = 2;
        shard.start("n1", STATE, true, target);
        publish("X");
        if (!storesLayout) {
            target.position = "0 " + shard.feed.end();
        }
        ScriptedShard first = ScriptedShard.imported("a");
        first.shards = 3;
        first.start("n1", STATE, true, target);
        ScriptedShard added = ScriptedShard.imported("c");
        added.shards = 3;
        added.number = 2;
        added.firstShard = first;
        Letters rehearsed = target;
        target = new Letters();
        target.otherShards = Map.of(0, rehearsed);
        runOn(added);
    }

    @Test
    void anAddedShardWritesNothingBesideTheDataOfFewerShards() {
        addShardAfterRehearsal(true);
        assertStopped("");
        assertThat(shard.record().failure()).contains("new name");

        target.otherShards = Map.of();
        shard.run(TICKS);
        assertThat(target.letters).as("after only the offsets were deleted").isEmpty();
    }

    @Test
    void aTargetOfAnotherPartitionRuleIsNotWritten() {
        for (String node : List.of("n1", "client")) {
            for (List<String> rules : List.of(List.of("", "/"), List.of("/", ""), List.of("/", ":"))) {
                target = new Letters();
                runPartitioned(node, 2, rules.get(0), "a");
                assertCurrent("a");
                runPartitioned(node, 2, rules.get(1), "b");
                assertStopped("a");
                assertThat(shard.record().failure()).contains("partition rule", "new name");
            }
        }
    }

    @Test
    void aPositionNamesTheRuleOnlyIfThatPlacesEntities() {
        runPartitioned("n1", 1, "/", "a");
        assertThat(target.position).endsWith(" 1");
        target = new Letters();
        runPartitioned("client", 2, "/", "a");
        assertThat(target.position).endsWith(" 2-p2f");
        shard.crash();
        shard.publish("b");
        shard.start("n1", STATE, true, target);
        shard.run(TICKS);
        assertCurrent("ab");
    }

    private void runPartitioned(String node, int shards, String separator, String state) {
        var entities = Entities.startingFrom("", ScriptedShard.Unused.class, command -> "k")
                .on(ScriptedShard.Unused.class, (entity, command, meta) -> Applied.of(entity));
        shard = ScriptedShard.imported(state);
        shard.shards = shards;
        shard.machine = (separator.isEmpty() ? entities : entities.partitionedAt(separator.charAt(0))).build();
        shard.start(node, STATE, true, target);
        shard.run(TICKS);
    }

    @Test
    void anAddedShardWaitsForTheFirstIfPositionsLackTheNumberOfShards() {
        addShardAfterRehearsal(false);
        assertThat(target.letters).isEmpty();
        assertThat(shard.record().failure()).isEmpty();
        shard.firstShard.run(TICKS);
        shard.run(TICKS);
        assertThat(target.letters).isEmpty();
        assertThat(shard.record().failure()).contains("waits for shard 0");

        var rebuilt = shard.firstShard.admin().change(Projections.Change.REBUILD, "p", 0);
        shard.firstShard.run(TICKS);
        request(rebuilt);
        assertCurrent("c");
    }

    @Test
    void aRemovedShardIsNoticedIfPositionsLackTheNumberOfShards() {
        shard.shards = 2;
        begin(STATE, "X");
        target.position = "0 " + shard.feed.end();
        target.otherShards = Map.of(1, target);
        runOn(ScriptedShard.imported("a"));
        assertStopped("X");
        assertThatThrownBy(this::rebuild).hasMessageContaining("new name");
    }

    @Test
    void anImportedRecordAnnouncesTheRefillButTrustsNoOffset() {
        ScriptedShard file = new ScriptedShard(FeatureLevel.CHECKED_REPLAY);
        file.publish("a");
        file.add(FeedLoader.unverified("p", file.feed.end()));
        file.publish("bc");
        file.dropEvents();
        begin(STATE, "aX");
        runOn(file.restored());
        assertStopped("aX", REBUILD, ACCEPT_GAP);

        target = new Letters();
        runOn(file.restored());
        assertCurrent("abc");
        assertThat(target.knowsOfEarlierWrites).isTrue();
    }

    @Test
    void aSkippedResetIsLoggedOnceAndOnlyIfOneWasDeclared() {
        for (boolean declared : List.of(true, false)) {
            resets = declared;
            shard = ScriptedShard.imported("a");
            target = new Letters();
            begin(START, "b");
            shard.crash();
            runOn(shard);
            assertThat(shard.logged)
                    .filteredOn(line -> line.getLevel() == Level.WARN)
                    .hasSize(declared ? 1 : 0)
                    .allMatch(line -> line.getMessage().contains("starts without a reset"));
        }
    }

    @Test
    void aRemoteClientStoresTheLayoutToo() {
        shard.start("client", START, true, target);
        publish("a");
        assertThat(target.position).isEqualTo("0 " + shard.feed.end() + " 1");
    }

    @Test
    void aStoredPositionWithoutALayoutIsContinuedAndGainsOne() {
        begin(START, "a");
        shard.crash();
        target.position = "0 " + shard.feed.end();
        begin(START, "b");
        assertCurrent("ab");
        assertThat(target.position).isEqualTo("0 " + shard.feed.end() + " 1");
    }

    @Test
    void anOvertakenProjectionRefillsItsTargetAfterAnOutageOrARestore() {
        atBothLevels(() -> {
            begin(STATE, "a");
            target.outage = "down";
            publish("b");
            target.outage = null;
            overtake("c");
            assertCurrent("abc");
            shard.publish("d");
            shard.dropEvents();
            runOn(shard.restored());
            assertCurrent("abcd");
        });
    }

    @Test
    void aTargetThatHasRefusedAnEventIsNotReset() {
        begin(STATE, "a");
        target.refuses = Feed.Event.class::isInstance;
        publish("b");
        overtake("c");
        assertStopped("a", REBUILD, ACCEPT_GAP);
        assertThat(shard.record().failure()).contains("a constraint is violated");
    }

    @Test
    void theResetFollowsOnceTheTargetTakesTheRefusedEvent() {
        begin(STATE, "a");
        target.refuses = Feed.Event.class::isInstance;
        publish("b");
        shard.start("n2", STATE, true, target);
        shard.publish("c");
        shard.dropEvents();
        shard.run(TICKS);
        target.refuses = item -> false;
        shard.run(TICKS);
        assertCurrent("abc");
    }

    @Test
    void aRefusalInTheFirstPageRollsTheAutomaticResetBack() {
        begin(STATE, "a");
        target.refuses = Feed.StateEnd.class::isInstance;
        overtake("b");
        assertThat(target.letters).isEqualTo("a");
        target.refuses = item -> false;
        shard.run(TICKS);
        assertCurrent("ab");
    }

    @Test
    void theNewestEventIsThatOfTheStartOrRebuildWhileTheTargetIsDown() {
        shard.publish("a");
        target.outage = "down";
        begin(NEWEST, "bc");
        assertThat(shard.record().count()).isEqualTo(1);
        shard.crash();
        target.outage = null;
        runOn(shard);
        assertCurrent("bc");

        target.outage = "down";
        rebuild();
        publish("d");
        target.outage = null;
        publish("e");
        assertCurrent("de");
    }

    @Test
    void eventsThatAreDroppedAfterTheStartAreAGap() {
        target.outage = "down";
        begin(OLDEST, "a");
        target.outage = null;
        overtake("b");
        publish("c");
        assertStopped("", ACCEPT_GAP);
        resume(true);
        assertCurrent("c");
    }

    @Test
    void aFirstStartKeepsWhatItCannotRefill() {
        target.letters = "old";
        shard.publish("a");
        shard.dropEvents();
        shard.publish("b");
        begin(OLDEST, "c");
        assertCurrent("oldbc");
        assertThat(shard.record().notes().loadsState()).isFalse();
    }

    @Test
    void aTargetWithoutItsOffsetIsErasedOnlyIfItCanBeRefilled() {
        begin(OLDEST, "a");
        assertThat(target.knowsOfEarlierWrites).isFalse();
        target.position = "";
        publish("b");
        assertCurrent("ab");
        assertThat(target.knowsOfEarlierWrites).isTrue();

        rebuild();
        shard.dropEvents();
        publish("c");
        target.position = "";
        publish("d");
        assertStopped("abc", ACCEPT_GAP);
        resume(true);
        assertCurrent("abcd");
    }

    @Test
    void aTargetWithoutOffsetAndResetGetsNoEventTwice() {
        resets = false;
        begin(START, "a");
        target.position = "";
        publish("b");
        assertStopped("a", ACCEPT_GAP);
    }

    @Test
    void resumingEndsARebuildThatHasBecomeImpossible() {
        begin(START, "a");
        shard.crash();
        rebuild();
        shard.dropEvents();
        begin(START, "b");
        assertStopped("a", ACCEPT_GAP);
        resume(true);
        assertCurrent("ab");
    }

    @Test
    void theFirstErrorOutlastsLaterOnesAndTakeovers() {
        begin(START, "a");
        shard.start("n2", START, true, target);
        target.outage = "the disk is full";
        publish("b");
        target.outage = "the pool has timed out";
        shard.run(2 * TICKS);
        assertThat(shard.record().failure()).containsOnlyOnce("disk is full").containsOnlyOnce("timed out");
    }

    @Test
    void anIdleProjectionSeldomWakesItsShardAndStillFailsOver() {
        begin(START, "a");
        shard.start("n2", START, true, target);
        shard.run(TICKS);
        shard.linearizableReads = 0;
        shard.run(600);
        assertThat(shard.linearizableReads).isEqualTo(2);

        shard.publish("b");
        shard.run(TICKS);
        assertThat(shard.record().node()).isEqualTo("n1");
        shard.crash();
        shard.publish("c");
        shard.run(12);
        assertCurrent("abc");

        shard.start("client", START, true, target);
        shard.run(TICKS);
        shard.crash();
        shard.publish("d");
        shard.run(22);
        assertCurrent("abcd");
    }
}
