package io.murmuration.core.apply;

/** Times the folds of a {@link Machine}, which has no clock. It never affects a result. */
public interface FoldMonitor {

    FoldMonitor NONE = new FoldMonitor() {};

    /** The fold of an entry's decoded command begins. */
    default void folds(PreparedEntry entry, Object command, boolean dryRun) {}

    /** Whether the current message has taken so long that a slice or a dry run should end. */
    default boolean isTurnOver() {
        return false;
    }
}
