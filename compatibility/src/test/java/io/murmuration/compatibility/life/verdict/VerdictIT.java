package io.murmuration.compatibility.life.verdict;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries a sample of the grammar, with one edit in each place. {@code verdict.edits} lists others. */
@Tag("slow")
final class VerdictIT {
    private static final String SAMPLE = "widen:ENTITY:TOP,rename-field:ROW:LIST:sharded,add-constant:COMMAND:FIELD,"
            + "retype:REPLY:TOP,remove-member:TIMER:OPTIONAL,add-filled-optional:EFFECT:MAP,"
            + "rename-class-with-alias:EVENT:TOP,change-key-function:KEY:TOP,add-required:INITIAL:SEALED,"
            + "merge-constants:INDEX:TOP";

    @Test
    void aSafeEditRollsOutAndAnyOtherHarmsOnlyItsNode(@TempDir Path directory) throws Exception {
        Batches.run(Edit.parse(System.getProperty("verdict.edits", SAMPLE)), directory);
    }
}
