package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.Sharding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams of the largest service, with more events than the cache holds, on the fixed heap of the tests. */
@Tag("slow")
final class ManyStreamsIT {
    private static final int ROUNDS = 8;
    private static final int EVENTS_OF_A_SHARD = 40;
    private static final int EVENTS_OF_A_ROUND = EVENTS_OF_A_SHARD * FeedIds.SHARDS_MAX;
    private static final int UNREAD_STREAMS = 400;

    @Test
    void readersThatReconnectGetEachEventOnceBesideUnreadStreams() throws Exception {
        Diaries diaries = new Diaries("crowded", FeedIds.SHARDS_MAX);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<EventReader> unread = new ArrayList<>();
        List<Future<List<String>>> readers = new ArrayList<>();
        List<String> written = new ArrayList<>();
        try (HttpServer server = diaries.api("").bind()) {
            for (int round = 0; round < ROUNDS; round++) {
                for (int n = 0; n < UNREAD_STREAMS / ROUNDS; n++) {
                    unread.add(new EventReader(server, n % 2 == 0 ? "/notes" : "/notes?after=newest"));
                }
                if (round % 3 == 0) {
                    readers.add(threads.submit(() -> readAll(server)));
                }
                written.addAll(diaries.writeToEach(EVENTS_OF_A_SHARD, 50));
            }
            for (Future<List<String>> reader : readers) {
                assertThat(Diaries.byKey(reader.get())).isEqualTo(Diaries.byKey(written));
            }
            assertThat(BodyBudget.of(TestNode.NODE.system().classicSystem()).held())
                    .isZero();
        } finally {
            threads.shutdownNow();
            Sharding.get(TestNode.NODE.system())
                    .stop("crowded")
                    .toCompletableFuture()
                    .join();
            for (EventReader each : unread) {
                each.close();
            }
        }
    }

    private static List<String> readAll(HttpServer server) throws IOException {
        List<String> notes = new ArrayList<>();
        String id = "start";
        for (int round = 0; round < ROUNDS; round++) {
            try (EventReader stream = new EventReader(server, "/notes", "Last-Event-ID: " + id)) {
                notes.addAll(stream.notes(EVENTS_OF_A_ROUND));
                id = stream.lastId;
            }
        }
        return notes;
    }
}
