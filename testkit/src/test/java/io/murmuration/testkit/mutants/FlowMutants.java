package io.murmuration.testkit.mutants;

import java.util.List;

/** Rules of flow control that protect a group in one situation, and harm it in another. */
final class FlowMutants {
    private static final String SOURCE = "flow control";
    private static final String SICK_MEMBER = SimulatorTrial.FLOW + "SICK_MEMBER";
    private static final String PASSING_PEAK = SimulatorTrial.FLOW + "PASSING_PEAK";
    private static final String WORSE = "NO_WORSE_THAN_STOPPED";
    private static final String REFUSAL = "NO_LASTING_REFUSAL";
    private static final String STATE = "core/election/ElectionState.java";
    private static final String MARK = "fitness.stalled(mark, why, timeout, now);";
    private static final String SLOW = " || stalls.machineIsSlow(now)";
    private static final String SHEDDER = "core/model/flow/LoadShedder.java";
    private static final String ALLOWED = "long allowed = Math.min(waitMax, shortened);";

    private FlowMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("leader slows the writers for a refill", SOURCE, "one slow link makes commands fail")
                        .patch(
                                "core/log/Replication.java",
                                "private final RetentionNotices notices;",
                                "private final RetentionNotices notices; boolean refills(long now) {"
                                        + " return followers.values().stream()"
                                        + ".anyMatch(each -> each.pulls() && now - each.heardAt() < 2 * timeout()); }")
                        .patch(
                                "core/log/Leader.java",
                                "void flush(long now) {",
                                "void flush(long now) { if (replication.refills(now)"
                                        + " && now / state.settings().timeoutNanos() % 2 == 0) { return; }")
                        .withFaults(SICK_MEMBER)
                        .from(18)
                        .caughtBy(WORSE),
                Mutant.of("leader paces its folds for a minority", SOURCE, "one slow follower costs a quarter")
                        .patch(
                                "core/election/AppliedLag.java",
                                "!lags || SuccessorRule.isQuorum(state.members, state.self, keepingUp)",
                                "!lags")
                        .withFaults(SICK_MEMBER)
                        .from(2)
                        .caughtBy(WORSE),
                Mutant.of("priority returns the leadership to a stalling node", SOURCE, "the group stalls again")
                        .patch(STATE, MARK, "")
                        .patch(STATE, SLOW, "")
                        .patch(
                                "core/election/TransferCoordinator.java",
                                " && (state.pause == 0 || now - state.pausedAt >= state.pause)",
                                "")
                        .withFaults(SICK_MEMBER)
                        .from(35)
                        .caughtBy(WORSE),
                Mutant.of("balancer returns shards to a stalling node", SOURCE, "one shard after another stalls")
                        .patch(STATE, MARK, "")
                        .patch(STATE, SLOW, "")
                        .withFaults(SICK_MEMBER)
                        .from(23)
                        .caughtBy(WORSE),
                Mutant.of("one refusal shortens the queue for two timeouts", SOURCE, "an idle group refuses a burst")
                        .patch(
                                SHEDDER,
                                ALLOWED,
                                "long allowed = surplusUntil != 0 && now - surplusUntil < timeout"
                                        + " ? timeout / 4 : waitMax;")
                        .withFaults(PASSING_PEAK)
                        .from(1)
                        .caughtBy(REFUSAL),
                Mutant.of("a long wait shortens the queue for a minute", SOURCE, "an idle group refuses a burst")
                        .patch(SHEDDER, "private long surplus;", "private long surplus; private long shortUntil;")
                        .patch(
                                SHEDDER,
                                "servedAt = now;",
                                "servedAt = now; if (waitedNanos > 12e9) { shortUntil = now + 60_000_000_000L; }")
                        .patch(
                                SHEDDER,
                                ALLOWED,
                                ALLOWED + " if (shortUntil != 0 && now - shortUntil < 0"
                                        + " && ahead * interval(now) > 4e9) { return true; }")
                        .withFaults(PASSING_PEAK)
                        .from(65)
                        .caughtBy(REFUSAL));
    }
}
