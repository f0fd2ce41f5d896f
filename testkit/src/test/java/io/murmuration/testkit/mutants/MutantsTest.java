package io.murmuration.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every patch still applies and that the documented counts are current, without the slow {@link MutantsIT}.
 */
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

    @Test
    void verificationPageStatesTheCurrentMutantCounts() throws IOException {
        List<Mutant> all = Mutants.all();
        long simulated =
                all.stream().filter(mutant -> mutant.unitTest() == null).count();
        long amongGroups = all.stream()
                .filter(mutant -> mutant.unitTest() == null && mutant.groups() > 1)
                .count();

        assertThat(Files.readString(PatchedCode.MODULES.resolve("docs/internals/verification.md")))
                .contains(
                        simulated + " of the " + all.size() + " are found by simulations, " + amongGroups + " of them");
    }
}
