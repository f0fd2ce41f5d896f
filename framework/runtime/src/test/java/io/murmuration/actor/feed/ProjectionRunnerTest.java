package io.murmuration.actor.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

final class ProjectionRunnerTest {
    private static final ProjectionRecord CAUGHT_UP =
            new ProjectionRecord("p", 9, 0, "gone/n3", 0, 0, 7, -1, ProjectionRecord.Rebuilds.ALWAYS, "");

    @Test
    void onlyTheLeaderTakesOverAnIdleShardAndNotAtOnce() {
        assertThat(changesWithin(30, true)).isEmpty();
        assertThat(changesWithin(31, true)).containsExactly(Projections.Change.REPORT.of(CAUGHT_UP.ownedBy("i/n1")));
        assertThat(changesWithin(100, false)).isEmpty();
    }

    private static List<Object> changesWithin(int ticks, boolean leads) {
        List<Object> changes = new ArrayList<>();
        FeedView idle = new FeedView(true, 0, 7, 0, 1, 1, 0, List.of(new FeedView.Lag(CAUGHT_UP, 0, 0, 0, 0)));
        FeedAccess shard = (FeedAccess) Proxy.newProxyInstance(
                FeedAccess.class.getClassLoader(),
                new Class<?>[] {FeedAccess.class},
                (proxy, method, given) -> switch (method.getName()) {
                    case "node" -> "n1";
                    case "leads" -> leads;
                    case "isStopped" -> false;
                    case "nanos" -> 0L;
                    case "readFeed" -> CompletableFuture.completedFuture(idle);
                    case "changeProjection" -> {
                        changes.add(given[1]);
                        yield new CompletableFuture<>();
                    }
                    default -> null;
                });
        var runner = new ProjectionRunner<>(
                new ProjectionSpec<>(
                        "p",
                        new ClientFeed<>(shard, String.class, null),
                        "i",
                        FeedOffset.START,
                        true,
                        number -> null,
                        name -> false,
                        Runnable::run,
                        1,
                        NOPLogger.NOP_LOGGER),
                0);
        IntStream.range(0, ticks).forEach(tick -> runner.tick());
        return changes;
    }
}
