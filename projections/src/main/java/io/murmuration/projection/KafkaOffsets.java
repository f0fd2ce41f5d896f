package io.murmuration.projection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/** Keeps positions in a compacted topic. Those of a consumer group would expire while a projection is idle. */
final class KafkaOffsets {
    static final String TOPIC = "murmuration-offsets";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int REPLICAS = 3;
    private static final int FIRST_WINDOW = 1_024;

    /** Longer than another shard's abandoned transaction can hide the end of the topic. */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    /** The record's value is the position alone. */
    private static final String TOPIC_HEADER = "murmuration-topic";

    /** A position, and the {@link KafkaTopic#identity} that it belongs to. A record of 0.4.0 has none. */
    record Stored(String position, @Nullable String topic) {}

    /**
     * The last record with some key.
     *
     * @param later the last record of each other key that follows it, or of all if it has no position
     */
    record Found(Stored stored, Map<String, Stored> later) {}

    private KafkaOffsets() {}

    static ProducerRecord<byte[], byte[]> record(String id, String position, String topic) {
        var record = new ProducerRecord<>(TOPIC, PARTITION.partition(), id.getBytes(UTF_8), position.getBytes(UTF_8));
        record.headers().add(TOPIC_HEADER, topic.getBytes(UTF_8));
        return record;
    }

    private static Stored storedIn(ConsumerRecord<String, String> record) {
        Header topic = record.headers().lastHeader(TOPIC_HEADER);
        return new Stored(
                Objects.requireNonNullElse(record.value(), ""),
                topic == null ? null : new String(topic.value(), UTF_8));
    }

    /** Returns those of a producer's settings that other clients need to connect. */
    static Map<String, Object> clientSettings(Map<String, Object> producerSettings) {
        // Unknown settings pass, because plugins for authentication read them.
        Map<String, Object> settings = new HashMap<>(producerSettings);
        settings.keySet()
                .removeIf(key -> ProducerConfig.configNames().contains(key)
                        && !AdminClientConfig.configNames().contains(key));
        return settings;
    }

    /** Returns the last committed position, which may be empty. It is final only if its writer is fenced. */
    static Found read(Admin admin, Map<String, Object> producerSettings, String id) throws Exception {
        // A consumer's end would be the start of any other shard's open transaction.
        long end = admin.listOffsets(Map.of(PARTITION, OffsetSpec.latest()))
                .partitionResult(PARTITION)
                .get()
                .offset();
        Map<String, Object> settings = clientSettings(producerSettings);
        settings.putAll(Map.of(
                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                "read_committed",
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "earliest",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                false,
                ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
                false,
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                50));
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            for (long window = FIRST_WINDOW; ; window *= 16) {
                Found found = lastIn(consumer, Math.max(0, end - window), end, id);
                if (!found.stored().position().isEmpty() || window >= end) {
                    return found;
                }
            }
        }
    }

    private static Found lastIn(KafkaConsumer<String, String> consumer, long from, long end, String id)
            throws TimeoutException {
        Stored last = new Stored("", null);
        Map<String, Stored> later = new HashMap<>();
        consumer.seek(PARTITION, from);
        long progressAt = System.nanoTime();
        while (consumer.position(PARTITION) < end) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
                progressAt = System.nanoTime();
                if (id.equals(record.key())) {
                    last = storedIn(record);
                    if (!last.position().isEmpty()) {
                        later.clear();
                    }
                } else if (record.key() != null) {
                    later.put(record.key(), storedIn(record));
                }
            }
            if (System.nanoTime() - progressAt > TIMEOUT.toNanos()) {
                throw new TimeoutException("The topic " + TOPIC
                        + " cannot be read to its end. Check the brokers for a hanging transaction.");
            }
        }
        return new Found(last, later);
    }

    /** Creates the topic if it is missing. {@code target} is the projection's own topic. */
    static void requireTopic(Admin admin, String target) throws InterruptedException {
        try {
            checkOrCreate(admin, target);
        } catch (ExecutionException failure) {
            throw new KafkaException("The topic " + TOPIC + " cannot be described or created.", failure);
        }
    }

    /** Counts the brokers that are down too. Before Kafka 4.0, only the replicas of a topic reveal them. */
    private static int brokers(Admin admin, String target) throws ExecutionException, InterruptedException {
        try {
            return admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                    .nodes()
                    .get()
                    .size();
        } catch (ExecutionException failure) {
            if (!(failure.getCause() instanceof UnsupportedVersionException)) {
                throw failure;
            }
        }
        Set<Integer> ids = new HashSet<>();
        admin.describeCluster().nodes().get().forEach(node -> ids.add(node.id()));
        admin.describeTopics(List.of(target)).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> partition.replicas().forEach(node -> ids.add(node.id())));
        return ids.size();
    }

    private static void checkOrCreate(Admin admin, String target) throws ExecutionException, InterruptedException {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        try {
            String policy = Objects.requireNonNull(
                            admin.describeConfigs(List.of(topic)).all().get().get(topic))
                    .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                    .value();
            if (!policy.equals(TopicConfig.CLEANUP_POLICY_COMPACT)) {
                throw new IllegalStateException(
                        "The topic " + TOPIC + " would drop offsets. Set its cleanup.policy to compact.");
            }
        } catch (ExecutionException failure) {
            if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
                throw failure;
            }
            int brokers = brokers(admin, target);
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) Math.min(REPLICAS, brokers))
                            .configs(Map.of(
                                    TopicConfig.CLEANUP_POLICY_CONFIG,
                                    TopicConfig.CLEANUP_POLICY_COMPACT,
                                    TopicConfig.SEGMENT_BYTES_CONFIG,
                                    Integer.toString(64 << 20),
                                    TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                                    brokers >= REPLICAS ? "2" : "1"))))
                    .all()
                    .get();
        }
    }
}
