package io.murmuration.machine;

import java.util.Optional;

/**
 * The rows of one entity during one fold or query. A fold sees its own changes. They take effect together with its
 * result, unless it throws, or rejects its command without {@link #keepOnRejection}. Not thread-safe. In a machine with
 * calls, a fold fails if it uses them on another thread.
 *
 * <p>A fold may read 10,000 rows and write 1,000, with 4 MiB each way and 128 KiB in one row. A query may read as much.
 * The folds and queries that it calls share these limits, and their entities count too. It may call 100 commands in
 * all, nested 8 deep. Beyond that, or if any other call here fails, the command or query is refused, even if it catches
 * the exception.
 */
public interface Rows {
    /**
     * {@return a row, if it exists}
     *
     * @param table a table of this entity's kind
     * @param key the row's key
     * @param <T> the type of the row
     */
    <T> Optional<T> find(Table<T> table, String key);

    /**
     * {@return the first of this entity's rows in a range} A range {@linkplain RowRange#in in its partition} spans all
     * entities there, and may be of any kind.
     *
     * @param range a range of a table of this entity's kind, or of one of that table's indices
     * @param <T> the type of a row
     */
    <T> RowPage<T> page(RowRange<T> range);

    /**
     * Counts the rows of a range without decoding them. Ten of them count as one row toward the limit of reads.
     *
     * @param range a range as for {@link #page}, whose page size is ignored
     * @param limit where to stop, from 1; one above {@link RowCount#LIMIT_MAX} becomes that. A range of a table also
     *     stops after 64 MiB of rows
     * @return the count, which includes this fold's changes to rows. If it has stopped early, {@link RowCount#value}
     *     throws
     */
    RowCount count(RowRange<?> range, int limit);

    /**
     * {@return whether an index can be read} That is false until one that was {@linkplain Index#addedIn added} is built
     * in this entity's group.
     *
     * @param index a declared index
     */
    boolean isComplete(Index<?, ?> index);

    /**
     * Adds or replaces a row. The entity exists from then on, even if it equals the initial one.
     *
     * @param table a table of this entity's kind
     * @param key 1 to {@link Keys#LENGTH_MAX} characters of valid Unicode
     * @param row the row
     * @param <T> the type of the row
     */
    <T> void put(Table<T> table, String key, T row);

    /**
     * Deletes a row, if it exists.
     *
     * @param table a table of this entity's kind
     * @param key the row's key
     */
    void delete(Table<?> table, String key);

    /**
     * Applies a command to another entity of the same partition, as part of this fold's log entry. Later calls and
     * queries see its changes.
     *
     * <p>From the first call on, the entry is all or nothing. If any of its folds rejects, no entity, row, timer,
     * effect or event of any of them is kept. The client gets the outermost rejection, even if this fold ignores the
     * answer. If the called fold throws, so does this one, even if it catches the exception.
     *
     * <p>To go on after a rejection, use {@link #tryCall}. If the fold of a timer, a sent command, an answer or an
     * effect's result reads a rejected answer of this method and still accepts its own command, that command fails and
     * is kept for a corrected release.
     *
     * @param command a command that was declared with {@link EntityBuilder#calling}, for an entity whose fold is not
     *     running
     * @param <R> the type of the reply
     * @return the reply or the rejection
     */
    <R> Answer<R> call(Command<R> command);

    /**
     * Like {@link #call}, but a rejection undoes only this call, with all that it has called. This fold goes on from
     * the state before it. An invalid key is such a rejection too.
     *
     * <p>Nothing else differs. An exception, an exceeded limit or a call into another partition fails the whole
     * command. A call that was undone still counts toward the limits, and keeps its {@link Meta#step}. If this fold
     * then rejects its own command, nothing of the entry is kept.
     *
     * @param command a command as for {@link #call}
     * @param <R> the type of the reply
     * @return the reply or the rejection
     */
    <R> Answer<R> tryCall(Command<R> command);

    /**
     * Answers a query of the same partition from the state that this fold or query sees.
     *
     * @param query a query that was declared with {@link EntityBuilder#calling}. In a fold, it must not name an entity
     *     whose fold is running
     * @param <R> the type of the reply
     * @return the reply
     */
    <R> R query(Query<R> query);

    /**
     * Keeps all of this fold's changes to rows even if it rejects its command, like its entity and its actions. It has
     * no effect in a fold that is called, or has {@linkplain #call called} a command.
     */
    void keepOnRejection();

    /**
     * Confirms that a rejection discards this fold's changes to rows, as it does by default. Without this call or
     * {@link #keepOnRejection}, the leader warns if such a rejection has actions or changes the entity. The last of
     * these calls counts.
     */
    void discardOnRejection();

    /**
     * A {@link io.murmuration.machine.Fold} that also receives its entity's rows.
     *
     * @param <E> the type of the entity
     * @param <C> the type of the command
     * @param <R> the type of the reply
     */
    @FunctionalInterface
    interface Fold<E, C, R> {
        /**
         * {@return the next entity, with a reply or a rejection}
         *
         * @param entity the current entity
         * @param rows its rows
         * @param command the command
         * @param meta the entry's index, term and time
         */
        Applied<E, R> apply(E entity, Rows rows, C command, Meta meta);
    }

    /**
     * Answers a query from an entity and its rows.
     *
     * @param <E> the type of the entity
     * @param <Q> the type of the query
     * @param <R> the type of the reply
     */
    @FunctionalInterface
    interface Reader<E, Q, R> {
        /**
         * {@return the reply}
         *
         * @param entity the entity, or the initial one if it does not exist
         * @param rows its rows, which cannot be changed
         * @param query the query
         */
        R apply(E entity, Rows rows, Q query);
    }
}
