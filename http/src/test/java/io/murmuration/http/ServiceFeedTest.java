package io.murmuration.http;

import static io.murmuration.http.Diaries.byKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.FeedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One stream for all shards of a service. */
final class ServiceFeedTest {
    private static final Diaries DIARIES = new Diaries("diaries", 3);
    private static final String NEWEST = "/notes?after=newest";

    private final HttpServer server = DIARIES.api("wait-max = 1s").bind();

    @AfterEach
    void stop() {
        DIARIES.faults.clear();
        server.close();
    }

    private String newestId() throws IOException {
        try (EventReader stream = new EventReader(server, NEWEST)) {
            stream.next("start");
            return stream.lastId;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_000, 20_000})
    void eachIdResumesAllShardsWithoutAGapOrARepeat(int size) throws IOException {
        DIARIES.writeToEach(1, 0);
        String id = newestId();
        List<String> written = DIARIES.writeToEach(4, size);
        List<String> read = new ArrayList<>();
        while (read.size() < written.size()) {
            try (EventReader stream = new EventReader(server, NEWEST, "Last-Event-ID: " + id)) {
                read.addAll(stream.notes(3));
                id = stream.lastId;
            }
        }
        assertThat(byKey(read)).isEqualTo(byKey(written));
    }

    @Test
    void aShardWithABacklogDoesNotStarveAnother() throws IOException {
        String id = newestId();
        DIARIES.write(0, 30, 5_000);
        List<String> other = DIARIES.write(2, 1, 0);
        try (EventReader stream = new EventReader(server, "/notes?after=" + id)) {
            assertThat(stream.notes(15)).containsAll(other);
        }
    }

    @Test
    void theOtherShardsContinueWhileOneHasNoLeader() throws IOException {
        try (EventReader stream = new EventReader(server, NEWEST)) {
            DIARIES.faults.put(0, Diaries.noLeader());
            List<String> delayed = DIARIES.write(0, 2, 0);
            assertThat(DIARIES.write(1, 2, 0)).isEqualTo(stream.notes(2));
            DIARIES.faults.clear();
            assertThat(stream.notes(2)).isEqualTo(delayed);
        }
    }

    @Test
    void aGapInOneShardEndsAStreamThatHasCaughtUp() throws IOException {
        try (EventReader stream = new EventReader(server, NEWEST)) {
            assertThat(DIARIES.write(1, 1, 0)).isEqualTo(stream.notes(1));
            DIARIES.faults.put(1, new FeedException(FeedException.Reason.LOST, "It was recovered."));
            DIARIES.write(1, 1, 0);
            assertThat(stream.next("problem").get("type").asText()).endsWith("offset-lost");
        }
    }

    @Test
    void anIdOfAnotherHistoryOrNumberOfShardsIsLost() throws IOException {
        DIARIES.writeToEach(1, 0);
        String[] offsets = newestId().split("_", -1);
        for (String id :
                List.of(offsets[0], offsets[0] + "_" + offsets[1], offsets[0] + "_" + offsets[1] + "_" + offsets[1])) {
            assertThat(Wire.get(server.port(), NEWEST, "Last-Event-ID: " + id, "Accept: text/event-stream")
                            .summary())
                    .isEqualTo("410 offset-lost not-applied");
        }
        assertThat(Wire.get(server.port(), "/notes?after=__").status()).isEqualTo(400);
    }

    @Test
    void theLimitOnShardsKeepsAnIdWithinFourKibibytes() throws IOException {
        String digitsOfALongLife = "9".repeat(17);
        assertThat((newestId().indexOf('_') + 1 + digitsOfALongLife.length()) * FeedIds.SHARDS_MAX)
                .isLessThan(4096);
        try (HttpServer large = DIARIES.apiClaiming(65, "").bind()) {
            assertThat(Wire.get(large.port(), NEWEST).body()).contains("400", "at most 64 shards", "0 to 64");
            assertThat(Wire.get(large.port(), NEWEST + "&shard=1").status()).isEqualTo(200);
        }
    }

    @Test
    void theRuleMustAllowEachShard() throws IOException {
        try (HttpServer guarded = DIARIES.api("")
                .authorizing((caller, request) ->
                        request instanceof HttpApi.FeedRequest feed && !(feed.shard() == 2 && feed.state()))
                .bind()) {
            assertThat(Wire.get(guarded.port(), NEWEST + "_newest_state").status())
                    .isEqualTo(403);
            assertThat(Wire.get(guarded.port(), NEWEST).status()).isEqualTo(200);
        }
    }

    @Test
    void aReconnectionRepeatsOnlyTheUnfinishedStates() throws IOException {
        DIARIES.writeToEach(1, 0);
        String id;
        try (EventReader stream = new EventReader(server, "/notes?after=state")) {
            readState(stream, 0);
            id = stream.lastId;
        }
        try (EventReader stream = new EventReader(server, "/notes?after=state", "Last-Event-ID: " + id)) {
            assertThat(stream.next("start").toString()).isEqualTo("{\"shard\":0,\"shards\":3,\"state\":false}");
            assertThat(stream.next("start").toString()).isEqualTo("{\"shard\":1,\"shards\":3,\"state\":true}");
            readState(stream, 1);
            readState(stream, 2);
            assertThat(byKey(DIARIES.writeToEach(2, 0))).isEqualTo(byKey(stream.notes(6)));
        }
    }

    private static void readState(EventReader stream, int shard) throws IOException {
        assertThat(stream.next("state").toString()).contains(DIARIES.keyIn(shard), "\"shard\":" + shard);
        assertThat(stream.next("state-end").toString()).isEqualTo("{\"shard\":" + shard + "}");
    }

    @Test
    void aFullBudgetDelaysOnlyLargeEvents() throws IOException {
        BodyBudget budget = BodyBudget.of(TestNode.NODE.system().classicSystem());
        await().atMost(Duration.ofSeconds(30)).until(() -> budget.held() == 0);
        long everything = 4 * budget.bytesMax();
        try (Wire stream = new Wire(server.port())) {
            stream.send("GET", NEWEST, "").receive();
            budget.reserve(everything);
            try {
                DIARIES.write(0, 1, 5_000);
                DIARIES.write(0, 1, 20_000);
                await().atMost(Duration.ofSeconds(30))
                        .pollInSameThread()
                        .until(() -> stream.event().contains("xxx"));
                assertThat(stream.event()).isEqualTo(":\n\n");
            } finally {
                budget.release(everything);
            }
            await().atMost(Duration.ofSeconds(30))
                    .pollInSameThread()
                    .until(() -> stream.event().contains("xxx"));
        }
    }

    @Test
    void unreadStreamsShareTheirReadsAndSoonGetNothingMore() throws IOException {
        int streams = 20;
        int events = 300;
        AtomicInteger batches = new AtomicInteger();
        List<EventReader> unread = new ArrayList<>();
        String path = NEWEST + "&shard=0";
        try (HttpServer counting = DIARIES.api("")
                        .authorizing((caller, request) -> batches.incrementAndGet() > 0)
                        .bind();
                EventReader healthy = new EventReader(counting, path)) {
            while (unread.size() < streams) {
                unread.add(new EventReader(counting, path));
            }
            DIARIES.eventsRead.set(0);
            for (int written = 0; written < events; written += 10) {
                assertThat(DIARIES.write(0, 10, 7_000)).isEqualTo(healthy.notes(10));
            }
            assertThat(DIARIES.eventsRead).hasValueLessThan(2 * events);
            assertThat(batches).hasValueLessThan(streams * events / 2);
            for (EventReader each : unread) {
                each.close();
            }
        }
    }
}
