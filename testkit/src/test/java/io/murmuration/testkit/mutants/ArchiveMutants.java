package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the continuous backup, and in the restore to a time. */
final class ArchiveMutants {
    private static final String RULE = "continuous backup";
    private static final String CUT = "data/archive/Cut.java";
    private static final String COPIER = "data/archive/LogCopier.java";

    private ArchiveMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("cut by timestamps alone", RULE, "a restore keeps a credit without its debit")
                        .patch(CUT, "|| !isIncluded(next.cause(), logs)", "")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_CLOSED"),
                Mutant.of("cut ignores completions", RULE, "a restore loses a command between shards")
                        .patch(CUT, "completed ? completed.receiver() : null", "completed ? null : null")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_CLOSED")
                        .from(4),
                Mutant.of("cut trusts a clock that is ahead", RULE, "a restore lacks what was acknowledged long before")
                        .patch(CUT, "next.index() > lowest && ", "")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_IN_TIME"),
                Mutant.of("missed gap", RULE, "the archive lists times whose entries it lacks")
                        .patch(COPIER, "dropped++;", "last = new Mark(batch.base(), last.term(), last.nonce());")
                        .withFaults(SimulatorTrial.ARCHIVE + "CRASH,POWER_FAILURE")
                        .caughtBy("RESTORABLE")
                        .from(6),
                Mutant.of("pin never gives way", RULE, "a stalled archiver stops all writes")
                        .patch("core/log/ArchivePins.java", "&& !isAffordable(pin, now)", "&& now == 0")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("ARCHIVE_FOLLOWS", "LIVENESS")
                        .from(12));
    }
}
