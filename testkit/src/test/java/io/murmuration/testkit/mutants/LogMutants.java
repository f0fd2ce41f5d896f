package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in Log: the fence, replication, commitment, acknowledgements and replies to clients. */
final class LogMutants {
    private static final String LOG = "core/log/ReplicatedLog.java";
    private static final String FOLLOWER = "core/log/Follower.java";
    private static final String LEADER = "core/log/Leader.java";
    private static final String COMMIT = "core/log/CommitRule.java";
    private static final String APPEND = "core/log/AppendRule.java";
    private static final String DURABILITY = "core/log/DurabilityTracker.java";
    private static final String PROPOSALS = "core/log/Proposals.java";

    private static final String TESTS = "io.murmuration.core.log.";

    private LogMutants() {}

    static List<Mutant> fence() {
        return List.of(
                Mutant.of("no fence", "fence rule F2", "Log acknowledges a higher term before Election has adopted it")
                        .patch(
                                LOG,
                                "state.emit(new Effect.TermSeen(message.term())); deferred.hold(from, message);",
                                "state.emit(new Effect.TermSeen(message.term())); endLeading(); fence = message.term();"
                                        + " follower = new Follower(state, fence);"
                                        + " if (message instanceof AppendEntries deferred) { request(from, deferred,"
                                        + " now); }")
                        .caughtBy("BALLOT_FIRST"),
                Mutant.of(
                                "append from a lower term accepted",
                                "fence rule F2, §5.1",
                                "an old leader's entries are accepted after the fence has moved")
                        .patch(LOG, "if (request.term() < fence) {", "if (request.term() < 0) {")
                        .from(21)
                        .caughtBy(
                                "CORE: Election safety",
                                "CORE: At most one leader",
                                "CORE: or are of a later term",
                                "LOG_MATCHING"),
                Mutant.of(
                                "Log open before its first fence",
                                "fence rule F4",
                                "a restarted Log acknowledges a stale term")
                        .patch(LOG, "private long fence = CLOSED;", "private long fence;")
                        .patch(
                                LOG,
                                "this.follower = new Follower(state, CLOSED);",
                                "this.fence = state.tail().last().term(); this.follower = new Follower(state, fence);")
                        .caughtByUnitTest(TESTS + "LogFenceTest#staysClosedUntilItsFirstFence"),
                Mutant.of(
                                "Log keeps leading under a higher fence",
                                "fence rule F2",
                                "neither Resign nor a higher fence ends leadership; either alone suffices")
                        .patch(LOG, "if (term > fence) { endLeading();", "if (term > fence) {")
                        .patch(
                                LOG,
                                "if (leader != null && leader.term() == term) { endLeading();",
                                "if (leader != null && leader.term() < 0) { endLeading();")
                        .caughtBy("CORE: Election safety", "ENTRIES_BY_LEADER", "TERM_NEVER_FALLS", "LIVENESS"));
    }

    static List<Mutant> entries() {
        return List.of(
                Mutant.of(
                                "previous entry not compared",
                                "§5.3",
                                "entries are appended after an entry that differs from the leader's")
                        .patch(
                                APPEND,
                                "boolean same = tail.term(previous.index()) == previous.term();",
                                "boolean same = true;")
                        .caughtByUnitTest(TESTS + "LogFollowerTest#mismatchReplyHintsWhereTheLogsDiverge"),
                Mutant.of("conflict not detected", "§5.3", "a conflicting entry is kept and acknowledged")
                        .patch(
                                APPEND,
                                "if (id.index() > tail.base().index() && tail.term(id.index()) != id.term()) {",
                                "if (id.index() > tail.base().index() && tail.term(id.index()) > id.term()) {")
                        .caughtBy("COMMITTED_IS_DURABLE", "STATE_MACHINE_SAFETY", "LOG_MATCHING", "LIVENESS")
                        .from(8),
                Mutant.of("stale append truncates", "figure 2", "an old or short append deletes the entries after it")
                        .patch(
                                FOLLOWER,
                                "int first = AppendRule.firstLacking(tail, state.commit(), entries);",
                                "int first = entries.isEmpty() || message(entries) >= tail.lastIndex()"
                                        + " ? AppendRule.firstLacking(tail, state.commit(), entries) : 0;")
                        .patch(
                                FOLLOWER,
                                "private void acknowledge(Waiting reply) {",
                                "private static long message(List<Entry> entries)"
                                        + " { return entries.get(entries.size() - 1).index(); }"
                                        + " private void acknowledge(Waiting reply) {")
                        .caughtBy("CORE: Nothing at or below the commit index", "COMMITTED_IS_DURABLE")
                        .from(7),
                Mutant.of(
                                "stale append truncates committed entries",
                                "figure 2",
                                "a stale append deletes entries, with the commit index check removed")
                        .patch(
                                FOLLOWER,
                                "int first = AppendRule.firstLacking(tail, state.commit(), entries);",
                                "int first = entries.isEmpty() || message(entries) >= tail.lastIndex()"
                                        + " ? AppendRule.firstLacking(tail, state.commit(), entries) : 0;")
                        .patch(
                                FOLLOWER,
                                "private void acknowledge(Waiting reply) {",
                                "private static long message(List<Entry> entries)"
                                        + " { return entries.get(entries.size() - 1).index(); }"
                                        + " private void acknowledge(Waiting reply) {")
                        .patch("core/log/LogState.java", "if (from <= commit) {", "if (from <= 0) {")
                        .caughtBy(
                                "COMMITTED_IS_DURABLE",
                                "CORE: after the end",
                                "CORE: out of bounds",
                                "LEADER_COMPLETENESS",
                                "LIVENESS")
                        .from(7),
                Mutant.of(
                                "pipelined appends share one previous entry",
                                "§5.3",
                                "every append in flight names the last matched entry as its predecessor")
                        .patch(
                                "core/log/Replication.java",
                                "EntryId previous = state.tail().id(progress.next() - 1);",
                                "EntryId previous = state.tail().id(progress.match());")
                        .caughtBy("CORE: that do not follow each other"),
                Mutant.of(
                                "no no-op from a new leader",
                                "§8",
                                "a new leader commits nothing until a client sends a command")
                        .patch(
                                LEADER,
                                "append(List.of(new Entry(new EntryId(noOp, term), at.millis(), new NoOp())),"
                                        + " at.nanos());",
                                "")
                        .caughtByUnitTest(
                                TESTS + "LogLeaderTest#beginsWithANoOpOfItsOwnTermSentInParallelWithItsOwnWrite"),
                Mutant.of(
                                "conflict hint below the commit index",
                                "log matching",
                                "the leader backtracks into committed entries")
                        .patch(
                                "core/log/ConflictHint.java",
                                "first.index() >= commit ? first : tail.id(commit)",
                                "first")
                        .caughtByUnitTest("io.murmuration.core.log.ConflictHintTest#neverHintsBelowTheCommitIndex"));
    }

    static List<Mutant> commitment() {
        return List.of(
                Mutant.of(
                                "old term committed by count",
                                "§5.4.2, figure 8",
                                "an entry from an old term is committed by counting replicas")
                        .patch(COMMIT, "return termAt.applyAsLong(agreed) == term ? agreed : commit;", "return agreed;")
                        .caughtBy("COMMITS_OWN_TERM"),
                Mutant.of("majority of replicas off by one", "§5.3", "an entry stored on a minority is committed")
                        .patch(
                                "core/model/Quorum.java",
                                "values[(values.length - 1) / 2]",
                                "values[(values.length + 1) / 2]")
                        .caughtBy("COMMITTED_IS_DURABLE"),
                Mutant.of(
                                "leader's commit index trusted beyond the match",
                                "figure 2",
                                "a follower commits entries that it has not verified")
                        .patch(
                                FOLLOWER,
                                "CommitRule.heard(state.commit(), message.commit(), verified);",
                                "CommitRule.heard(state.commit(), message.commit(), tail.lastIndex());")
                        .from(21)
                        .caughtBy(
                                "STATE_MACHINE_SAFETY", "CORE: The leader holds", "CORE: would replace the committed"),
                Mutant.of(
                                "leader's copy counted before it is durable",
                                "durability",
                                "a leader counts an entry that is only in memory")
                        .patch(LEADER, "? state.durability().durable() :", "? state.tail().lastIndex() :")
                        .caughtBy("COMMITTED_IS_DURABLE"),
                Mutant.of("sent entries counted as replicated", "§5.3", "an append counts before it is acknowledged")
                        .patch(
                                "core/log/Progress.java",
                                "return state == State.DAMAGED ? 0 : match;",
                                "return next - 1;")
                        .caughtBy("COMMITTED_IS_DURABLE"),
                Mutant.of(
                                "acknowledgement counted across terms",
                                "durability",
                                "a reply from an earlier term counts in the current one")
                        .patch(LOG, "leader != null && message.term() == fence", "leader != null")
                        .caughtByUnitTest(TESTS + "LogLeaderTest#countsOnlyThisIncarnationOfAMember"),
                Mutant.of("match index decreases", "replication", "a late reply overwrites a newer one")
                        .patch("core/log/Progress.java", "if (index > match) { match = index;", "{ match = index;")
                        .caughtByUnitTest(TESTS + "LogReplicationTest#matchNeverGoesBackOnALateReply"),
                Mutant.of("uncommitted entries applied", "§5.3", "the Machine is fed beyond the commit index")
                        .patch(
                                "core/log/ApplyWindow.java",
                                "List<Entry> next(LogTail tail, long commit, long windowBytes) {",
                                "List<Entry> next(LogTail tail, long known, long windowBytes) {"
                                        + " long commit = Math.max(known," + " tail.lastIndex());")
                        .caughtBy("COMMITTED_IS_DURABLE", "STATE_MACHINE_SAFETY", "APPLIED_NEVER_FALLS"));
    }

    static List<Mutant> durability() {
        return List.of(
                Mutant.of("acknowledged before the fsync", "figure 2", "a crash loses an entry that the leader counted")
                        .patch(FOLLOWER, "if (reply.matched() <= state.durability().durable()) {", "if (true) {")
                        .caughtBy("ACKNOWLEDGED_IS_DURABLE"),
                Mutant.of(
                                "duplicate append acknowledged immediately",
                                "durability",
                                "a duplicate is acknowledged before the original is durable")
                        .patch(
                                FOLLOWER,
                                "boolean room =",
                                "boolean again = AppendRule.firstLacking(tail, state.commit(), message.entries())"
                                        + " == message.entries().size(); boolean room =")
                        .patch(
                                FOLLOWER,
                                "acknowledge(new Waiting(from.node(), message.sequence(), acknowledged));",
                                "if (again) { send(from.node(), new LogRpc.Matched(term, message.sequence(),"
                                        + " verified)); }"
                                        + " else { acknowledge(new Waiting(from.node(), message.sequence(),"
                                        + " verified)); }")
                        .caughtBy("ACKNOWLEDGED_IS_DURABLE"),
                Mutant.of(
                                "unverified entries acknowledged",
                                "figure 2",
                                "a follower reports the end of its log as matched")
                        .patch(
                                FOLLOWER,
                                "acknowledge(new Waiting(from.node(), message.sequence(), acknowledged));",
                                "acknowledge(new Waiting(from.node(), message.sequence(), tail.lastIndex()));")
                        .from(602)
                        .caughtBy("COMMITTED_IS_DURABLE", "STATE_MACHINE_SAFETY", "LIVENESS"),
                Mutant.of(
                                "truncated entry still durable",
                                "durability",
                                "an entry that replaces a durable one counts as durable")
                        .patch(DURABILITY, "durable = Math.min(durable, first - 1);", "")
                        .caughtBy("ACKNOWLEDGED_IS_DURABLE", "COMMITTED_IS_DURABLE")
                        .from(8),
                Mutant.of(
                                "write acknowledged by index only",
                                "durability",
                                "the write of a replaced entry marks its replacement as durable")
                        .patch(DURABILITY, "earlier.last = Math.min(earlier.last, first - 1);", "")
                        .caughtByUnitTest(TESTS + "LogFollowerTest#"
                                + "entryThatIsReplacedAndRewrittenIsAcknowledgedOnlyAfterItsLastWrite"));
    }

    static List<Mutant> answers() {
        return List.of(
                Mutant.of(
                                "leader that steps down reports not applied",
                                "command outcomes",
                                "an appended command that may still commit is reported as not applied")
                        .patch(
                                PROPOSALS,
                                "refuse(state, run.copy(), run.from(), run.until(), leader, false);",
                                "refuse(state, run.copy(), run.from(), run.until(), leader, true);")
                        .from(133)
                        .caughtBy("HONEST_OUTCOME"),
                Mutant.of(
                                "truncated command reported as not applied",
                                "command outcomes",
                                "another node may hold the entry and win an election")
                        .patch(PROPOSALS, "if (run.last() > commit) {", "if (run.last() > state.tail().lastIndex()) {")
                        .caughtByUnitTest(
                                TESTS + "LogLeaderTest#commandIsReportedLostOnlyOnceAnotherEntryCommitsAtItsIndex"),
                Mutant.of(
                                "read before the first commit of the term",
                                "§8",
                                "a new leader serves reads at a stale commit index")
                        .patch(LEADER, "if (state.commit() >= noOp) {", "if (state.commit() >= 0) {")
                        .caughtBy("REAL_TIME"),
                Mutant.of("read index fixed at the start of the term", "thesis 6.4", "a read misses later commits")
                        .patch(
                                LEADER,
                                "message.gatewayId(), message.id(), state.commit(), term",
                                "message.gatewayId(), message.id(), noOp, term")
                        .caughtBy("REAL_TIME"),
                Mutant.of("read answered by Log alone", "thesis 6.4", "a read is served without confirming leadership")
                        .patch(
                                LEADER,
                                "new Effect.ConfirmRead(read.client(), message.gatewayId(), message.id(),"
                                        + " state.commit(), term)",
                                "new Effect.Answer(read.client(), new io.murmuration.core.model.ClientRpc.ReadReady("
                                        + "message.gatewayId(), message.id(), state.commit()))")
                        .caughtByUnitTest(TESTS + "LogLeaderTest#aReadTakesTheCommitIndexAndIsConfirmedByElection"));
    }
}
