package io.murmuration.testkit.mutants;

import org.jspecify.annotations.Nullable;

/** An attempt to catch a mutant. */
public interface Trial {
    /**
     * Runs the trial once.
     *
     * @param seed determines every random choice
     * @return the failure, or null if all checks passed
     */
    @Nullable
    Finding run(long seed);
}
