package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A sharded service that numbers the events of each key. A test can count the reads of its feed, and fail them. */
final class Diaries {
    record Diary(int notes) {}

    record Note(String key, int size) implements Command<Integer> {}

    record Noted(int number, String text) {}

    final Map<Integer, RuntimeException> faults = new ConcurrentHashMap<>();
    final AtomicInteger eventsRead = new AtomicInteger();
    private final ShardedGroup<?> definition;
    private final ShardedService service;
    private final int shards;

    Diaries(String name, int shards) {
        this.shards = shards;
        this.definition = ShardedGroup.of(
                name,
                Entities.startingFrom(new Diary(0), Note.class, Note::key)
                        .on(
                                Note.class,
                                (diary, note, meta) -> Applied.of(new Diary(diary.notes() + 1), diary.notes() + 1)
                                        .publish(new Noted(diary.notes() + 1, "x".repeat(note.size()))))
                        .publishing(Noted.class, Duration.ofDays(1), 1L << 30)
                        .build(),
                ShardSettings.ofShards(shards).withReplicationFactor(1));
        this.service = TestNode.NODE.start(definition);
        service.ready().toCompletableFuture().join();
    }

    HttpApi api(String settings) {
        return apiClaiming(shards, settings);
    }

    HttpApi apiClaiming(int claimedShards, String settings) {
        Class<?>[] types = {GroupClient.class, FeedAccess.class};
        GroupClient client =
                (GroupClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
                    Object result = method.invoke(service, arguments);
                    if (method.getName().endsWith("Feed")) {
                        return ((CompletionStage<?>) result).thenApply(answer -> seen((Integer) arguments[0], answer));
                    }
                    return method.getName().equals("shards") ? claimedShards : result;
                });
        return TestNode.empty(client, settings).command(Note.class).feedWithState("notes", Noted.class);
    }

    private Object seen(int shard, Object answer) {
        RuntimeException fault = faults.get(shard);
        if (fault != null) {
            throw fault;
        }
        eventsRead.addAndGet(
                answer instanceof FeedQuery.Events page ? page.rows().size() : 0);
        return answer;
    }

    static Map<String, List<String>> byKey(List<String> notes) {
        return notes.stream().collect(Collectors.groupingBy(note -> note.substring(0, note.indexOf(' '))));
    }

    static RuntimeException noLeader() {
        return new NotAppliedException.NoLeader("The test has removed the leader.");
    }

    String keyIn(int shard) {
        return Stream.iterate(0, n -> n + 1)
                .map(n -> "k" + n)
                .filter(key -> definition.shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the key and the number of each event, in their order. */
    List<String> write(int shard, int count, int size) {
        String key = keyIn(shard);
        List<CompletableFuture<Integer>> numbers = Stream.generate(
                        () -> service.ask(new Note(key, size)).toCompletableFuture())
                .limit(count)
                .toList();
        return numbers.stream()
                .map(CompletableFuture::join)
                .sorted()
                .map(number -> key + " " + number)
                .toList();
    }

    List<String> writeToEach(int count, int size) {
        return IntStream.range(0, shards)
                .boxed()
                .flatMap(shard -> write(shard, count, size).stream())
                .toList();
    }
}
