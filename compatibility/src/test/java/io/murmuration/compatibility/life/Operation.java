package io.murmuration.compatibility.life;

import java.util.List;

/** What happens to a service. The number of pairs grows with the square of these, so prefer to add a variant. */
enum Operation {
    RENAME(Edits.RENAMES),
    ADD(Edits.ADDITIONS),
    MIGRATE(Edits.MIGRATIONS),
    CHANGE_BEHAVIOR(Edits.BEHAVIOR),
    CHANGE_INDICES(Edits.INDICES),
    DROP(Edits.DROPS),
    MISDECLARE(Mistakes.DECLARATIONS),
    BREAK_INDEX(Mistakes.INDICES),
    BREAK_CODE(Mistakes.CODE),
    ROLL_BACK(Rollbacks.ALL),
    RESTORE(Moves.RESTORES),
    IMPORT(Moves.IMPORTS),
    RESHARD(Moves.RESHARDINGS),
    PURGE(Purges.ALL);

    @SuppressWarnings("ImmutableEnumChecker") // from List.of
    final List<Variant> variants;

    Operation(List<Variant> variants) {
        this.variants = variants;
    }
}
