package io.murmuration.projection;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Identifies a projection's topic by its name and id, because a producer does not notice that it was created again. */
final class KafkaTopic {
    final String name;
    private final String brokers;
    private final int timeoutMillis;

    KafkaTopic(String name, Map<String, Object> producerSettings) {
        this.name = name;
        this.brokers = String.valueOf(producerSettings.get(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG));
        String blockMillis = String.valueOf(producerSettings.get(ProducerConfig.MAX_BLOCK_MS_CONFIG));
        this.timeoutMillis = (int) Math.min(Integer.MAX_VALUE, Long.parseLong(blockMillis.strip()));
    }

    /** Returns the identity. Brokers that create topics for producers create this one. */
    String require(Admin admin, Producer<?, ?> producer) throws ExecutionException, InterruptedException {
        String identity = identity(admin);
        if (identity != null) {
            return identity;
        }
        KafkaException missing =
                new KafkaException("The topic " + name + " does not exist at " + brokers + ". Create it.");
        try {
            producer.partitionsFor(name);
        } catch (TimeoutException | TopicAuthorizationException notCreated) {
            missing.addSuppressed(notCreated);
        }
        identity = identity(admin);
        if (identity == null) {
            throw missing;
        }
        return identity;
    }

    /** Returns null if the topic does not exist. */
    @Nullable
    String identity(Admin admin) throws ExecutionException, InterruptedException {
        try {
            var described = admin.describeTopics(List.of(name), new DescribeTopicsOptions().timeoutMs(timeoutMillis))
                    .allTopicNames()
                    .get();
            return name + " " + Objects.requireNonNull(described.get(name)).topicId();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
                return null;
            }
            if (failure.getCause() instanceof TimeoutException) {
                throw new KafkaException(
                        "No broker answers at " + brokers
                                + ". Check that they run, their advertised.listeners, and your security.protocol.",
                        failure);
            }
            throw new KafkaException("The topic " + name + " cannot be described at " + brokers + ".", failure);
        }
    }
}
