package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.projection.Projection;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends the commands of {@link TablesWriter} to one {@link Library} or {@link Turnstile}, and records the result. */
final class LibraryScript {
    /** Their order differs between UTF-8 and UTF-16, and stored keys escape some of them. Books have the same keys. */
    private static final List<String> KEYS = List.of(Library.REGULAR, "a/b%c", "大卫", "\uD83D\uDC26", "\uFF21", "bob");

    private static final List<Library.Hold> HOLDS = List.of(Library.Hold.values());

    final GroupClient client;
    final FeedConsumer<Library.Event> consumer;
    final List<Library.Event> pending = new ArrayList<>();
    private List<String> projected = List.of();

    LibraryScript(FixtureCluster cluster, Function<MurmurationNode, GroupClient> start) {
        client = cluster.onEach(start).get(0);
        consumer = new FeedConsumer<>(Feed.of(client, Library.Event.class), cluster.node("n1"));
        join(client.ready());
    }

    /** Returns when only the requests and answers that are held back remain. */
    void play(String round) {
        if (!isLibrary()) {
            KEYS.forEach(key -> join(client.ask(new Turnstile.Visit(round + " " + key))));
            return;
        }
        // So many rows are deleted in the background, and the next ones belong to a new generation.
        join(client.ask(new Library.Shelve("guest", 0, 20, 0)));
        join(client.ask(new Library.Leave("guest")));
        join(client.ask(new Library.Shelve("guest", 1, 3, 0)));
        Set<Library.Event> published = new HashSet<>();
        for (int at = 0; at < KEYS.size(); at++) {
            published.addAll(borrow(round, at, KEYS.get((at + 1) % KEYS.size()), Library.Hold.NOTHING));
        }
        for (Library.Hold hold : HOLDS) {
            published.addAll(borrow(round, 0, Library.MISSING, hold));
            published.addAll(borrow(round, 1 + HOLDS.indexOf(hold), Library.REGULAR, hold));
        }
        join(consumer.feed()
                .events(shard -> Feed.OLDEST)
                .filter(event -> published.contains(event.value()))
                .take(published.size())
                .completionTimeout(FixtureNode.TIMEOUT)
                .run(consumer.node().system()));
    }

    /** Returns the events that are not held back. */
    private List<Library.Event> borrow(String round, int member, String book, Library.Hold hold) {
        String loan = "loan %s %d %s %s".formatted(round, member, book, hold);
        BigDecimal fee = BigDecimal.valueOf(75L * (member + HOLDS.indexOf(hold) - 3), 2);
        join(client.ask(loan, new Library.Borrow(KEYS.get(member), new Library.Lend(book, loan, hold), fee)));
        Object answer = book.equals(Library.MISSING) ? new Library.Missing(book) : new Library.Lent(book);
        List<Library.Event> events =
                List.of(new Library.Event(loan + " requested"), new Library.Event(loan + " " + answer));
        int published = switch (hold) {
            case REQUEST -> 0;
            case ANSWER -> 1;
            case NOTHING -> 2;
        };
        pending.addAll(events.subList(published, events.size()));
        return events.subList(0, published);
    }

    /** Runs a projection to the end of the feed, and rebuilds it, so that its position has a later generation. */
    void project(ProjectionTarget target, String name) {
        try (Projection projection = target.start(name, consumer.feed(), handled -> {})) {
            ProjectionTarget.awaitCurrent(projection);
            join(projection.rebuild());
            ProjectionTarget.awaitCurrent(projection);
        }
        projected = IntStream.range(0, consumer.feed().shards())
                .mapToObj(shard -> consumer.state(shard).end())
                .toList();
    }

    void record(Path directory) throws IOException {
        new LibraryRecording(
                        LibraryRecording.shardsOf(consumer),
                        isLibrary() ? LibraryRecording.pagesOf(client) : List.of(),
                        pending,
                        projected)
                .write(directory, client.group());
    }

    private boolean isLibrary() {
        return !client.group().equals(Turnstile.GROUP);
    }
}
