package io.murmuration.projection;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.core.apply.feed.FeedOffset;
import java.sql.Connection;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Builds a projection that applies each event to a database exactly once. It stores its offsets in the table
 * {@code murmuration_offsets}, in the transaction of the handlers. Not thread-safe.
 *
 * @param <E> the type of the events
 */
public final class JdbcProjection<E> {
    private final String name;
    private final ClientFeed<E> feed;
    private final DataSource database;
    private @Nullable Handler<Feed.Event<E>> onEvent;
    private @Nullable Handler<Feed.State<E>> onState;
    private @Nullable Handler<Integer> onReset;
    private FeedOffset start = FeedOffset.START;

    /**
     * Changes the database. It may be called again after a rollback, and for several shards at once.
     *
     * @param <T> what it processes
     */
    @FunctionalInterface
    public interface Handler<T> {
        /**
         * Processes one value.
         *
         * @param connection an open transaction, which the projection commits. It refuses calls and SQL that end it. In
         *     PostgreSQL, what a call sets on it does not hold for the next call
         * @param value the event, the part of the state, or the shard
         * @throws Exception to roll back. The shard then retries this value until it succeeds
         */
        void handle(Connection connection, T value) throws Exception;
    }

    private JdbcProjection(String name, Feed<E> feed, DataSource database) {
        this.name = Objects.requireNonNull(name, "name");
        this.feed = Projection.implementationOf(feed);
        this.database = Objects.requireNonNull(database, "database");
    }

    /**
     * {@return a builder}
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; the offsets are stored under it
     * @param feed the events
     * @param database is asked for a connection for each transaction, so it should be a pool
     * @param <E> the type of the events
     */
    public static <E> JdbcProjection<E> of(String name, Feed<E> feed, DataSource database) {
        return new JdbcProjection<>(name, feed, database);
    }

    /**
     * Sets the handler of the events.
     *
     * @param handler receives the events of each shard in order
     * @return this builder
     */
    public JdbcProjection<E> onEvent(Handler<Feed.Event<E>> handler) {
        onEvent = Objects.requireNonNull(handler);
        return this;
    }

    /**
     * Lets the projection be rebuilt. The handler also runs when a shard first begins, if it can refill the target.
     *
     * @param handler deletes all that the given shard has written, and nothing of the others
     * @return this builder
     */
    public JdbcProjection<E> onReset(Handler<Integer> handler) {
        onReset = Objects.requireNonNull(handler);
        return this;
    }

    /**
     * Makes the projection begin with the current state, when it is new, is rebuilt, or was overtaken by the retention.
     * It needs {@link #onReset}.
     *
     * @param handler writes what the earlier events of an entity, row or plain state would have written
     * @return this builder
     */
    public JdbcProjection<E> onState(Handler<Feed.State<E>> handler) {
        onState = Objects.requireNonNull(handler);
        return this;
    }

    /**
     * Sets where a new or rebuilt projection begins, unless it begins with the state.
     *
     * @param offset {@link Feed#START}, which is the default, or {@link Feed#OLDEST} or {@link Feed#NEWEST} to accept
     *     that earlier events are missing
     * @return this builder
     */
    public JdbcProjection<E> startingAt(String offset) {
        start = Projection.startOf(offset);
        return this;
    }

    /**
     * Starts the projection on this node, without waiting for the group or the database.
     *
     * @return the running projection
     * @throws IllegalArgumentException if the name is invalid, a handler is missing, or the pool's initial SQL sets a
     *     variable such as {@code app.tenant}
     */
    public Projection start() {
        if (onEvent == null || (onState != null && onReset == null)) {
            throw new IllegalArgumentException("The projection " + name + " needs "
                    + (onEvent == null
                            ? ".onEvent(...)."
                            : ".onReset(...), because loading the state may have to begin again."));
        }
        PoolVariables.requireNone(name, database);
        JdbcTarget.Handlers<E> handlers =
                new JdbcTarget.Handlers<>(onEvent, onState == null ? (connection, state) -> {} : onState, onReset);
        return new Projection(
                name,
                feed,
                onState == null ? start : null,
                onReset != null,
                shard -> new JdbcTarget<>(database, feed.access().group(), name, shard, handlers));
    }
}
