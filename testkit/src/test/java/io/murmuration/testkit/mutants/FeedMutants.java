package io.murmuration.testkit.mutants;

import static io.murmuration.testkit.mutants.SimulatorTrial.FEED;
import static io.murmuration.testkit.mutants.SimulatorTrial.SHARDS;

import java.util.List;

/** Bugs in the feed and its projections. */
final class FeedMutants {
    private static final String SOURCE = "feed";

    private FeedMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("skipped event", SOURCE, "a projection misses a change")
                        .patch(
                                "actor/feed/ProjectionWorker.java",
                                "pending.add(items,",
                                "pending.add(items.subList(items.size() / 8, items.size()),")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("EVENT_ONCE")
                        .from(2),
                Mutant.of("batch is cut inside an entry", SOURCE, "a target holds half a transfer")
                        .patch("actor/feed/PendingItems.java", "!(page.get(at) instanceof Feed.Event<E>)", "true")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("WHOLE_ENTRIES"),
                Mutant.of("retention cuts an entry", SOURCE, "the oldest events are half a transfer")
                        .patch("core/apply/feed/FeedRows.java", "if (begins && (", "if ((")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("WHOLE_ENTRIES"),
                Mutant.of("doubled event", SOURCE, "a commit whose answer was lost is repeated")
                        .patch("actor/feed/ProjectionWorker.java", "written(stored);", "adopt(stored); proceed();")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("EVENT_ONCE")
                        .from(3),
                Mutant.of("trimmed offset continues", SOURCE, "a consumer has a silent gap")
                        .patch(
                                "actor/feed/FeedCursor.java",
                                "page.presence() != Presence.RETAINED",
                                "page.presence() == Presence.LOST")
                        .patch("actor/feed/ProjectionPlanner.java", "TRIMMED -> overtaken", "TRIMMED -> retained")
                        .withFaults(FEED + "CRASH")
                        .caughtBy("EVENT_ONCE")
                        .from(17),
                Mutant.of("lost offset continues", SOURCE, "a consumer mixes two histories")
                        .patch(
                                "actor/feed/FeedCursor.java",
                                "page.presence() != Presence.RETAINED",
                                "page.presence() == Presence.TRIMMED")
                        .patch("actor/feed/ProjectionPlanner.java", "LOST -> foreign", "LOST -> retained")
                        .withFaults(SHARDS + FEED + "RESTORE_BACKUP,LOST_MAJORITY")
                        .caughtBy("EVENT_ONCE"),
                Mutant.of("state gets a later offset", SOURCE, "the events during its encoding are missed")
                        .patch(
                                "actor/driver/FeedDriver.java",
                                "StateScan.of(whole, offset, holder)",
                                "StateScan.of(whole, feed.end(), holder)")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("EVENT_ONCE")
                        .from(10),
                Mutant.of("feed keeps its end after a snapshot", SOURCE, "replicas number events differently")
                        .patch("core/apply/AppliedState.java", "feed.restored();", "")
                        .withFaults(FEED + "CUT")
                        .caughtBy("NO_FALSE_ALARM", "EVENT_ONCE", "TABLE_INTACT")
                        .from(30),
                Mutant.of("state is loaded without a reset", SOURCE, "a rebuilt projection counts twice")
                        .patch("actor/feed/ProjectionWorker.java", "boolean first = resets;", "boolean first = false;")
                        .withFaults(FEED + "LOSS")
                        .caughtBy("EVENT_ONCE"),
                Mutant.of("idle projection trusts its target", SOURCE, "it keeps the events of a lost history")
                        .patch("actor/feed/ProjectionWorker.java", "++emptyPages % EMPTY_PAGES_PER_CHECK == 0", "false")
                        .caughtByUnitTest(ProjectionMutants.RULES + "anIdleProjectionNoticesTheWritesOfAPredecessor"),
                Mutant.of(
                                "idle shard keeps an owner that is gone",
                                SOURCE,
                                "no node notices that a restore has lost events")
                        .patch("actor/feed/ProjectionRunner.java", "unchangedTicks >= IDLE_TAKEOVER_TICKS", "false")
                        .caughtByUnitTest("io.murmuration.actor.feed.ProjectionRunnerTest"
                                + "#onlyTheLeaderTakesOverAnIdleShardAndNotAtOnce"));
    }
}
