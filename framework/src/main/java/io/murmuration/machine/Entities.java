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
 * <p>{@link #find} and {@link #page} are for tests and invariants. A running replica offers only queries, and its read
 * functions can only count the entities.
 *
 * @param <E> the type of an entity
 * @since 0.3.0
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

    /** {@return how many entities exist} */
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
}
