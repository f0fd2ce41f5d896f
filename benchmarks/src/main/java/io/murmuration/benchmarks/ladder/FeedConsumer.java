package io.murmuration.benchmarks.ladder;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.benchmarks.ladder.Service.Deposited;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.apply.feed.FeedView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;

/** Reads the events of a rung without shards on one of its nodes. */
record FeedConsumer(MurmurationNode node, GroupClient group, Deposits deposits) {
    private static final Duration LONG = Duration.ofMinutes(5);

    /** Reads all retained events again and again, and returns how many it has decoded. */
    long readBacklog(Duration time) {
        ClientFeed<Deposited> feed = ClientFeed.of(group, Deposited.class);
        FeedView view = join(new ProjectionAdmin(feed.access(), LONG).view(0, ""));
        long events = 0;
        for (long start = System.nanoTime(); System.nanoTime() - start < time.toNanos(); ) {
            events += join(feed.events(0, Feed.OLDEST)
                    .take(view.end() - view.first())
                    .runFold(0L, (count, event) -> count + 1, node.system()));
        }
        return events;
    }

    /** Describes the median times from a lone command's call to its reply, and to its event. */
    String latencies(Duration time) throws InterruptedException {
        BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
        List<Long> replies = new ArrayList<>();
        List<Long> events = new ArrayList<>();
        KillSwitch stream = Feed.of(group, Deposited.class)
                .events(0, Feed.NEWEST)
                .viaMat(KillSwitches.single(), Keep.right())
                .to(Sink.foreach(event -> arrivals.add(System.nanoTime())))
                .run(node.system());
        try {
            do {
                join(deposits.send(group));
            } while (arrivals.poll(5, TimeUnit.SECONDS) == null);
            for (long start = System.nanoTime(); events.isEmpty() || System.nanoTime() - start < time.toNanos(); ) {
                Thread.sleep(20);
                long asked = System.nanoTime();
                replies.add(join(deposits.send(group).thenApply(reply -> System.nanoTime())) - asked);
                events.add(arrivals.take() - asked);
            }
        } finally {
            stream.shutdown();
        }
        Collections.sort(replies);
        Collections.sort(events);
        double reply = replies.get(replies.size() / 2) / 1e6;
        double event = events.get(events.size() / 2) / 1e6;
        return String.format(
                Locale.ROOT, "reply after %.2f ms, event after %.2f ms, ratio %.2f", reply, event, event / reply);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
