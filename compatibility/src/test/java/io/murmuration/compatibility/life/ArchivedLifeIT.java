package io.murmuration.compatibility.life;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores from logs that span many releases, which a random life rarely has because each move begins a new one. */
@Tag("slow")
final class ArchivedLifeIT {
    private static final String SCHEMAS = "repair-state:LOG,add-index:SNAPSHOT,drop-table:LOG,migrate:LOG,"
            + "replace-index-in-version:LOG,drop-kind:SNAPSHOT,undo-command:LOG,restructure:LOG,undo-step:LOG";

    private static final String REMEDIES = "change-index-function:SNAPSHOT,throw-in-fold:LOG,add-table:LOG,"
            + "roll-back:LOG,purge-entity:LOG,restore-latest:LOG,reshard:LOG,undo-step:LOG";

    /** These seeds have tenants, on disk and in the heap. */
    @Test
    void aRestoreReplaysTheUpgradesSchemaChangesAndRemediesSinceItsBase(@TempDir Path directory) throws Exception {
        Lives.run(
                List.of(
                        Plan.parse(1, Lives.NODES, SCHEMAS),
                        Plan.parse(2, Lives.NODES, SCHEMAS),
                        Plan.parse(4, Lives.NODES, REMEDIES),
                        Plan.parse(5, Lives.NODES, REMEDIES)),
                directory);
    }
}
