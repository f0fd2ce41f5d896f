package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A planted bug and the check that must catch it. Immutable.
 *
 * @param name a short description of the bug
 * @param source the origin or subject of the rule that it breaks: a section or figure of the Raft paper, a section of
 *     the thesis, a fence rule or a topic
 * @param breaks the consequence, in one sentence
 * @param bug the patches that introduce the bug
 * @param invariant the invariant that must catch it, or null if any failure of the test does
 * @param test the test that catches it ({@code package.Class#method}), or null if seeded runs do
 * @param faults the comma-separated names of the allowed faults, or empty for the default set
 * @param groups the number of groups in each run
 */
record Mutant(
        String name,
        String source,
        String breaks,
        List<Patch> bug,
        @Nullable Invariant invariant,
        @Nullable String test,
        String faults,
        int groups) {
    static Mutant of(String name, String source, String breaks) {
        return new Mutant(name, source, breaks, List.of(), null, null, "", 1);
    }

    /** Replaces a snippet that must occur exactly once in the file. */
    Mutant patch(String file, String from, String to) {
        return new Mutant(name, source, breaks, and(bug, new Patch(file, from, to)), invariant, test, faults, groups);
    }

    Mutant caughtBy(Invariant violated) {
        return new Mutant(name, source, breaks, bug, violated, test, faults, groups);
    }

    /** Runs this test instead of seeds. */
    Mutant inTest(String method) {
        return new Mutant(name, source, breaks, bug, invariant, method, faults, groups);
    }

    /** Allows only these faults. */
    Mutant withFaults(String... names) {
        return new Mutant(name, source, breaks, bug, invariant, test, String.join(",", names), groups);
    }

    /** Allows only these faults, and runs the state machine that has timers, effects and idempotency keys. */
    Mutant withJobs(String... names) {
        return withFaults(SimulatorTrial.JOBS + String.join(",", names));
    }

    /** Runs the built-in sharded service with only these faults. */
    Mutant withShards(String... names) {
        return withFaults(SimulatorTrial.SHARDS + String.join(",", names));
    }

    /** The same, with callers that wait. */
    Mutant withWaiters(String... names) {
        return withFaults(SimulatorTrial.WAITERS + String.join(",", names));
    }

    /** Runs the built-in machine of entities with only these faults. */
    Mutant withEntities(String... names) {
        return withFaults(SimulatorTrial.ENTITIES + String.join(",", names));
    }

    /** The same, as a sharded service. */
    Mutant withShardedEntities(String... names) {
        return withFaults(SimulatorTrial.SHARDED_ENTITIES + String.join(",", names));
    }

    /** Runs several groups, for a bug that one group cannot expose. */
    Mutant amongGroups(int count) {
        return new Mutant(name, source, breaks, bug, invariant, test, faults, count);
    }

    boolean isCaughtBy(Finding finding) {
        return invariant == null || finding.by().equals(invariant.name());
    }

    private static List<Patch> and(List<Patch> some, Patch more) {
        List<Patch> all = new ArrayList<>(some);
        all.add(more);
        return List.copyOf(all);
    }

    @Override
    public String toString() {
        return name;
    }
}
