package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the Machine's snapshot contents, session expiry and divergence detection. */
final class ImageMutants {
    private static final String APPLIED_STATE = "core/apply/AppliedState.java";
    private static final String SESSIONS = "core/apply/Sessions.java";
    private static final String DIVERGENCE = "core/apply/DivergenceDetector.java";
    private static final String MACHINE = "core/apply/Machine.java";

    private static final String TESTS = "io.murmuration.core.apply.";
    private static final String DIVERGED = "CORE: has diverged from the majority";

    private ImageMutants() {}

    static List<Mutant> image() {
        return List.of(
                Mutant.of("sessions missing from the snapshot", "thesis 6.3", "a restored Machine has no sessions")
                        .patch(
                                APPLIED_STATE,
                                "chain.value(), sessions.table(), state",
                                "chain.value(), Sessions.Table.EMPTY," + " state")
                        .caughtBy(DIVERGED, "LIVENESS", "EXACTLY_ONCE", "SAME_STATE", "TRUE_READ"),
                Mutant.of("cached replies not restored", "thesis 6.3", "a restored Machine applies a retry again")
                        .patch(SESSIONS, "bytes += session.outcomes.add(outcome);", "")
                        .caughtBy(DIVERGED, "LIVENESS", "EXACTLY_ONCE", "SAME_STATE"),
                Mutant.of(
                                "dropped sessions missing from the snapshot",
                                "sessions",
                                "a restored leader cannot notify clients of expired sessions")
                        .patch(
                                APPLIED_STATE,
                                "chain.value(), sessions.table(), state",
                                "chain.value(), new Sessions.Table(sessions.table().open(), java.util.List.of()),"
                                        + " state")
                        .from(552)
                        .caughtBy("LIVENESS", "SAME_STATE"),
                Mutant.of(
                                "lowest sequence number not restored",
                                "sessions",
                                "a restored Machine reapplies a command whose reply was evicted")
                        .patch(SESSIONS, "session.lowest = each.lowest();", "")
                        .caughtBy(DIVERGED, "LIVENESS", "EXACTLY_ONCE", "SAME_STATE"),
                Mutant.of(
                                "session's last use not restored",
                                "log time",
                                "a restored Machine expires sessions later than the others")
                        .patch(
                                SESSIONS,
                                "new Gateway(each.life(), each.node()), each.usedMillis());",
                                "new Gateway(each.life(), each.node()), elapsedMillis);")
                        .caughtBy(DIVERGED, "LIVENESS", "SAME_STATE"),
                Mutant.of(
                                "Gateway instances not restored",
                                "thesis 6.3",
                                "a Gateway instance gets two sessions after a restore")
                        .patch(SESSIONS, "byGatewayId.put(each.life(), each.session());", "")
                        .from(75)
                        .caughtBy(DIVERGED, "LIVENESS", "SAME_STATE"),
                Mutant.of("log time not restored", "log time", "log time resets after a restore")
                        .patch(APPLIED_STATE, "time = image.time();", "time = LogTime.START;")
                        .caughtBy("CORE: runs backwards", "CORE: time leaps", "LOG_TIME", DIVERGED, "LIVENESS"),
                Mutant.of("configuration not restored", "membership", "a restored Machine does not know the voters")
                        .patch("core/apply/AppliedState.java", "configure(image.members());", "")
                        .caughtBy("SAME_STATE")
                        .from(11),
                Mutant.of("hash chain not restored", "divergence", "a restored Machine's hash differs from all others")
                        .patch(
                                APPLIED_STATE,
                                "chain.restore(image.shape(), image.chain());",
                                "chain.restore(image.shape(), 0);")
                        .caughtBy(DIVERGED, "LIVENESS", "SAME_STATE"),
                Mutant.of("older snapshot restored", "applying", "applied entries are rolled back")
                        .patch(
                                MACHINE,
                                "if (hasState && image.last().index() <= applied().index()) {",
                                "if (hasState && image.last().index() <= 0) {")
                        .caughtByUnitTest(TESTS + "ImageTest#refusesASnapshotAtOrBelowTheAppliedIndex"),
                Mutant.of(
                                "backlog kept after a restore",
                                "applying",
                                "entries that the snapshot includes are applied again")
                        .patch(MACHINE, "hasState = true; backlog.clear(); received", "hasState = true; received")
                        .caughtByUnitTest(TESTS + "ImageTest#isReplacedByASnapshotThatIsAhead"),
                Mutant.of("two snapshots at a time", "snapshots", "one snapshot overtakes the other")
                        .patch("core/apply/SnapshotTrigger.java", "if (running != NONE) {", "if (running > applied) {")
                        .caughtByUnitTest(TESTS + "ImageTest#isTakenBySizeAndNeverTwoAtATime"));
    }

    static List<Mutant> expiry() {
        return List.of(
                Mutant.of("sessions expire by the wall clock", "log time", "a clock jump expires all sessions at once")
                        .patch(SESSIONS, "nowMillis = time.elapsedMillis();", "nowMillis = time.millis();")
                        .caughtByUnitTest(TESTS + "SessionsTest#sessionExpiresAfterAnHourByDefaultAndNotOnAClockJump"),
                Mutant.of("command does not refresh its session", "log time", "active sessions expire")
                        .patch(SESSIONS, "used.usedMillis = nowMillis;", "")
                        .caughtByUnitTest(TESTS + "SessionsTest#expiresIdleSessionsByLogTime"),
                Mutant.of("sessions never expire", "thesis 6.3", "the session table grows to its limit")
                        .patch(SESSIONS, "- eldest.usedMillis <= idleMillis", "<= Long.MAX_VALUE")
                        .caughtByUnitTest(TESTS + "LoggedTimeTest#refusesACommandOfASessionThatExpiredAndNeverFoldsIt"),
                Mutant.of(
                                "dropped session forgotten immediately",
                                "sessions",
                                "its Gateway never learns that the session expired")
                        .patch(SESSIONS, "gone.put(dropped.number, dropped.gateway);", "")
                        .caughtByUnitTest(TESTS + "SessionsTest#knowsWhereToSendTheRefusalOfADroppedSession"),
                Mutant.of("forgotten session not refused", "sessions", "its Gateway retries forever")
                        .patch("core/apply/EntryApplier.java", "answers.unaddressed(proposed.session(), outcome);", "")
                        .caughtByUnitTest("io.murmuration.core.log.RecentGatewaysTest"
                                + "#refusesACommandOfASessionThatTheTableHasForgotten"));
    }

    static List<Mutant> agreement() {
        return List.of(
                Mutant.of("minority stops a replica", "divergence", "any different hash counts as divergence")
                        .patch(
                                DIVERGENCE,
                                "Quorum.reached(members, peer -> Objects.equals(round.values.get(peer), value))",
                                "value != round.own || Quorum.reached(members, peer ->"
                                        + " Objects.equals(round.values.get(peer), value))")
                        .caughtByUnitTest(TESTS + "DivergenceDetectorTest#stopsWhenAMajorityReportsAnotherHash"),
                Mutant.of("single report decides divergence", "divergence", "the latest report overrides the majority")
                        .patch(
                                DIVERGENCE,
                                "return round.members == null ? null : judge(index, round, round.members, out);",
                                "return round.members == null ? null"
                                        + " : hash.chain() == round.own ? agree(index)"
                                        + " : diverged(index, hash.chain(), round);")
                        .caughtByUnitTest(TESTS + "DivergenceDetectorTest#continuesWhenItsHashMatchesTheMajority"),
                Mutant.of(
                                "non-members' hashes counted",
                                "divergence",
                                "a former incarnation or a non-member completes a majority")
                        .patch(
                                DIVERGENCE,
                                "Quorum.reached(members, peer -> Objects.equals(round.values.get(peer), value))",
                                "2 * java.util.Collections.frequency(round.values.values(), value)"
                                        + " > members.voters().size()")
                        .caughtByUnitTest(TESTS + "DivergenceDetectorTest#countsOnlyTheVotersAtThatIndex"),
                Mutant.of("diverged replica keeps running", "divergence", "clients are served a diverged state")
                        .patch(DIVERGENCE, ": diverged(index, value, round);", ": agree(index);")
                        .caughtByUnitTest(TESTS + "DivergenceDetectorTest#"
                                + "machineReportsAtFixedIndicesAndStopsWithoutAnsweringOnDivergence"),
                Mutant.of(
                                "diverged replica replies before it stops",
                                "divergence",
                                "clients receive replies from a diverged state")
                        .patch(
                                MACHINE,
                                "if (failure instanceof Diverged ||",
                                "if (failure instanceof Diverged && answers.effects().isEmpty() ||")
                        .caughtByUnitTest(TESTS + "DivergenceDetectorTest#"
                                + "machineReportsAtFixedIndicesAndStopsWithoutAnsweringOnDivergence"),
                Mutant.of(
                                "replaced state compared",
                                "divergence",
                                "a replica stops because of a state that it no longer has")
                        .patch(DIVERGENCE, "rounds.headMap(index, true).clear(); reached = index;", "")
                        .caughtByUnitTest(
                                TESTS + "DivergenceDetectorTest#discardsItsOwnHashesWhenASnapshotReplacesTheState"));
    }
}
