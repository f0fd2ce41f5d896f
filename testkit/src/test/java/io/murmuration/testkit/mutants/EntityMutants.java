package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in entities, their tables and their logged results. */
final class EntityMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("logged entry folded again", "logged results", "a deployment changes the past")
                    .patch(
                            "core/apply/AppliedState.java",
                            "known != null ? known :",
                            "known != null ? known : next.command() != null ? evaluate(next) :")
                    .withFaults(SimulatorTrial.DICE + "LOSS")
                    .caughtBy(Invariant.LOGGED_RESULT),
            Mutant.of("ledger transfer half applied", "ledger", "a trial balance is not zero")
                    .patch("machine/EntityFold.java", "rows.rollBackTo(state);", "")
                    .withFaults(SimulatorTrial.LEDGER + "LOSS")
                    .caughtBy(Invariant.ATOMIC),
            Mutant.of("scan note outlasts a foreign replay", "restarts", "an unreadable value goes unreported")
                    .patch("actor/driver/CleanScans.java", " && lastForeign() <= noted", "")
                    .withFaults(SimulatorTrial.TABLES + "CRASH", "UPGRADE")
                    .caughtBy(Invariant.SCANNED),
            Mutant.of("table is not compacted", "purge", "its files keep replaced rows")
                    .patch("actor/driver/ReplicaPurge.java", "enter(Stage.COMPACT);", "enter(Stage.SNAPSHOT);")
                    .withEntities("PURGE", "LOSS")
                    .caughtBy(Invariant.PURGED),
            Mutant.of("checkpoint without its last batch", "entities", "no snapshot can be loaded")
                    .patch(
                            "actor/table/WorkingTable.java",
                            "TableFiles.Table written = writeBatch();",
                            "batch.clear(); TableFiles.Table written = writeBatch();")
                    .withEntities("CRASH")
                    .caughtBy(Invariant.TABLE_INTACT),
            Mutant.of("corrupt table not refilled", "entities", "the replica fails again and again")
                    .patch("actor/driver/ReplicaLifecycle.java", "mayResume |= !reseeds; reseeds = true;", "")
                    .withEntities("DAMAGED_TABLE")
                    .caughtBy(Invariant.TABLE_REFILLS),
            Mutant.of("old checkpoints kept", "entities", "the disk fills up")
                    .patch("actor/table/Sources.java", "files.retain(Set.copyOf(needed.keySet()));", "")
                    .withEntities("LOSS")
                    .caughtBy(Invariant.TABLE_BOUNDED),
            Mutant.of("build skips a row between steps", "rows and answers", "a complete index lacks rows")
                    .patch("machine/internal/Catalog.java", "CellKeys.after(next.key())", "next.key()")
                    .withFaults(SimulatorTrial.TABLES + "UPGRADE")
                    .caughtBy(Invariant.INDEX_MATCHES),
            Mutant.of("rejected request not answered", "rows and answers", "its sender waits for ever")
                    .patch(
                            "machine/AnswerFolds.java",
                            "List.of(kinds.scoped(receiver, response.emit(), before.table()))",
                            "result.reason() == null ? List.of(response.emit()) : List.<Action>of()")
                    .withFaults(SimulatorTrial.TABLES + "LOSS")
                    .caughtBy(Invariant.ANSWER_ONCE),
            Mutant.of("rejection keeps its rows", "rows and answers", "a rejected command takes effect")
                    .patch("machine/EntityFold.java", "rows.rollBack();", "")
                    .withFaults(SimulatorTrial.TABLES + "LOSS")
                    .caughtBy(Invariant.LAW),
            Mutant.of("budget keeps counting a stopped replica", "memory budget", "restarts use up the budget")
                    .patch("actor/driver/MachineMemory.java", "replies.leave();", "")
                    .withFaults("SCARCE_MEMORY", "ACTOR_FAILURE")
                    .caughtBy(Invariant.MEMORY_BOUNDED));

    private EntityMutants() {}
}
