package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a search for one mutant.
 *
 * @param seed the seed that caught it, or the last one tried
 * @param seeds how many seeds were tried
 * @param finding the failure, or null if the mutant survived
 */
record Hunt(long seed, int seeds, @Nullable Finding finding) {
    /** A mutant survives if this many seeds do not catch it. */
    static final int SEEDS_MAX = 300;

    /** All controls share one copy of the code, so that it stays JIT-compiled. */
    private static final PatchedCode UNPATCHED = new PatchedCode(List.of(), null);

    /** The controls that have passed, by unit test or by faults, number of groups and seed. */
    private static final Set<String> PASSED = ConcurrentHashMap.newKeySet();

    static Hunt of(Mutant mutant, long from) {
        return of(mutant, from, SEEDS_MAX);
    }

    static Hunt of(Mutant mutant, long from, int seedsMax) {
        String test = mutant.unitTest();
        PatchedCode code = new PatchedCode(mutant.bug(), test);
        Trial trial = test == null ? code.simulator(mutant.faults(), mutant.groups()) : code.unit(test);
        int most = test == null ? seedsMax : 1;
        for (int tried = 1; tried <= most; tried++) {
            Finding finding = trial.run(from + tried - 1);
            if (finding != null) {
                return new Hunt(from + tried - 1, tried, finding);
            }
        }
        return new Hunt(from + most - 1, most, null);
    }

    /** Runs the same trial on the unpatched code, unless another mutant has needed it before. */
    static @Nullable Finding control(Mutant mutant, long seed) {
        String test = mutant.unitTest();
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
