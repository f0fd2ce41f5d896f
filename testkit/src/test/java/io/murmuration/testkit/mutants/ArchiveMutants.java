package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in feeds, projections and archives. */
final class ArchiveMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("skipped event", "feed", "a projection misses a change")
                    .patch(
                            "actor/feed/ProjectionWorker.java",
                            "pending.add(items,",
                            "pending.add(items.subList(items.size() / 8, items.size()),")
                    .withFaults(SimulatorTrial.FEED + "LOSS")
                    .caughtBy(Invariant.EVENT_ONCE),
            Mutant.of("batch is cut inside an entry", "feed", "a target holds half a transfer")
                    .patch("actor/feed/PendingItems.java", "!(page.get(at) instanceof Feed.Event<E>)", "true")
                    .withFaults(SimulatorTrial.FEED + "LOSS")
                    .caughtBy(Invariant.WHOLE_ENTRIES),
            Mutant.of("lost offset resets", "projections", "undone events are erased")
                    .patch("actor/feed/ProjectionPlanner.java", "LOST -> foreign(offset)", "LOST -> refill(\"\")")
                    .withFaults(SimulatorTrial.SHARDS + SimulatorTrial.FEED + "RESTORE_BACKUP,LOST_MAJORITY")
                    .caughtBy(Invariant.TARGET_KEPT),
            Mutant.of(
                            "fork at the new index",
                            "continuous backup",
                            "a second undo brings the first mistake back unannounced")
                    .patch(
                            "core/model/storage/SuccessorRecords.java",
                            "new Fork(group, last)",
                            "new Fork(group, new EntryId(last.index() + 1_000, last.term() + 1_000))")
                    .withFaults(SimulatorTrial.ARCHIVE + "RESTORE_BACKUP")
                    .caughtBy(Invariant.RESTORABLE),
            Mutant.of("cut by timestamps alone", "continuous backup", "a restore keeps a credit without its debit")
                    .patch("data/archive/Cut.java", "|| !hasCause(next, logs)", "")
                    .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                    .caughtBy(Invariant.CUT_CLOSED),
            Mutant.of(
                            "cut trusts a clock that is ahead",
                            "continuous backup",
                            "a restore lacks what was acknowledged long before")
                    .patch("data/archive/Cut.java", "next.index() > lowest && ", "")
                    .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                    .caughtBy(Invariant.CUT_IN_TIME),
            Mutant.of("list drops results", "continuous backup", "an entity waits for a result for ever")
                    .patch(
                            "data/archive/LaterEffects.java",
                            "source, outcome, timeMillis, result)",
                            "source, outcome, timeMillis, null)")
                    .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                    .caughtBy(Invariant.LISTED_OUTCOMES),
            Mutant.of(
                            "stored pins end with the first renewal",
                            "continuous backup",
                            "a restart causes a gap in another archive")
                    .patch(
                            "core/log/ArchivePins.java",
                            "boolean known =",
                            "pins.values().removeIf(pin -> pin.renewedAt() == startedAt); boolean known =")
                    .patch(
                            "core/log/ArchivePins.java",
                            "recovered = PinNoted.NONE;",
                            "recovered = PinNoted.NONE; startedAt = now;")
                    .patch(
                            "core/log/ArchivePins.java",
                            "private long unwantedSince;",
                            "private long unwantedSince, startedAt;")
                    .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                    .caughtBy(Invariant.ARCHIVE_FOLLOWS),
            Mutant.of("restore skips entries", "continuous backup", "acknowledged commands are missing")
                    .patch(
                            "data/archive/LogReplay.java",
                            "state.fold(entry, null);",
                            "state.fold(entry.index() % 16 != 0 ? entry : new Entry(entry.id(), entry.timeMillis(),"
                                    + " new io.murmuration.core.model.Payload.NoOp()), null);")
                    .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                    .caughtBy(Invariant.RESTORED_STATE));

    private ArchiveMutants() {}
}
