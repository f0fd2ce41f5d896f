package io.murmuration.machine;

import java.util.Optional;
import java.util.function.Function;

/**
 * The state of a machine that folds each command into one entity. The framework owns the table of entities, and keeps
 * it in the heap or on disk.
 *
 * <pre>{@code
 * StateMachine<Entities<Account>> machine = Entities.startingFrom(new Account(0), Change.class, Change::account)
 *     .on(Deposit.class, Account::deposit)
 *     .answering(Balance.class, Balance::account, (account, query) -> account.balance())
 *     .build();
 * }</pre>
 *
 * <p>The methods that read entities and rows are for tests and invariants. A running replica offers only queries, and
 * its read functions can only count the entities.
 *
 * @param <E> the type of an entity
 */
public interface Entities<E> {
    /**
     * Starts building a machine of entities.
     *
     * @param initial what a fold or query receives for an entity that does not exist. Replay depends on it as on a
     *     fold, so a later release must not change it
     * @param commands the sealed interface of all commands
     * @param key a pure function that names a command's entity. The command is rejected unless the key has 1 to
     *     {@link Keys#LENGTH_MAX} characters of valid Unicode
     * @param <E> the type of an entity
     * @param <C> the type of all commands
     * @return a builder on which to register a fold for each command type
     */
    static <E, C> EntityBuilder<E> startingFrom(E initial, Class<C> commands, Function<? super C, String> key) {
        return new EntityBuilder<>(initial, commands, command -> key.apply(commands.cast(command)));
    }

    /** {@return how many entities exist; the state of a machine counts those of all kinds} */
    long size();

    /**
     * {@return the entity with this key, if it exists}
     *
     * @param key the key
     */
    Optional<E> find(String key);

    /**
     * {@return the first entities in a range}
     *
     * @param range the keys, and the most entities to return
     */
    Page<E> page(KeyRange range);

    /**
     * {@return the entities of another kind}
     *
     * @param name the name that was passed to {@link EntityBuilder#kind}
     * @param type their type
     * @param <K> their type
     */
    <K> Entities<K> kind(String name, Class<K> type);

    /**
     * {@return the rows of an entity, as a query reads them}
     *
     * @param key the entity's key
     */
    Rows rowsOf(String key);

    /**
     * {@return the first rows in a range, from all entities}
     *
     * @param range a whole table, or a range of an index
     * @param <T> the type of a row
     */
    <T> RowPage<T> rows(RowRange<T> range);
}
