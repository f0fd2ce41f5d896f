package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a search for one mutant.
 *
 * @param seed the seed that caught it, or the last one tried
 * @param finding the expected failure, or null if the mutant survived
 * @param others the first failure of each other kind
 */
record Hunt(long seed, @Nullable Finding finding, List<Finding> others) {
    /** A mutant survives if this many seeds do not catch it. */
    static final int SEEDS_MAX = Integer.getInteger("mutants.seeds", 300);

    /** All controls share one copy of the code, so that it stays JIT-compiled. */
    private static final PatchedCode UNPATCHED = new PatchedCode(List.of(), null);

    /** The controls that have passed, by unit test or by faults, number of groups and seed. */
    private static final Set<String> PASSED = ConcurrentHashMap.newKeySet();

    /** Another invariant may notice the same bug first, so the search goes on until the expected one does. */
    static Hunt of(Mutant mutant) {
        String test = mutant.test();
        PatchedCode code = new PatchedCode(mutant.bug(), test);
        Trial trial = test == null ? code.simulator(mutant.faults(), mutant.groups()) : code.unit(test);
        int last = test == null ? SEEDS_MAX : 1;
        Map<String, Finding> others = new TreeMap<>();
        for (int seed = 1; seed <= last; seed++) {
            Finding finding = trial.run(seed);
            if (finding != null && mutant.isCaughtBy(finding)) {
                return new Hunt(seed, finding, List.copyOf(others.values()));
            } else if (finding != null) {
                others.putIfAbsent(finding.by(), finding);
            }
        }
        return new Hunt(last, null, List.copyOf(others.values()));
    }

    /** Runs the same trial on the unpatched code, unless another mutant has needed it before. */
    static @Nullable Finding control(Mutant mutant, long seed) {
        String test = mutant.test();
        String key = test == null ? mutant.faults() + " " + mutant.groups() + " " + seed : test;
        if (PASSED.contains(key)) {
            return null;
        }
        Finding finding = test == null
                ? UNPATCHED.simulator(mutant.faults(), mutant.groups()).run(seed)
                : unitControl(test, seed);
        if (finding == null) {
            PASSED.add(key);
        }
        return finding;
    }

    /** Unit tests are not written to run beside each other in one class loader. */
    private static synchronized @Nullable Finding unitControl(String test, long seed) {
        return UNPATCHED.unit(test).run(seed);
    }
}
