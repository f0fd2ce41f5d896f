package io.murmuration;

import io.murmuration.actor.feed.ClientFeed;
import java.time.Instant;
import java.util.function.IntFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The events that the folds of a group or sharded service have {@linkplain io.murmuration.machine.Applied#publish
 * published}. Each shard has its own order and offsets, and a single group is shard 0. Streams pull on demand, continue
 * through failovers and moves, and fail with a {@link FeedException} instead of skipping an event. Thread-safe.
 *
 * @param <E> the type of the events
 */
public interface Feed<E> {
    /** The offset before the first event that was ever published. It fails once that has been dropped. */
    String START = "start";

    /** The offset before the oldest event that is still retained. */
    String OLDEST = "oldest";

    /** The offset after the newest event, as of the stream's first read. */
    String NEWEST = "newest";

    /**
     * {@return the feed of a group or service}
     *
     * @param client a replica, a remote client or a sharded service
     * @param events the type that the machine has declared with {@code publishing}
     * @param <E> that type
     * @throws IllegalArgumentException if the client's machine does not declare it
     */
    static <E> Feed<E> of(GroupClient client, Class<E> events) {
        return ClientFeed.of(client, events);
    }

    /** {@return the number of shards} */
    int shards();

    /**
     * {@return an endless stream of one shard's events}
     *
     * @param shard the shard, from 0
     * @param after the offset of the last event that was processed, {@link #START}, {@link #OLDEST} or {@link #NEWEST}
     * @throws IllegalArgumentException if there is no such shard, or the text is no offset
     */
    Source<Event<E>, NotUsed> events(int shard, String after);

    /**
     * {@return the merged streams of all shards}
     *
     * @param after returns the offset for a shard. It is called whenever the stream is run
     */
    Source<Event<E>, NotUsed> events(IntFunction<String> after);

    /**
     * Reads a shard's state as it is at one log index, and continues with exactly the events after that index.
     *
     * @param shard the shard, from 0
     * @return an endless stream of each {@link State}, then one {@link StateEnd}, and then each {@link Event}
     * @throws IllegalArgumentException if there is no such shard, or the client was created without the state machine
     */
    Source<Item<E>, NotUsed> stateAndEvents(int shard);

    /**
     * An element of {@link #stateAndEvents}.
     *
     * @param <E> the type of the events
     */
    sealed interface Item<E> {}

    /**
     * A published event.
     *
     * @param shard its shard
     * @param offset resumes the stream after this event, on any node. It is opaque, and has at most 64 ASCII characters
     * @param key the key of its entity, or the one that its fold has given it
     * @param time the {@linkplain io.murmuration.machine.Meta#time time} of its fold
     * @param value what the fold has published
     * @param <E> the type of the events
     */
    record Event<E>(int shard, String offset, String key, Instant time, E value) implements Item<E> {}

    /**
     * An entity, a row, or the whole state of a machine without entities. All entities come before all rows.
     *
     * @param shard its shard
     * @param kind the name of an entity's kind; empty for the first kind, and for anything else
     * @param key the key of the entity, or of the row's entity; otherwise empty
     * @param table the name of a row's table; otherwise empty
     * @param row the key of a row; otherwise empty
     * @param value the entity, row or state
     * @param <E> the type of the events
     */
    record State<E>(int shard, String kind, String key, String table, String row, Object value) implements Item<E> {}

    /**
     * Says that the state is complete.
     *
     * @param shard its shard
     * @param offset resumes the stream with the first event that the state does not reflect
     * @param <E> the type of the events
     */
    record StateEnd<E>(int shard, String offset) implements Item<E> {}
}
