package io.murmuration.projection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import io.murmuration.http.json.FeedJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one shard in Kafka transactions, each with its position. All nodes use the same transactional id, so opening
 * the target fences any earlier writer before the position is read. A position counts only for the topic that it was
 * written with.
 */
final class KafkaTarget<E> implements Target<E> {
    /** Readers wait for the open transaction of a node that has died, until it is fenced or times out. */
    private static final Map<String, Object> DEFAULTS =
            Map.of(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, 20_000, ProducerConfig.MAX_BLOCK_MS_CONFIG, 10_000);

    /** Each shard has a producer, so Kafka's default of 32 MiB would be too much. */
    private static final long BUFFER_BYTES = 2 << 20;

    private static final int FRAMING_BYTES = 1_024;

    private final Map<String, Object> settings;
    private final KafkaTopic topic;
    private final String name;
    private final Pattern keysOfService;
    private final String idPrefix;
    private final String id;
    private final String shardKey;
    private final int shard;
    private final FeedJson json;
    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private @Nullable Admin admin;
    private String identity = "";

    /** Null until the target is open, and after a failure. */
    private @Nullable String position;

    /** Whether readers may have records of this shard, even if it has no position. */
    private boolean hasWritten;

    /** What the service's other projections have stored for this topic since this shard's position. */
    private List<OtherPosition> later = List.of();

    KafkaTarget(Map<String, Object> settings, String topic, String service, String name, int shard, FeedJson json) {
        this.settings = settings;
        this.name = name;
        this.keysOfService =
                Pattern.compile(Pattern.quote("murmuration." + service) + "\\.([\\w-]+)\\.(\\d{1,9})(/.*)?");
        this.idPrefix = "murmuration." + service + "." + name + ".";
        this.id = idPrefix + shard;
        this.topic = new KafkaTopic(topic, complete(settings, id));
        this.shardKey = service + "/" + shard;
        this.shard = shard;
        this.json = json;
    }

    static void requireValid(String topic, Map<String, Object> settings) {
        if (!topic.matches("[A-Za-z0-9._-]{1,249}") || topic.equals(KafkaOffsets.TOPIC)) {
            throw new IllegalArgumentException("The topic \"" + topic
                    + "\" is invalid or reserved; use 1 to 249 letters, digits, dots, hyphens and underscores.");
        }
        if (!settings.containsKey(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new IllegalArgumentException("The settings for Kafka need bootstrap.servers.");
        }
        try {
            var _ = new ProducerConfig(complete(settings, "unused"));
        } catch (ConfigException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static Map<String, Object> complete(Map<String, Object> settings, String id) {
        Map<String, Object> all = new HashMap<>(DEFAULTS);
        all.putAll(settings);
        // The buffer limits a record too.
        String limit = ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
        Object requestBytes = ConfigDef.parseType(limit, settings.get(limit), ConfigDef.Type.INT);
        all.putIfAbsent(
                ProducerConfig.BUFFER_MEMORY_CONFIG,
                Math.max(BUFFER_BYTES, requestBytes instanceof Integer bytes ? bytes : 0));
        Map.of(
                        ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                        id,
                        ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
                        ByteArraySerializer.class,
                        ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
                        ByteArraySerializer.class)
                .forEach((key, value) -> {
                    if (all.put(key, value) != null) {
                        throw new IllegalArgumentException("The projection sets " + key + " itself. Remove it.");
                    }
                });
        return all;
    }

    /**
     * While nothing has failed, this fences no other writer. It stores the position again, which fails if another
     * writer has opened the target meanwhile.
     */
    @Override
    public String open() throws Exception {
        String known = position;
        position = null;
        if (known == null) {
            known = connect();
        } else {
            requireSameTopic();
            storeAgain(known);
        }
        position = known;
        return known;
    }

    private String connect() throws Exception {
        close();
        admin = Admin.create(KafkaOffsets.clientSettings(settings));
        producer = new KafkaProducer<>(complete(settings, id));
        identity = topic.require(admin, producer);
        try {
            producer.initTransactions();
        } catch (TimeoutException timeout) {
            throw new KafkaException(
                    "The brokers answer, but begin no transaction. Check that as many run as their"
                            + " transaction.state.log.replication.factor requires.",
                    timeout);
        }
        KafkaOffsets.requireTopic(admin, topic.name);
        KafkaOffsets.Found latest = KafkaOffsets.read(admin, settings, id);
        hasWritten |= !latest.stored().position().isEmpty();
        KafkaOffsets.Found found = inTopic(id, latest);
        later = othersIn(found.later());
        String stored = positionIn(found.stored());
        if (found.stored().topic() == null && !stored.isEmpty()) {
            // Without this, an idle shard would also adopt the next topic.
            storeAgain(stored);
        }
        return stored;
    }

    /**
     * Only a write may move the position past those of other projections, whose order decides {@link #isSuperseded}.
     */
    private void storeAgain(String known) throws ExecutionException, InterruptedException {
        if (later.isEmpty()) {
            transact(offsetRecords(known));
        }
    }

    private List<OtherPosition> othersIn(Map<String, KafkaOffsets.Stored> records) {
        List<OtherPosition> others = new ArrayList<>();
        records.forEach((key, stored) -> {
            Matcher parts = keysOfService.matcher(key);
            if (parts.matches()
                    && !parts.group(1).equals(name)
                    && !positionIn(stored).isEmpty()) {
                others.add(new OtherPosition(parts.group(1), Integer.parseInt(parts.group(2)), stored.position()));
            }
        });
        return others;
    }

    @Override
    public List<OtherPosition> otherPositions() {
        return later;
    }

    @Override
    public boolean isSuperseded(ShardLayout layout) {
        return position != null
                && !position.isEmpty()
                && later.stream().anyMatch(other -> {
                    ShardLayout written = Target.layoutOf(other.position());
                    return written != null && layout.excludes(written, other.shard());
                });
    }

    @Override
    public String positionOf(int otherShard) throws Exception {
        String writer = idPrefix + otherShard;
        return positionIn(inTopic(writer, KafkaOffsets.read(Objects.requireNonNull(admin), settings, writer))
                .stored());
    }

    private KafkaOffsets.Found inTopic(String writer, KafkaOffsets.Found latest) throws Exception {
        return isForTopic(latest.stored())
                ? latest
                : KafkaOffsets.read(Objects.requireNonNull(admin), settings, topicKey(writer));
    }

    private boolean isForTopic(KafkaOffsets.Stored stored) {
        return stored.topic() == null || identity.equals(stored.topic());
    }

    private String positionIn(KafkaOffsets.Stored stored) {
        return isForTopic(stored) ? stored.position() : "";
    }

    /** The second record survives while another release of the application uses another topic. */
    private List<ProducerRecord<byte[], byte[]>> offsetRecords(String to) {
        return List.of(KafkaOffsets.record(id, to, identity), KafkaOffsets.record(topicKey(id), to, identity));
    }

    private String topicKey(String writer) {
        return writer + "/" + topic.name;
    }

    private void requireSameTopic() throws ExecutionException, InterruptedException {
        if (!identity.equals(topic.identity(Objects.requireNonNull(admin)))) {
            throw new KafkaException("The topic " + topic.name + " was deleted, with the records written so far.");
        }
    }

    @Override
    public void expectEarlierWrites() {
        hasWritten = true;
    }

    /** After a failure, the next {@link #open} on any node aborts or completes the transaction. */
    @Override
    public void write(String from, String to, boolean resets, List<Feed.Item<E>> items) throws Exception {
        position = null;
        requireSameTopic();
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        if (resets && hasWritten) {
            Objects.requireNonNull(producer)
                    .partitionsFor(topic.name)
                    .forEach(
                            each -> records.add(record(each.partition(), "reset", "", "{}".getBytes(UTF_8), Map.of())));
        }
        for (Feed.Item<E> item : items) {
            if (item instanceof Feed.Event<E> event) {
                records.add(record(
                        null,
                        "event",
                        event.key(),
                        json.ofEvent(event.value()),
                        Map.of(
                                "type",
                                FeedJson.typeOf(event.value()),
                                "offset",
                                event.offset(),
                                "time",
                                event.time().toString())));
            } else if (item instanceof Feed.State<E> state) {
                records.add(record(
                        null,
                        "state",
                        state.key(),
                        json.ofState(state.value()),
                        Map.of(
                                "type",
                                FeedJson.typeOf(state.value()),
                                "kind",
                                state.kind(),
                                "table",
                                state.table(),
                                "row",
                                state.row())));
            }
        }
        records.addAll(offsetRecords(to));
        transact(records);
        hasWritten = true;
        later = List.of();
        position = to;
    }

    private void transact(List<ProducerRecord<byte[], byte[]>> records)
            throws ExecutionException, InterruptedException {
        KafkaProducer<byte[], byte[]> open = Objects.requireNonNull(producer);
        open.beginTransaction();
        try {
            commit(open, records);
        } catch (KafkaException | ExecutionException failure) {
            // Readers would wait for the transaction during the whole backoff.
            try {
                open.abortTransaction();
            } catch (KafkaException | IllegalStateException impossible) {
                failure.addSuppressed(impossible);
            }
            if (failure instanceof RecordTooLargeException || failure.getCause() instanceof RecordTooLargeException) {
                throw new KafkaException(
                        "Raise max.message.bytes of the topic " + topic.name
                                + ", and the producer's max.request.size and buffer.memory, to at least "
                                + bytesFor(records) + ".",
                        Objects.requireNonNullElse(failure.getCause(), failure));
            }
            throw failure;
        }
    }

    /** A limit that admits each of the records, in whole MiB. */
    private static long bytesFor(List<ProducerRecord<byte[], byte[]>> records) {
        long largest = 0;
        for (ProducerRecord<byte[], byte[]> record : records) {
            long bytes = (long) record.key().length + record.value().length;
            for (Header header : record.headers()) {
                bytes += header.key().length() + header.value().length;
            }
            largest = Math.max(largest, bytes);
        }
        return (((largest + FRAMING_BYTES) >> 20) + 1) << 20;
    }

    @Override
    public boolean isTransient(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(8)
                .anyMatch(cause -> cause instanceof RetriableException || cause instanceof ProducerFencedException);
    }

    private static void commit(KafkaProducer<byte[], byte[]> open, List<ProducerRecord<byte[], byte[]>> records)
            throws ExecutionException, InterruptedException {
        for (ProducerRecord<byte[], byte[]> record : records) {
            Future<?> sent = open.send(record);
            // A later call would only say that the producer is in an error state.
            if (sent.isDone()) {
                sent.get();
            }
        }
        open.commitTransaction();
    }

    /** Records without a key share that of their shard, so that they stay in order. */
    private ProducerRecord<byte[], byte[]> record(
            @Nullable Integer partition, String sort, String key, byte[] value, Map<String, String> details) {
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(topic.name, partition, (key.isEmpty() ? shardKey : key).getBytes(UTF_8), value);
        Map<String, String> headers = new TreeMap<>(details);
        headers.put("record", sort);
        headers.put("shard", Integer.toString(shard));
        headers.forEach((header, text) -> record.headers().add("murmuration-" + header, text.getBytes(UTF_8)));
        return record;
    }

    @Override
    public void close() {
        position = null;
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
    }
}
