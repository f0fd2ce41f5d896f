package io.murmuration.projection;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.http.json.FeedJson;
import java.util.Map;
import java.util.Objects;

/**
 * Builds a projection that writes each event to a Kafka topic, exactly once for readers with
 * {@code isolation.level=read_committed}. A record has the event's key, and its value as JSON. It needs
 * {@code kafka-clients} on the class path. Not thread-safe.
 *
 * @param <E> the type of the events
 */
public final class KafkaProjection<E> {
    private final String name;
    private final ClientFeed<E> feed;
    private final String topic;
    private final Map<String, Object> settings;
    private FeedOffset start = FeedOffset.START;
    private boolean withState;

    private KafkaProjection(String name, Feed<E> feed, String topic, Map<String, ?> settings) {
        this.name = Objects.requireNonNull(name, "name");
        this.feed = Projection.implementationOf(feed);
        this.topic = Objects.requireNonNull(topic, "topic");
        this.settings = Map.copyOf(settings);
    }

    /**
     * {@return a builder}
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; the offsets are stored under it
     * @param feed the events
     * @param topic the topic
     * @param settings those of a Kafka producer, with at least {@code bootstrap.servers}
     * @param <E> the type of the events
     */
    public static <E> KafkaProjection<E> of(String name, Feed<E> feed, String topic, Map<String, ?> settings) {
        return new KafkaProjection<>(name, feed, topic, settings);
    }

    /**
     * Makes the projection begin with a record for each entity and row, when it is new, is rebuilt, or was overtaken by
     * the retention. The header {@code murmuration-record} tells them from events.
     *
     * @return this builder
     */
    public KafkaProjection<E> withState() {
        withState = true;
        return this;
    }

    /**
     * Sets where a new or rebuilt projection begins, unless it begins with the state.
     *
     * @param offset {@link Feed#START}, which is the default, or {@link Feed#OLDEST} or {@link Feed#NEWEST} to accept
     *     that earlier events are missing
     * @return this builder
     */
    public KafkaProjection<E> startingAt(String offset) {
        start = Projection.startOf(offset);
        return this;
    }

    /**
     * Starts the projection on this node, without waiting for the group or the brokers.
     *
     * @return the running projection
     * @throws IllegalArgumentException if the name, the topic or a setting is invalid, or the events have no JSON form
     * @throws IllegalStateException if {@code kafka-clients} is missing
     */
    public Projection start() {
        try {
            KafkaTarget.requireValid(topic, settings);
        } catch (NoClassDefFoundError missing) {
            throw new IllegalStateException(
                    "The projection " + name + " needs org.apache.kafka:kafka-clients. Add it to your dependencies.",
                    missing);
        }
        FeedJson json = new FeedJson(feed.type(), ValueJson.of(feed.codec())::writeByClass);
        return new Projection(
                name,
                feed,
                withState ? null : start,
                true,
                shard -> new KafkaTarget<>(settings, topic, feed.access().group(), name, shard, json));
    }
}
