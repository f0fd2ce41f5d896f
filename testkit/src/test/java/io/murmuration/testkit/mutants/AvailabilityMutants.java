package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs that cost availability, and no data. */
final class AvailabilityMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("hung Log not detected", "stalls", "a leader that cannot accept commands stays leader")
                    .patch(
                            "core/election/StallDetector.java",
                            "return log.lasts(STALL_TIMEOUTS, now);",
                            "return false;")
                    .withFaults("HUNG_LOG")
                    .caughtBy(Invariant.PROMPT_RESIGNATION),
            Mutant.of("progress ignored by stall detection", "stalls", "a slow disk makes a leader resign")
                    .patch("core/election/StallDetector.java", "if (!waits || reached != index) {", "if (!waits) {")
                    .withFaults("STEADY_DISK")
                    .caughtBy(Invariant.STEADY_LEADER),
            Mutant.of(
                            "shutdown without a leadership transfer",
                            "thesis 3.10",
                            "the group has no leader for an election timeout")
                    .patch(
                            "core/election/TransferCoordinator.java",
                            "leave(voters.apply(now), now);",
                            "state.emit(new Effect.Relieved());")
                    .withFaults("RETIREMENT")
                    .caughtBy(Invariant.GENTLE_RETIREMENT),
            Mutant.of("group id of a message ignored", "group isolation", "a group acts on another group's message")
                    .patch("actor/driver/ReplicaId.java", "return id.equals(wire.group());", "return true;")
                    .amongGroups(3)
                    .caughtBy(Invariant.OWN_GROUP),
            Mutant.of("stopping a replica stops its neighbors", "group isolation", "all groups of a node stop together")
                    .patch(
                            "testkit/sim/node/SimNode.java",
                            "host.stopAlone(this, () -> { forget();",
                            "host.stopAlone(this, () -> { host.nodes().forEach(SimNode::forget);")
                    .amongGroups(3)
                    .caughtBy(Invariant.NEIGHBOURS_LIVE),
            Mutant.of("silent node not detected", "quiescence", "a dead node counts as alive")
                    .patch(
                            "core/election/Vigil.java",
                            "now - those.heardAt >= 3 * interval()",
                            "now - those.heardAt < 0")
                    .withFaults("CRASH", "CUT")
                    .amongGroups(3)
                    .caughtBy(Invariant.WAKES),
            Mutant.of("no way around a cut link", "availability", "callers at its ends fail while it lasts")
                    .patch("core/client/RouteFinder.java", "if (!found.relays().isEmpty()) {", "if (false) {")
                    .withShards("LASTING_FAULTS")
                    .caughtBy(Invariant.AVAILABLE),
            Mutant.of("catch-up floods its link", "availability", "a slow link carries the same entries many times")
                    .patch(
                            "core/log/Replication.java",
                            "progress.timedOut();",
                            "progress.probeFrom(progress.match() + 1);")
                    .withFaults("LASTING_FAULTS")
                    .caughtBy(Invariant.CATCH_UP_WASTE),
            Mutant.of(
                            "ok to stop during a catch-up",
                            "availability",
                            "the majority depends on a voter that is far behind")
                    .patch(
                            "actor/status/StopRule.java",
                            "|| replica.applied() < survey.mustHaveApplied().getOrDefault(replica.id(), 0L)",
                            "")
                    .withFaults("PLANNED_WORK")
                    .caughtBy(Invariant.NO_PLANNED_OUTAGE),
            Mutant.of("leader paces its folds for a minority", "flow control", "one slow follower costs a quarter")
                    .patch(
                            "core/election/AppliedLag.java",
                            "!lags || SuccessorRule.isQuorum(state.members, state.self, keepingUp)",
                            "!lags")
                    .withFaults(SimulatorTrial.FLOW + "SICK_MEMBER")
                    .caughtBy(Invariant.NO_WORSE_THAN_STOPPED),
            Mutant.of(
                            "one refusal shortens the queue for two timeouts",
                            "flow control",
                            "an idle group refuses a burst")
                    .patch(
                            "core/model/flow/LoadShedder.java",
                            "long allowed = Math.min(waitMax, shortened);",
                            "long allowed = surplusUntil != 0 && now - surplusUntil < timeout"
                                    + " ? timeout / 4 : waitMax;")
                    .withFaults(SimulatorTrial.FLOW + "PASSING_PEAK")
                    .caughtBy(Invariant.NO_LASTING_REFUSAL),
            Mutant.of("faults never fail readiness", "readiness", "a node that is cut off gets traffic")
                    .patch("actor/status/ReadyRule.java", "if (check.serves() || relays) {", "if (true) {")
                    .withFaults("LASTING_FAULTS")
                    .caughtBy(Invariant.READINESS),
            Mutant.of("ok to stop without a link", "readiness", "the remaining voters cannot elect a leader")
                    .patch("actor/status/StopRule.java", "keepsALeader(leading.node(), healthy, needed)", "true")
                    .withFaults("LASTING_FAULTS")
                    .caughtBy(Invariant.SAFE_STOP),
            Mutant.of("the oldest key of any partition is evicted", "quiet tenant", "a retry pays twice")
                    .patch("core/apply/leader/KeyAccounts.java", "!rule.isDeclared()", "true")
                    .withFaults(SimulatorTrial.TENANCY + "KEYS")
                    .caughtBy(Invariant.QUIET_TENANT));

    private AvailabilityMutants() {}
}
