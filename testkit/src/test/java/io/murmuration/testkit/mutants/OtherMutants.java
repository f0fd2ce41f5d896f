package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs of Store, Machine and Gateway, and of founding. */
final class OtherMutants {
    private static final String SESSIONS = "core/apply/Sessions.java";
    private static final String COMMANDS = "core/client/CommandTracker.java";
    private static final String TIME = "core/apply/LogTime.java";

    private OtherMutants() {}

    static List<Mutant> store() {
        return List.of(
                Mutant.of("recovered without a sync", "recovery", "what the last process wrote is taken for durable")
                        .patch("testkit/sim/node/SimDisk.java", "synced = count(); prefix", "prefix")
                        .caughtBy("NEVER_FORGETS", "BALLOT_FIRST"),
                Mutant.of("written said before the sync", "durability", "the Store acknowledges what a crash can lose")
                        .patch(
                                "testkit/sim/node/SimStore.java",
                                "disk.write(write, node.lifeOf(ActorKind.STORE));",
                                "acknowledge(write.owner(), write.sequence());"
                                        + " disk.write(write, node.lifeOf(ActorKind.STORE));")
                        .caughtBy("BALLOT_FIRST", "ACKNOWLEDGED_IS_DURABLE"),
                Mutant.of("truncation lost in replay", "journal replay", "replay appends where the journal replaces")
                        .patch(
                                "core/model/Replay.java",
                                "entries.subList((int) Math.max(0, from - first()), entries.size()).clear();",
                                "")
                        .from(30)
                        .caughtBy("CORE: The journal holds entry", "NEVER_FORGETS"),
                Mutant.of("everybody founds", "bootstrap", "each node that has heard from all founds a group")
                        .patch(
                                "core/founding/Founding.java",
                                "this.founds = mayFound && first;",
                                "this.founds = mayFound;")
                        .caughtBy("FOUNDED_ONCE"),
                Mutant.of("empty is said too early", "bootstrap", "a node tells an incarnation that is not durable")
                        .patch(
                                "core/founding/Founding.java",
                                "return inFlight == null ? List.of(new Send(to, new Empty(self.incarnation())))"
                                        + " : List.of();",
                                "return List.of(new Send(to, new Empty(self.incarnation())));")
                        .caughtByUnitTest(
                                "io.murmuration.core.founding.FoundingTest#saysThatItIsEmptyOnlyOnceItsIncarna"
                                        + "tionIsDurable"));
    }

    static List<Mutant> machine() {
        return List.of(
                Mutant.of("time is the node's own", "log time", "who answers is a millisecond ahead")
                        .patch(
                                "core/apply/AppliedState.java",
                                "LogTime now = time.at(entry.timeMillis());",
                                "LogTime now = time.at(entry.timeMillis() + (answers == null ? 0 : 1));")
                        .caughtBy("LOG_TIME"),
                Mutant.of("no dedupe", "§8, thesis 6.3", "a retried command takes effect again")
                        .patch(SESSIONS, "return session.outcomes.get(proposed.serial());", "return null;")
                        .caughtBy("EXACTLY_ONCE"),
                Mutant.of("newest answer to an older serial", "thesis 6.3", "one answer is remembered for each session")
                        .patch(
                                SESSIONS,
                                "return session.outcomes.get(proposed.serial());",
                                "List<Outcome> all = session.outcomes.all();"
                                        + " Outcome newest = all.isEmpty() ? null : all.get(all.size() - 1);"
                                        + " return newest == null || newest.serial() < proposed.serial() ? null"
                                        + " : new Outcome(proposed.serial(), newest.index(), newest.reply());")
                        .from(40)
                        .caughtBy("TRUE_ANSWER", "REAL_TIME"),
                Mutant.of(
                                "serial below the lowest applied",
                                "sessions",
                                "a late copy of an answered command takes effect again")
                        .patch(SESSIONS, "if (proposed.serial() < session.lowest) {", "if (proposed.serial() < 0) {")
                        .caughtByUnitTest("io.murmuration.core.apply.SessionsTest#neverAppliesASerialBelowTheLowest"),
                Mutant.of(
                                "unknown session applied as new",
                                "thesis 6.3",
                                "an expired session's retry is carried out again")
                        .patch(
                                SESSIONS,
                                "return new Outcome(proposed.serial(), 0, new Reply.SessionUnknown());",
                                "return null;")
                        .caughtByUnitTest("io.murmuration.core.apply.SessionsTest#refusesAnUnknownSession"),
                Mutant.of("log time runs backwards", "log time", "the clock of the leader is taken as it is")
                        .patch(TIME, "long later = Math.max(stamp, millis);", "long later = stamp;")
                        .caughtBy("CORE: time runs backwards"),
                Mutant.of("log time leaps", "log time", "a clock that jumps expires everything at once")
                        .patch(TIME, "Math.min(clock - clockMillis, STEP_MILLIS_MAX)", "clock - clockMillis")
                        .caughtBy("CORE: time leaps"),
                Mutant.of("read without waiting for apply", "thesis 6.4", "a read overtakes what it must see")
                        .patch(
                                "core/apply/PendingReads.java",
                                "if (hasState && index <= appliedState.applied().index()) {",
                                "if (hasState) {")
                        .caughtBy("REAL_TIME"));
    }

    static List<Mutant> gateway() {
        return List.of(
                Mutant.of("not applied, says who gave up", "honest outcomes", "a copy may be on its way, or in a log")
                        .patch(
                                COMMANDS,
                                "if (command.copies.mayTakeEffect()) { unknown(command, now, \"no outcome",
                                "if (command.batch != null) { unknown(command, now, \"no outcome")
                        .caughtBy("HONEST_OUTCOME"),
                Mutant.of(
                                "one refusal for all copies",
                                "honest outcomes",
                                "a copy that was refused speaks for those that were not")
                        .patch(
                                "core/client/SentCopies.java",
                                "open = LongStream.of(open).filter(other -> other != batch).toArray();",
                                "open = NONE;")
                        .from(60)
                        .caughtBy("HONEST_OUTCOME"),
                Mutant.of(
                                "session lost, so not applied",
                                "thesis 6.3",
                                "what left in a lost session is said to be gone")
                        .patch(
                                COMMANDS,
                                "backlog.removeAll(); inFlight.releaseAll(); life",
                                "backlog.removeAll(); all.forEach(command -> command.copies.forget());"
                                        + " inFlight.releaseAll(); life")
                        .patch(
                                "core/client/SentCopies.java",
                                "int sent() {",
                                "void forget() { open = NONE; } int sent() {")
                        .caughtByUnitTest(
                                "io.murmuration.core.client.RenewalTest#saysUnknownOfWhatLeftInASessionThatHas"
                                        + "EndedAndWasNotAnswered"),
                Mutant.of(
                                "lowest ahead of what is open",
                                "sessions",
                                "the Machine forgets what its caller still waits for")
                        .patch(
                                COMMANDS,
                                "search.asking(); long lowest = backlog.lowestOr(nextSerial);",
                                "search.asking(); long lowest = nextSerial;")
                        .caughtBy("LIVENESS"),
                Mutant.of(
                                "session of another life taken",
                                "honest outcomes",
                                "a late answer to a process that died opens a session")
                        .patch(
                                COMMANDS,
                                "if (!opened.life().equals(life) || (session != 0 && !renewedBy(opened, now))) {",
                                "if (session != 0) {")
                        .caughtBy("TRUE_ANSWER", "LIVENESS"),
                Mutant.of(
                                "outcome of another life taken",
                                "honest outcomes",
                                "a serial is answered with what its namesake did")
                        .patch(
                                COMMANDS,
                                "if (!outcomes.life().equals(life) || session == 0 || outcomes.session() != session) {",
                                "if (session == 0) {")
                        .caughtBy("TRUE_ANSWER", "REAL_TIME"),
                Mutant.of(
                                "refusal of another life taken",
                                "honest outcomes",
                                "a late refusal speaks for a copy that was not refused")
                        .patch(COMMANDS, "if (!refused.life().equals(life)) {", "if (refused.serials() == null) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.client.CommandTrackerTest#ignoresAnswersToAnotherLifeOrSession"),
                Mutant.of(
                                "read shares an index asked for before it",
                                "reads",
                                "a read is confirmed by a message that left before it came")
                        .patch(
                                "core/client/ReadTracker.java",
                                "if (read.firstRound == NOT_ASKED || read.firstRound > ready.id()) {",
                                "if (read.request == null) {")
                        .from(100000)
                        .caughtBy("REAL_TIME"));
    }
}
