package io.murmuration.testkit.mutants;

import static io.murmuration.testkit.mutants.SimulatorTrial.SHARDS;
import static io.murmuration.testkit.mutants.SimulatorTrial.TABLES;

import java.util.List;

/** Bugs in rows, indices and answers. */
final class IndexMutants {
    private static final String SOURCE = "rows and answers";

    private IndexMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("stale index entry", SOURCE, "an index lists a row under its old value")
                        .patch(
                                "machine/internal/CellWriter.java",
                                "!setEntries(index.entries(cell.key(), old), null)",
                                "false")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW: only a changed function", "INDEX_MATCHES"),
                Mutant.of("folds skip an index that is being built", SOURCE, "it misses changes behind the build")
                        .patch(
                                "machine/internal/CellWriter.java",
                                "stored.phase() != Catalog.Phase.DROPPING",
                                "stored.phase() == Catalog.Phase.COMPLETE")
                        .withFaults(TABLES + "UPGRADE")
                        .caughtBy("INDEX_MATCHES")
                        .from(12),
                Mutant.of("build skips a row between steps", SOURCE, "a complete index lacks rows")
                        .patch("machine/internal/Catalog.java", "CellKeys.after(next.key())", "next.key()")
                        .withFaults(TABLES + "UPGRADE")
                        .caughtBy("INDEX_MATCHES")
                        .from(6),
                Mutant.of("timer builds no entries", SOURCE, "an index from feature level 6 lacks older rows")
                        .patch("machine/internal/Maintenance.java", "index.sortKey(row.key(), row.value())", "null")
                        .withFaults(TABLES + "UPGRADE")
                        .caughtBy("INDEX_MATCHES")
                        .from(42),
                Mutant.of("generation forgotten too early", SOURCE, "an entity that was created again loses its rows")
                        .patch(
                                "machine/internal/CellWriter.java",
                                "Space.ROW.key(table.name(), entity), any",
                                "Space.GARBAGE.key(table.name(), entity), any")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW")
                        .from(6),
                Mutant.of("rejection keeps its rows", SOURCE, "a rejected command takes effect")
                        .patch("machine/EntityFold.java", "rows.rollBack();", "")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW"),
                Mutant.of("descending scan merged upwards", SOURCE, "a fold on disk sees deleted rows")
                        .patch("core/apply/entities/MergedCursor.java", "descending ? -1 : 1", "1")
                        .withFaults(TABLES + "SLOW_DISK")
                        .caughtBy("SAME_STATE", "LOGGED_RESULT", "TRUE_READ", "REJECTION_STANDS"),
                Mutant.of("gap survives a new row", SOURCE, "a scan misses the row")
                        .patch("core/apply/entities/RowTable.java", "gaps.splitAt(key)", "gaps")
                        .caughtByUnitTest("io.murmuration.core.apply.entities.RowTableTest"
                                + "#aScanFindsRowsThatWereAddedAmongDeletedOnes"),
                Mutant.of("rejected request not answered", SOURCE, "its sender waits for ever")
                        .patch(
                                "machine/AnswerFolds.java",
                                "List.of(kinds.scoped(receiver, response.emit(), before.table()))",
                                "result.reason() == null ? List.of(response.emit()) : List.<Action>of()")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("ANSWER_ONCE"),
                Mutant.of("answer sent to the shard of the receiver", SOURCE, "its sender waits for ever")
                        .patch("machine/internal/Kinds.java", "response.sender()", "apply(response.command())")
                        .withFaults(SHARDS + TABLES + "LOSS")
                        .caughtBy("ANSWER_ONCE"),
                Mutant.of("discarded request not answered", SOURCE, "its sender waits for ever")
                        .patch(
                                "machine/AnswerFolds.java",
                                "response.status() == Response.Status.ABANDONED",
                                "response.status() == Response.Status.DISCARDED")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("ANSWER_ONCE")
                        .from(22),
                Mutant.of("answer for a deleted sender not recognized", SOURCE, "the next entity with its key gets it")
                        .patch("machine/AnswerFolds.java", "Incarnations.ifDeleted(cells, response, pending)", "null")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW"),
                Mutant.of("deleted sender overwrites its successor", SOURCE, "a new entity loses its data")
                        .patch("machine/EntityFold.java", "folded = sparing(successor, rows, result());", "")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW")
                        .from(4),
                Mutant.of("rejection drops the rows that it keeps", SOURCE, "the entity and its rows disagree")
                        .patch("machine/internal/EntityRows.java", "onRejection = OnRejection.KEEP;", "")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW"),
                Mutant.of("refusal not marked", SOURCE, "the sender takes it for the receiver's decision")
                        .patch("machine/AnswerFolds.java", "response = response.markedAsRefused();", "")
                        .withFaults(TABLES + "LOSS")
                        .caughtBy("LAW")
                        .from(2),
                Mutant.of("second answer applied", SOURCE, "a discarded request is answered twice")
                        .patch("machine/AnswerFolds.java", "!pending.exists()", "false")
                        .caughtByUnitTest("io.murmuration.machine.RowsTest"
                                + "#aRequestWithBadInputIsRejectedAndASecondAnswerIsIgnored"));
    }
}
