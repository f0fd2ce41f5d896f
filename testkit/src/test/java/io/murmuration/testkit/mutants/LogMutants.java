package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in replication, commitment and compaction. */
final class LogMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("no-op has the previous term", "§5.2", "two leaders create entries of one term")
                    .patch(
                            "core/log/Leader.java",
                            "new Entry(new EntryId(noOp, term),",
                            "new Entry(new EntryId(noOp, Math.max(1, state.tail().last().term())),")
                    .withFaults("CRASH", "HAND_OVER")
                    .caughtBy(Invariant.ENTRIES_BY_LEADER),
            Mutant.of(
                            "previous entry not compared",
                            "§5.3",
                            "entries are appended after an entry that differs from the leader's")
                    .patch(
                            "core/log/AppendRule.java",
                            "boolean same = tail.term(previous.index()) == previous.term();",
                            "boolean same = true;")
                    .inTest("io.murmuration.core.log.LogFollowerTest#" + "mismatchReplyHintsWhereTheLogsDiverge"),
            Mutant.of("result assembled across a gap", "§5.3", "a follower logs another entry than the leader")
                    .patch("core/log/PieceAssembler.java", "nextClearBit(partial.held)", "length()")
                    .withFaults(SimulatorTrial.DICE + "LOSS")
                    .caughtBy(Invariant.LOG_MATCHING),
            Mutant.of(
                            "old term committed by count",
                            "§5.4.2, figure 8",
                            "an entry from an old term is committed by counting replicas")
                    .patch(
                            "core/log/CommitRule.java",
                            "return termAt.applyAsLong(agreed) == term ? agreed : commit;",
                            "return agreed;")
                    .caughtBy(Invariant.COMMITS_OWN_TERM),
            Mutant.of("majority of replicas off by one", "§5.3", "an entry stored on a minority is committed")
                    .patch(
                            "core/model/Quorum.java",
                            "values[(values.length - 1) / 2]",
                            "values[(values.length + 1) / 2]")
                    .caughtBy(Invariant.COMMITTED_IS_DURABLE),
            Mutant.of(
                            "leader's commit index trusted beyond the match",
                            "figure 2",
                            "a follower commits entries that it has not verified")
                    .patch(
                            "core/log/Follower.java",
                            "CommitRule.heard(state.commit(), message.commit(), verified);",
                            "CommitRule.heard(state.commit(), message.commit(), tail.lastIndex());")
                    .caughtBy(Invariant.STATE_MACHINE_SAFETY),
            Mutant.of(
                            "leader's copy counted before it is durable",
                            "durability",
                            "a leader counts an entry that is only in memory")
                    .patch("core/log/Leader.java", "? state.durability().durable() :", "? state.tail().lastIndex() :")
                    .caughtBy(Invariant.COMMITTED_IS_DURABLE),
            Mutant.of("acknowledged before the fsync", "figure 2", "a crash loses an entry that the leader counted")
                    .patch(
                            "core/log/Follower.java",
                            "if (reply.matched() <= state.durability().durable()) {",
                            "if (true) {")
                    .caughtBy(Invariant.ACKNOWLEDGED_IS_DURABLE),
            Mutant.of(
                            "write acknowledged by index only",
                            "durability",
                            "the write of a replaced entry marks its replacement as durable")
                    .patch("core/log/DurabilityTracker.java", "earlier.last = Math.min(earlier.last, first - 1);", "")
                    .inTest("io.murmuration.core.log.LogFollowerTest#"
                            + "entryThatIsReplacedAndRewrittenIsAcknowledgedOnlyAfterItsLastWrite"),
            Mutant.of(
                            "read before the first commit of the term",
                            "§8",
                            "a new leader serves reads at a stale commit index")
                    .patch("core/log/Leader.java", "if (state.commit() >= noOp) {", "if (state.commit() >= 0) {")
                    .caughtBy(Invariant.REAL_TIME),
            Mutant.of("log compacted beyond the snapshot", "§7", "entries that no snapshot includes are deleted")
                    .patch(
                            "core/log/CompactedPrefix.java",
                            "tail.indexBefore(index, tailBytes)",
                            "tail.indexBefore(state.commit(), tailBytes)")
                    .caughtBy(Invariant.SNAPSHOT_FIRST),
            Mutant.of("suffix kept although the terms differ", "§7", "entries from another history are kept")
                    .patch(
                            "core/log/CompactedPrefix.java",
                            "boolean follows = state.tail().holds(incoming.last());",
                            "boolean follows = incoming.last().index() <= state.tail().lastIndex();")
                    .inTest("io.murmuration.core.log.LogInstallTest#"
                            + "discardsTheLogIfItConflictsWithTheSnapshotsLastEntry"),
            Mutant.of("commit index not raised by a snapshot", "§7", "the commit index stays below the base")
                    .patch(
                            "core/log/LogState.java",
                            "commit = last.index(); applyWindow.suspend();",
                            "applyWindow.suspend();")
                    .caughtBy(Invariant.APPLIED_NEVER_FALLS),
            Mutant.of("log evicts nothing", "log read-back", "it outgrows its share of the heap")
                    .patch("core/log/LogState.java", "memoryPolicy.evict();", "")
                    .withFaults("SCARCE_MEMORY")
                    .caughtBy(Invariant.LOG_BOUNDED),
            Mutant.of(
                            "new leader overwrites its last entry",
                            "§5.3",
                            "an entry that an earlier leader has committed is lost")
                    .patch(
                            "core/log/Leader.java",
                            "this.noOp = state.tail().lastIndex() + 1;",
                            "this.noOp = Math.max(state.commit() + 1, state.tail().lastIndex());")
                    .patch(
                            "core/log/LogState.java",
                            "tail.append(entries);",
                            "if (entries.getFirst().index() <= tail.lastIndex()) { replace(entries, now); return; }"
                                    + " tail.append(entries);")
                    .caughtBy(Invariant.LEADER_APPEND_ONLY),
            Mutant.of("follower adopts a lower commit index", "figure 2", "committed entries can be truncated")
                    .patch(
                            "core/log/Follower.java",
                            "if (commit > state.commit()) { state.commitTo(commit);",
                            "if (commit > state.commit() || message.commit() < state.commit()) {"
                                    + " state.commitTo(Math.min(commit, message.commit()));")
                    .patch(
                            "core/log/LogState.java",
                            "index < commit || index > tail.lastIndex()",
                            "index > tail.lastIndex()")
                    .caughtBy(Invariant.COMMIT_NEVER_FALLS));

    private LogMutants() {}
}
