package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in applying commands and answering their callers. */
final class MachineMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("configuration not restored", "membership", "a restored Machine does not know the voters")
                    .patch("core/apply/AppliedState.java", "configure(image.members());", "")
                    .caughtBy(Invariant.SAME_STATE),
            Mutant.of(
                            "log time differs between nodes",
                            "log time",
                            "the replying node's log time is a millisecond ahead")
                    .patch(
                            "core/apply/AppliedState.java",
                            "PreparedEntry.of(entry, this)",
                            "PreparedEntry.of(new Entry(entry.id(), entry.timeMillis() + (answers =="
                                    + " null ? 0 : 1), entry.payload()), this)")
                    .caughtBy(Invariant.LOG_TIME),
            Mutant.of("no deduplication", "§8, thesis 6.3", "a retried command takes effect again")
                    .patch(
                            "core/apply/Sessions.java",
                            "return session.outcomes.get(proposed.sequence());",
                            "return null;")
                    .caughtBy(Invariant.EXACTLY_ONCE),
            Mutant.of(
                            "timeout reported as not applied",
                            "command outcomes",
                            "a copy of the command may be in flight or in a log")
                    .patch(
                            "core/client/CommandTracker.java",
                            "if (command.copies.mayTakeEffect()) { unknown(command, now, \"no outcome",
                            "if (command.batch != null) { unknown(command, now, \"no outcome")
                    .caughtBy(Invariant.HONEST_OUTCOME),
            Mutant.of(
                            "outcome for another Gateway instance accepted",
                            "command outcomes",
                            "a command gets the reply of an older one with the same sequence number")
                    .patch(
                            "core/client/CommandTracker.java",
                            "if (!outcomes.gatewayId().equals(gatewayId) || session == 0"
                                    + " || outcomes.session() != session) {",
                            "if (session == 0) {")
                    .caughtBy(Invariant.TRUE_ANSWER),
            Mutant.of(
                            "lowest sequence number skips pending commands",
                            "sessions",
                            "the Machine evicts a reply that its client still awaits")
                    .patch(
                            "core/client/CommandTracker.java",
                            "search.asking(); long lowest = backlog.lowestOr(nextSequence);",
                            "search.asking(); long lowest = nextSequence;")
                    .caughtBy(Invariant.LIVENESS),
            Mutant.of("folds while paused", "mutable states", "a snapshot includes commands after its index")
                    .patch(
                            "core/apply/Machine.java",
                            "        if (mustWait()) {",
                            "        if (mustWait() && backlog.isEmpty()) {")
                    .withFaults("MUTABLE_STATE", "SLOW_MAILBOX")
                    .caughtBy(Invariant.STILL_STATE),
            Mutant.of("state hashed after the index", "verify", "healthy members are reported as different")
                    .patch(
                            "core/apply/StateCaptures.java",
                            "if (applied == capture.wanted.index()) {",
                            "if (applied >= capture.wanted.index()) {")
                    .withFaults("VERIFY", "DELAY")
                    .caughtBy(Invariant.SAME_HASH));

    private MachineMutants() {}
}
