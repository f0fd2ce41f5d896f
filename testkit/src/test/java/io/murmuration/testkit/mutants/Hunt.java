package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.Map;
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

    /** Trials of the unpatched code, by unit test or by faults and number of groups. */
    private static final Map<String, Trial> CONTROLS = new ConcurrentHashMap<>();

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

    /** Runs the same trial on the unpatched code, which is loaded only once so that it stays JIT-compiled. */
    static @Nullable Finding control(Mutant mutant, long seed) {
        String test = mutant.unitTest();
        String key = test == null ? mutant.faults() + " " + mutant.groups() : test;
        return CONTROLS.computeIfAbsent(key, any -> unmutated(mutant)).run(seed);
    }

    private static Trial unmutated(Mutant mutant) {
        String test = mutant.unitTest();
        PatchedCode code = new PatchedCode(List.of(), test);
        return test == null ? code.simulator(mutant.faults(), mutant.groups()) : code.unit(test);
    }
}
