package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in Store, Machine, Gateway and bootstrap. */
final class OtherMutants {
    private static final String SESSIONS = "core/apply/Sessions.java";
    private static final String COMMANDS = "core/client/CommandTracker.java";
    private static final String TIME = "core/apply/LogTime.java";

    private OtherMutants() {}

    static List<Mutant> store() {
        return List.of(
                Mutant.of(
                                "recovered without an fsync",
                                "recovery",
                                "the previous process's unsynced writes count as durable")
                        .patch("testkit/sim/disk/SimDisk.java", "synced = count(); prefix", "prefix")
                        .caughtBy("NEVER_FORGETS", "BALLOT_FIRST")
                        .from(8),
                Mutant.of(
                                "write acknowledged before the fsync",
                                "durability",
                                "the Store acknowledges records that a crash can lose")
                        .patch(
                                "testkit/sim/node/SimStore.java",
                                "disk.write(write, node.instanceOf(ActorKind.STORE));",
                                "acknowledge(write.owner(), write.sequence());"
                                        + " disk.write(write, node.instanceOf(ActorKind.STORE));")
                        .caughtBy("BALLOT_FIRST", "ACKNOWLEDGED_IS_DURABLE"),
                Mutant.of(
                                "truncation lost in replay",
                                "journal replay",
                                "replay appends entries that should replace earlier ones")
                        .patch("core/model/Replay.java", "entries.truncate(from);", "")
                        .from(40)
                        .caughtBy("CORE: The journal holds entry", "NEVER_FORGETS"),
                Mutant.of("every initial member bootstraps", "bootstrap", "several nodes each create the group")
                        .patch(
                                "core/bootstrap/Bootstrap.java",
                                "this.founds = mayBootstrap && first;",
                                "this.founds = mayBootstrap;")
                        .caughtBy("FOUNDED_ONCE")
                        .from(12),
                Mutant.of(
                                "empty disk reported too early",
                                "bootstrap",
                                "a node sends an incarnation that is not durable")
                        .patch(
                                "core/bootstrap/Bootstrap.java",
                                "return inFlight == null ? List.of(new Send(to, new Empty(self.incarnation())))"
                                        + " : List.of();",
                                "return List.of(new Send(to, new Empty(self.incarnation())));")
                        .caughtByUnitTest("io.murmuration.core.bootstrap.BootstrapTest#"
                                + "reportsEmptyOnlyOnceItsIncarnationIsDurable"));
    }

    static List<Mutant> machine() {
        return List.of(
                Mutant.of(
                                "log time differs between nodes",
                                "log time",
                                "the replying node's log time is a millisecond ahead")
                        .patch(
                                "core/apply/AppliedState.java",
                                "PreparedEntry.of(entry, this)",
                                "PreparedEntry.of(new Entry(entry.id(), entry.timeMillis() + (answers =="
                                        + " null ? 0 : 1), entry.payload()), this)")
                        .caughtBy("LOG_TIME"),
                Mutant.of("no deduplication", "§8, thesis 6.3", "a retried command takes effect again")
                        .patch(SESSIONS, "return session.outcomes.get(proposed.sequence());", "return null;")
                        .caughtBy("EXACTLY_ONCE"),
                Mutant.of("newest reply returned for an older command", "thesis 6.3", "a session caches only one reply")
                        .patch(
                                SESSIONS,
                                "return session.outcomes.get(proposed.sequence());",
                                "List<Outcome> all = session.outcomes.all();"
                                        + " Outcome newest = all.isEmpty() ? null : all.get(all.size() - 1);"
                                        + " return newest == null || newest.sequence() < proposed.sequence() ? null"
                                        + " : new Outcome(proposed.sequence(), newest.index(), newest.reply());")
                        .from(77)
                        .caughtBy("TRUE_ANSWER", "REAL_TIME"),
                Mutant.of(
                                "sequence number below the lowest applied",
                                "sessions",
                                "a late copy of an answered command takes effect again")
                        .patch(
                                SESSIONS,
                                "if (proposed.sequence() < session.lowest) {",
                                "if (proposed.sequence() < 0) {")
                        .caughtByUnitTest("io.murmuration.core.apply.SessionsTest#"
                                + "neverAppliesASequenceNumberBelowTheLowWatermark"),
                Mutant.of(
                                "unknown session treated as new",
                                "thesis 6.3",
                                "a retry in an expired session is applied again")
                        .patch(
                                SESSIONS,
                                "return new Outcome(proposed.sequence(), 0, new Reply.SessionUnknown());",
                                "return null;")
                        .caughtByUnitTest("io.murmuration.core.apply.SessionsTest#refusesAnUnknownSession"),
                Mutant.of("log time runs backwards", "log time", "the leader's clock is used even if it goes back")
                        .patch(TIME, "long later = Math.max(stamp, millis);", "long later = stamp;")
                        .caughtBy("CORE: time runs backwards")
                        .from(6),
                Mutant.of("log time jumps", "log time", "a clock jump expires everything at once")
                        .patch(TIME, "Math.min(clock - clockMillis, STEP_MILLIS_MAX)", "clock - clockMillis")
                        .caughtBy("CORE: time leaps")
                        .from(6),
                Mutant.of(
                                "read without waiting for apply",
                                "thesis 6.4",
                                "a read is served before its read index is applied")
                        .patch(
                                "core/apply/PendingReads.java",
                                "if (hasState && index <= appliedState.applied().index()) {",
                                "if (hasState) {")
                        .caughtBy("REAL_TIME"));
    }

    static List<Mutant> gateway() {
        return List.of(
                Mutant.of(
                                "query of another node read locally",
                                "thesis 6.4",
                                "a node without a replica gets a stale answer")
                        .patch(
                                "actor/gateway/GatewayDriver.java",
                                "client.read(request, nanos())",
                                "client.readLocal(request, nanos())")
                        .withShards("LOSS", "CRASH")
                        .caughtBy("REAL_TIME"),
                Mutant.of(
                                "stopping Gateway reports commands as not applied",
                                "command outcomes",
                                "a command in flight takes effect after its caller was told that it did not")
                        .patch(
                                "actor/gateway/GatewayDriver.java",
                                "driver.perform(client.close(closeReason, nanos()));",
                                "")
                        .patch(
                                "actor/gateway/GatewayDriver.java",
                                "replies::interrupted",
                                "caller -> caller.fail(new NotAppliedException.Closed(closeReason))")
                        .amongGroups(3)
                        .caughtBy("HONEST_OUTCOME")
                        .from(80),
                Mutant.of(
                                "timeout reported as not applied",
                                "command outcomes",
                                "a copy of the command may be in flight or in a log")
                        .patch(
                                COMMANDS,
                                "if (command.copies.mayTakeEffect()) { unknown(command, now, \"no outcome",
                                "if (command.batch != null) { unknown(command, now, \"no outcome")
                        .caughtBy("HONEST_OUTCOME"),
                Mutant.of(
                                "one refusal counts for all copies",
                                "command outcomes",
                                "a command is reported as not applied while another copy is in flight")
                        .patch(
                                "core/client/SentCopies.java",
                                "open = LongStream.of(open).filter(other -> other != batch).toArray();",
                                "open = NONE;")
                        .from(77)
                        .caughtBy("HONEST_OUTCOME"),
                Mutant.of(
                                "lost session reported as not applied",
                                "thesis 6.3",
                                "a command sent in a lost session may have been applied")
                        .patch(
                                COMMANDS,
                                "backlog.removeAll(); inFlight.releaseAll(); gatewayId",
                                "backlog.removeAll(); all.forEach(command -> command.copies.forget());"
                                        + " inFlight.releaseAll(); gatewayId")
                        .patch(
                                "core/client/SentCopies.java",
                                "int sent() {",
                                "void forget() { open = NONE; } int sent() {")
                        .caughtByUnitTest("io.murmuration.core.client.RenewalTest#"
                                + "unansweredCommandOfAnEndedSessionFailsAsUnknown"),
                Mutant.of(
                                "lowest sequence number skips pending commands",
                                "sessions",
                                "the Machine evicts a reply that its client still awaits")
                        .patch(
                                COMMANDS,
                                "search.asking(); long lowest = backlog.lowestOr(nextSequence);",
                                "search.asking(); long lowest = nextSequence;")
                        .caughtBy("LIVENESS"),
                Mutant.of(
                                "session of another Gateway instance accepted",
                                "command outcomes",
                                "a late reply to a dead process opens a session")
                        .patch(
                                COMMANDS,
                                "if (!opened.gatewayId().equals(gatewayId) || (session != 0 && !mustRenew(now))) {",
                                "if (session != 0) {")
                        .caughtBy("TRUE_ANSWER", "LIVENESS"),
                Mutant.of(
                                "outcome for another Gateway instance accepted",
                                "command outcomes",
                                "a command gets the reply of an older one with the same sequence number")
                        .patch(
                                COMMANDS,
                                "if (!outcomes.gatewayId().equals(gatewayId) || session == 0"
                                        + " || outcomes.session() != session) {",
                                "if (session == 0) {")
                        .caughtBy("TRUE_ANSWER", "REAL_TIME"),
                Mutant.of(
                                "refusal for another Gateway instance accepted",
                                "command outcomes",
                                "a late refusal counts for a copy that was not refused")
                        .patch(
                                COMMANDS,
                                "if (!refused.gatewayId().equals(gatewayId)) {",
                                "if (refused.sequences() == null) {")
                        .caughtByUnitTest("io.murmuration.core.client.CommandTrackerTest#"
                                + "ignoresAnswersForAnotherGatewayInstanceOrSession"),
                Mutant.of(
                                "read shares an earlier read index",
                                "reads",
                                "a read is confirmed by a request sent before it arrived")
                        .patch(
                                "core/client/ReadTracker.java",
                                "if (read.firstRound == NOT_ASKED || read.firstRound > ready.id()) {",
                                "if (read.request == null) {")
                        .from(100000)
                        .caughtBy("REAL_TIME"));
    }
}
