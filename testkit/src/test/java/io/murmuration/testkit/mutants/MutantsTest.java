package io.murmuration.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every patch still applies, without the slow {@link MutantsIT}. */
final class MutantsTest {
    @ParameterizedTest
    @MethodSource("io.murmuration.testkit.mutants.Mutants#all")
    void eachMutantPatchStillApplies(Mutant mutant) {
        assertThat(PatchedCode.patched(mutant.bug())).isNotEmpty();
    }

    @Test
    void namesUnitTestsThatExist() {
        for (Mutant mutant : Mutants.all()) {
            String test = mutant.unitTest();
            if (test != null) {
                assertThat(PatchedCode.test(test))
                        .content()
                        .contains(" " + test.substring(test.indexOf('#') + 1) + "(");
            }
        }
    }
}
