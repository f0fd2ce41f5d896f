package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Feed;
import io.murmuration.GroupClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a release showed of a {@link Library} or {@link Turnstile}, and what it still owed. It is stored as JSON beside
 * the data, so the component names must not change.
 *
 * @param pending the events that requests and answers have yet to publish
 * @param projected for each shard, the offset up to which {@link ProjectionTarget#NAME} has run
 */
record LibraryRecording(
        List<Shard> shards, List<SavedPage> pages, List<Library.Event> pending, List<String> projected) {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Shard(FeedConsumer.State state, List<Published> events) {}

    record Published(String offset, String key, String time, String text) {
        static Published of(Feed.Event<Library.Event> event) {
            return new Published(
                    event.offset(),
                    event.key(),
                    event.time().toString(),
                    event.value().text());
        }
    }

    /** The position is null for the first page. */
    record SavedPage(Library.Listing listing, String position, List<String> lines) {}

    static LibraryRecording read(Path directory, String name) throws IOException {
        return JSON.readValue(directory.resolve(name + ".json").toFile(), LibraryRecording.class);
    }

    void write(Path directory, String name) throws IOException {
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(name + ".json").toFile(), this);
    }

    static List<Shard> shardsOf(FeedConsumer<Library.Event> consumer) {
        List<Shard> shards = new ArrayList<>();
        for (int shard = 0; shard < consumer.feed().shards(); shard++) {
            FeedConsumer.State state = consumer.state(shard);
            shards.add(new Shard(
                    state,
                    consumer.between(shard, Feed.OLDEST, state.end()).stream()
                            .map(Published::of)
                            .toList()));
        }
        return shards;
    }

    static List<SavedPage> pagesOf(GroupClient library) {
        List<SavedPage> pages = new ArrayList<>();
        for (Library.Listing listing : Library.Listing.values()) {
            Optional<String> position = Optional.empty();
            do {
                Library.Lines page = join(library.query(listing.at(position)));
                pages.add(new SavedPage(listing, position.orElse(null), page.lines()));
                position = page.next();
            } while (position.isPresent());
        }
        return pages;
    }
}
