package io.murmuration.benchmarks.entities;

import io.murmuration.Feed;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;

/** A member of {@link FeedBenchmark}, which also generates the load and reads the feed. */
final class FeedNode {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int KEYS = 100_000;

    /** Small enough that each measured event replaces an old one. */
    private static final long FEED_BYTES = 16 << 20;

    record Value(String text) {}

    record Put(String key, String text) implements Command<Integer> {}

    record Stored(int length, long index) {}

    private final MurmurationNode node;
    private final Map<String, Replica<?>> groups = new HashMap<>();

    private FeedNode(MurmurationNode node) {
        this.node = node;
        groups.put("silent", node.start(silent()));
        groups.put("feed", node.start(Group.of("feed", machine(true))));
    }

    static Group<?> silent() {
        return Group.of("silent", machine(false));
    }

    private static StateMachine<Entities<Value>> machine(boolean publishes) {
        EntityBuilder<Value> builder = Entities.startingFrom(new Value(""), Put.class, Put::key)
                .on(Put.class, (value, put, meta) -> {
                    Applied<Value, Integer> result = Applied.of(new Value(put.text()), 1);
                    return publishes ? result.publish(new Stored(put.text().length(), meta.index())) : result;
                });
        return (publishes ? builder.publishing(Stored.class, Duration.ofDays(1), FEED_BYTES) : builder).build();
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            FeedNode member = new FeedNode(node);
            JvmChild.serve(request -> CompletableFuture.supplyAsync(() -> member.answer(request.split(" ", -1))));
            JvmChild.ready("");
        });
    }

    private String answer(String... words) {
        Replica<?> group = Objects.requireNonNull(groups.get(words[1]));
        Duration time = Duration.ofMillis(Long.parseLong(words[2]));
        return switch (words[0]) {
            case "lead" -> join(group.admin().transferLeadership("n1", LONG).thenApply(members -> ""));
            case "catch-up" -> join(group.readIndexed(state -> "", LONG)).value();
            case "put" -> join(new ClosedLoop(() -> put(group)).run(256, time).thenApply(CounterLoad::json));
            case "read" -> Long.toString(readBacklog(group, time));
            case "latency" -> latencies(group, time);
            default -> throw new IllegalArgumentException("Unknown request " + words[0] + ".");
        };
    }

    /** Reads all retained events again and again, and returns how many it has decoded. */
    private long readBacklog(Replica<?> group, Duration time) {
        ClientFeed<Stored> feed = ClientFeed.of(group, Stored.class);
        FeedView view = join(new ProjectionAdmin(feed.access(), LONG).view(0, ""));
        long events = 0;
        for (long start = System.nanoTime(); System.nanoTime() - start < time.toNanos(); ) {
            events += join(feed.events(0, Feed.OLDEST)
                    .take(view.end() - view.first())
                    .runFold(0L, (count, event) -> count + 1, node.system()));
        }
        return events;
    }

    /** The median nanoseconds from a lone command's call to its reply, and to its event. */
    private String latencies(Replica<?> group, Duration time) {
        BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
        List<Long> replies = new ArrayList<>();
        List<Long> events = new ArrayList<>();
        KillSwitch stream = Feed.of(group, Stored.class)
                .events(0, Feed.NEWEST)
                .viaMat(KillSwitches.single(), Keep.right())
                .to(Sink.foreach(event -> arrivals.add(System.nanoTime())))
                .run(node.system());
        try {
            do {
                join(put(group));
            } while (arrivals.poll(5, TimeUnit.SECONDS) == null);
            for (long start = System.nanoTime(); events.isEmpty() || System.nanoTime() - start < time.toNanos(); ) {
                Thread.sleep(20);
                long asked = System.nanoTime();
                replies.add(join(put(group).thenApply(reply -> System.nanoTime())) - asked);
                events.add(arrivals.take() - asked);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            stream.shutdown();
        }
        Collections.sort(replies);
        Collections.sort(events);
        return replies.get(replies.size() / 2) + " " + events.get(events.size() / 2);
    }

    private static CompletionStage<Integer> put(Replica<?> group) {
        return group.ask(
                new Put("k" + ThreadLocalRandom.current().nextInt(KEYS), EntityNode.randomText(EntityNode.VALUE_BYTES)),
                LONG);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
