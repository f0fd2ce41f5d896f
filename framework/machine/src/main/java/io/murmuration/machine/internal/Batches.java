package io.murmuration.machine.internal;

/**
 * Bounds the work of one step. Replay depends on all but {@code skipped}, so they must never change.
 *
 * @param inline the rows of each table that are deleted together with their entity
 * @param rows the rows or index entries in one step of {@link Maintenance}
 * @param entities the entities in such a step
 * @param skipped the rows of deleted entities after which a page ends early
 */
public record Batches(int inline, int rows, int entities, int skipped) {
    static final Batches DEFAULT = new Batches(16, 256, 64, 4_096);
    static final Batches SMALL = new Batches(1, 2, 2, 3);

    int of(Relation relation) {
        return relation.isTable() ? rows : entities;
    }

    /** Marks the initial entity of a simulated machine, whose few rows should take several steps. */
    public interface Small {}
}
