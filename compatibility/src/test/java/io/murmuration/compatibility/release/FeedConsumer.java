package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.Feed;
import io.murmuration.bootstrap.MurmurationNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Reads a feed up to its current end, on this build or on a release since 0.4.0. */
record FeedConsumer<E>(Feed<E> feed, MurmurationNode node) {
    /** The entities and rows of a shard, and the offset that they reflect. The component names are recorded. */
    record State(List<String> values, String end) {}

    State state(int shard) {
        List<Feed.Item<E>> items = all(feed.stateAndEvents(shard).takeWhile(Feed.State.class::isInstance, true));
        List<String> values = new ArrayList<>();
        for (Feed.Item<E> item : items) {
            if (item instanceof Feed.State<E> each) {
                values.add(String.join("|", each.kind(), each.key(), each.table(), each.row(), "" + each.value()));
            }
        }
        return new State(values, ((Feed.StateEnd<E>) items.get(values.size())).offset());
    }

    /** The events after one offset, up to and including another. */
    List<Feed.Event<E>> between(int shard, String after, String end) {
        return after.equals(end)
                ? List.of()
                : all(feed.events(shard, after)
                        .takeWhile(event -> !event.offset().equals(end), true));
    }

    /** The events after each shard's offset, shard by shard. */
    List<Feed.Event<E>> after(IntFunction<String> offsets) {
        return IntStream.range(0, feed.shards())
                .mapToObj(shard ->
                        between(shard, offsets.apply(shard), state(shard).end()))
                .flatMap(List::stream)
                .toList();
    }

    private <T> List<T> all(Source<T, ?> source) {
        return join(source.completionTimeout(Duration.ofMinutes(1)).runWith(Sink.seq(), node.system()));
    }
}
