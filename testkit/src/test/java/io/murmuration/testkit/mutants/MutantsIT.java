package io.murmuration.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plants each bug and requires that the expected invariant or test catches it, on a seed that the unpatched code
 * passes.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("cpu")
final class MutantsIT {
    /** {@code -Dmutants=REGEX} selects those with a match in their name. */
    static List<Mutant> mutants() {
        Pattern wanted = Pattern.compile(System.getProperty("mutants", ""));
        return Mutants.all().stream()
                .filter(mutant -> wanted.matcher(mutant.name()).find())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void eachMutantIsCaughtByItsExpectedCheck(Mutant mutant) {
        Hunt hunt = Hunt.of(mutant);

        assertThat(hunt.finding())
                .as(
                        "The mutant survived %d seeds, although %s. They found %s",
                        hunt.seed(), mutant.breaks(), hunt.others())
                .isNotNull();
        System.out.println("Seed " + hunt.seed() + " catches \"" + mutant.name() + "\".");
        assertThat(Hunt.control(mutant, hunt.seed()))
                .as("The unmutated code on seed %d", hunt.seed())
                .isNull();
    }
}
