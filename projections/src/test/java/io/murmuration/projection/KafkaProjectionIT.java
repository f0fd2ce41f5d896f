package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.actor.feed.Target;
import io.murmuration.http.json.FeedJson;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.projection.Orders.Place;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class KafkaProjectionIT extends ProjectionContract {
    @Override
    Server startServer() throws IOException {
        return Server.kafka();
    }

    private Map<String, Object> settings() {
        return Map.of("bootstrap.servers", "127.0.0.1:" + server.port);
    }

    @Override
    Projection start(String name, GroupClient orders, boolean withState) {
        var builder = KafkaProjection.of(name, Feed.of(orders, OrderEvent.class), name, settings());
        return (withState ? builder.withState() : builder).start();
    }

    @Override
    Projection startInto(String target, String name, GroupClient orders) {
        return KafkaProjection.of(name, Feed.of(orders, OrderEvent.class), target, settings())
                .start();
    }

    @Override
    Target<OrderEvent> target(String name) {
        return new KafkaTarget<>(settings(), name, "orders", name, 0, new FeedJson(OrderEvent.class, null));
    }

    @Override
    Map<String, Integer> contents(String name) throws Exception {
        Map<String, Object> settings = new HashMap<>(settings());
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        Map<String, Map<String, Integer>> bySource = new HashMap<>();
        ObjectMapper json = new ObjectMapper();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var uncommitted = new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(IntStream.range(0, 3)
                    .mapToObj(number -> new TopicPartition(name, number))
                    .toList());
            consumer.assign(ends.keySet());
            while (ends.keySet().stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    Map<String, Integer> counts = bySource.computeIfAbsent(
                            header(record, "shard") + "/" + record.partition(), any -> new HashMap<>());
                    JsonNode value = json.readTree(record.value());
                    switch (header(record, "record")) {
                        case "reset" -> counts.clear();
                        case "state" ->
                            assertThat(counts.put(
                                            record.key(), value.get("orders").asInt()))
                                    .isNull();
                        default ->
                            assertThat(record.value())
                                    .isEqualTo(
                                            "{\"type\":\"Placed\",\"number\":%d,\"text\":\"\"}",
                                            counts.merge(record.key(), 1, Integer::sum));
                    }
                }
            }
        }
        return bySource.values().stream()
                .flatMap(counts -> counts.entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static String header(ConsumerRecord<?, ?> record, String name) {
        return new String(record.headers().lastHeader("murmuration-" + name).value(), UTF_8);
    }

    @Test
    void anotherShardsOpenTransactionHidesNoPosition() throws Exception {
        Target<OrderEvent> target = target("hidden");
        await().atMost(LONG).ignoreExceptions().until(() -> target.open().isEmpty());
        Map<String, Object> settings = new HashMap<>(settings());
        settings.putAll(Map.of("transactional.id", "other", "transaction.timeout.ms", 5_000));
        var other = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        other.initTransactions();
        other.beginTransaction();
        other.send(KafkaOffsets.record("other", "1", "")).get();
        target.write("", "1", true, order(1));
        IntStream.range(0, 2_000).forEach(any -> {
            var _ = other.send(KafkaOffsets.record("other", "2", ""));
        });
        other.flush();
        other.close(Duration.ZERO);
        target.close();

        assertThat(target.open()).isEqualTo("1");
        target.close();
    }

    @Test
    void anEventThatKafkaRefusesIsNamed() {
        ShardedService orders = startService(1, 1 << 30).get(0);
        join(orders.ask(new Place("large", 100_000, 0), LONG));
        Map<String, Object> settings = new HashMap<>(settings());
        settings.put("max.request.size", 50_000);
        try (Projection projection = KafkaProjection.of("large", Feed.of(orders, OrderEvent.class), "large", settings)
                .start()) {
            awaitStatus(
                    projection,
                    all -> all.anyMatch(shard -> shard.failure().matches(".*key \"large\".*max.request.size.*")));
        }
    }

    @Test
    void aTopicIsFilledOnceAfterItChangesOrItsOffsetsAreLost() throws Exception {
        ShardedService orders = startService(1, 1 << 30).get(0);
        assertCopied(orders, "first");
        assertCopied(orders, "second");
        assertCopied(orders, "first");

        try (Admin admin = Admin.create(settings())) {
            admin.deleteTopics(List.of(KafkaOffsets.TOPIC)).all().get();
            await().atMost(LONG).until(() -> !admin.listTopics().names().get().contains(KafkaOffsets.TOPIC));
        }

        assertCopied(orders, "first");
    }

    private void assertCopied(ShardedService orders, String topic) throws Exception {
        Orders.place(orders, 50, model);
        try (Projection projection = KafkaProjection.of("moved", Feed.of(orders, OrderEvent.class), topic, settings())
                .withState()
                .start()) {
            assertCurrent(topic, projection);
        }
    }
}
