package io.murmuration.machine;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.EntityTable;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.Response;

/** What the leader logs about the folds of entities. The text before the parenthesis limits how often it does. */
final class FoldWarnings {
    private FoldWarnings() {}

    static void rowsDiscarded(EntityTable table, Object command, String key) {
        warn(
                table,
                "a rejection of " + nameOf(command) + " discards its changes to rows but keeps its actions and entity"
                        + " (choose with Rows.keepOnRejection or Rows.discardOnRejection) entity=" + key);
    }

    static void allDiscarded(EntityTable table, Object command, String key) {
        warn(table, ofAllDiscarded(command, key));
    }

    static void allDiscardedUnlessAnswered(EntityTable table, Object command, String key) {
        if (table instanceof Cells cells) {
            cells.warnUnlessAnswered(ofAllDiscarded(command, key));
        }
    }

    private static String ofAllDiscarded(Object command, String key) {
        return "a rejection discards all that the fold of " + nameOf(command) + " has done"
                + " (a fold that calls or is called is all or nothing; to keep something,"
                + " check with Rows.query before the first call) entity=" + key;
    }

    static void successorProtected(EntityTable table, Object answer, String key) {
        warn(
                table,
                "discards the entity, rows and timers from " + nameOf(answer)
                        + " (its sender was deleted, and another entity has the key; compensate with an emitted"
                        + " command) entity="
                        + key);
    }

    /** Logs the cause of a refusal that takes the form of a rejection, and returns that rejection. */
    static <E, R> Applied<Entities<E>, R> refused(EntityState<E> state, Object command, String reason) {
        if (FoldRules.of(state.table()).keepsWork()) {
            warn(state.table(), "refuses the command " + nameOf(command) + " (" + reason + ")");
        }
        return Applied.rejected(state, reason);
    }

    private static void warn(EntityTable table, String sentence) {
        if (table instanceof Cells cells) {
            cells.warn(sentence);
        }
    }

    static String nameOf(Object command) {
        if (command instanceof Response<?, ?> response) {
            return "the answer to " + response.commandType().getSimpleName();
        }
        return (command instanceof Enum<?> constant ? constant.getDeclaringClass() : command.getClass())
                .getSimpleName();
    }
}
