package io.murmuration.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every patch still applies, without the slow {@link MutantsIT}. */
final class MutantsTest {
    private static final Set<Invariant> WITHOUT_MUTANT = EnumSet.of(
            // These judge the application's folds and values. SimulatedEntitiesTest has a machine that breaks each.
            Invariant.STATE_IS_A_VALUE,
            Invariant.ENCODING,
            // This judges the workload of a run, not the code under test.
            Invariant.EXERCISED);

    @Test
    void eachInvariantHasAMutant() {
        Set<Invariant> lacking = EnumSet.allOf(Invariant.class);
        Mutants.all().forEach(mutant -> lacking.remove(mutant.invariant()));

        assertThat(lacking).isEqualTo(WITHOUT_MUTANT);
    }

    @Test
    void eachMutantNamesItsCatcher() {
        assertThat(Mutants.all()).allMatch(mutant -> mutant.invariant() != null || mutant.test() != null);
    }

    @ParameterizedTest
    @MethodSource("io.murmuration.testkit.mutants.Mutants#all")
    void eachMutantPatchStillApplies(Mutant mutant) {
        assertThat(PatchedCode.patched(mutant.bug())).isNotEmpty();
    }

    @Test
    void namesUnitTestsThatExist() {
        for (Mutant mutant : Mutants.all()) {
            String test = mutant.test();
            if (test != null) {
                assertThat(PatchedCode.test(test))
                        .content()
                        .contains(" " + test.substring(test.indexOf('#') + 1) + "(");
            }
        }
    }
}
