package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.ProjectionContract.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import io.murmuration.http.json.FeedJson;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics that change, and errors, with a broker that needs a password and creates no topics by itself. */
@Tag("slow")
final class KafkaTargetIT {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=test password=";
    private static Server server;
    private static Admin admin;

    private final Map<String, Object> settings = new HashMap<>(connection());
    private final List<Target<?>> targets = new ArrayList<>();

    private static Map<String, Object> connection() {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.port,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + "right;");
    }

    @BeforeAll
    static void start() throws IOException {
        server = Server.kafka(
                "auto.create.topics.enable=false",
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=" + LOGIN + "right user_test=right;");
        admin = Admin.create(connection());
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        server.close();
    }

    @AfterEach
    void closeTargets() {
        targets.forEach(Target::close);
    }

    private Target<OrderEvent> target(String name, String topic) {
        return target(name, topic, 0);
    }

    private Target<OrderEvent> target(String name, String topic, int shard) {
        Target<OrderEvent> target =
                new KafkaTarget<>(settings, topic, "orders", name, shard, new FeedJson(OrderEvent.class, null));
        targets.add(target);
        return target;
    }

    private static String open(Target<?> target) {
        return await().atMost(LONG).ignoreExceptions().until(target::open, Objects::nonNull);
    }

    private static String create(String topic, Map<String, String> configs) throws Exception {
        var id = admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .topicId(topic)
                .get();
        await().atMost(LONG)
                .until(() -> admin.listTopics().listings().get().stream()
                        .anyMatch(each -> each.topicId().equals(id)));
        return topic;
    }

    @Test
    void aTopicThatIsCreatedAgainHasNoPosition() throws Exception {
        create("again", Map.of());
        Target<OrderEvent> busy = target("busy", "again");
        Target<OrderEvent> idle = target("idle", "again");
        busy.write(open(busy), "1", true, order(1));
        idle.write(open(idle), "1", true, order(1));

        admin.deleteTopics(List.of("again")).all().get();
        create("again", Map.of());

        assertThatThrownBy(() -> busy.write("1", "2", false, order(2))).hasMessageContaining("again was deleted");
        assertThatThrownBy(idle::open).hasMessageContaining("again was deleted");
        assertThat(open(busy)).isEmpty();
        assertThat(open(idle)).isEmpty();
    }

    @Test
    void anIdleCheckNoticesASuccessorAndDoesNotFenceIt() throws Exception {
        Target<OrderEvent> old = target("checked", create("checked", Map.of()));
        Target<OrderEvent> next = target("checked", "checked");
        open(old);
        assertThat(old.open()).isEmpty();
        open(next);

        assertThatThrownBy(old::open).hasStackTraceContaining("Producer");
        next.write("", "1", true, order(1));

        assertThat(open(target("checked", "checked"))).isEqualTo("1");
    }

    @Test
    void aPositionWithoutATopicBelongsToTheFirstThatIsOpened() throws Exception {
        assertThat(open(target("released", create("first", Map.of())))).isEmpty();
        try (var released = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            released.send(new ProducerRecord<>("murmuration-offsets", "murmuration.orders.released.0", "7"))
                    .get();
        }

        assertThat(open(target("released", "first"))).isEqualTo("7");
        Target<OrderEvent> second = target("released", create("second", Map.of()));
        assertThat(open(second)).isEmpty();
        second.write("", "8", true, order(1));
        assertThat(open(target("released", "first"))).isEqualTo("7");
    }

    @Test
    void onlyALaterWriteOfAnotherLayoutToTheSameTopicSupersedesAPosition() throws Exception {
        String ofTwo = "0 1-0000000000000001 2";
        String ofThree = "0 1-0000000000000002 3";
        Target<OrderEvent> old = target("two", create("resharded", Map.of()));
        old.write(open(old), ofTwo, true, order(1));
        Target<OrderEvent> apart = target("apart", create("apart", Map.of()));
        apart.write(open(apart), ofThree, true, order(1));
        assertThat(isSuperseded("two", 2)).isFalse();

        Target<OrderEvent> next = target("three", "resharded", 2);
        assertThat(open(next)).isEmpty();
        assertThat(next.otherPositions()).containsOnly(new Target.OtherPosition("two", 0, ofTwo));
        next.write("", ofThree, true, order(1));

        assertThat(isSuperseded("two", 2)).isTrue();
        assertThat(isSuperseded("two", 2)).as("after an idle check").isTrue();
        Target<OrderEvent> resumed = target("two", "resharded");
        resumed.write(open(resumed), ofTwo, false, List.of());
        assertThat(isSuperseded("two", 2)).isFalse();
    }

    private boolean isSuperseded(String name, int shards) throws Exception {
        Target<OrderEvent> target = target(name, "resharded");
        assertThat(open(target)).isEqualTo(target.open());
        return target.isSuperseded(new ShardLayout(shards, ""));
    }

    @Test
    void aRecordThatTheTopicRefusesNamesTheLimit() throws Exception {
        Target<OrderEvent> target = target("small", create("small", Map.of("max.message.bytes", "150")));

        assertThatThrownBy(() -> target.write(open(target), "1", true, order(1)))
                .hasMessageContainingAll("max.message.bytes of the topic small", "max.request.size", "buffer.memory")
                .hasRootCauseInstanceOf(RecordTooLargeException.class);
    }

    @Test
    void aRaisedRequestSizeAdmitsARecordThatExceedsTheDefaultBuffer() throws Exception {
        String topic = create("large", Map.of("max.message.bytes", "4194304"));
        var large = List.<Feed.Item<OrderEvent>>of(new Feed.State<>(0, "", "k", "", "", "x".repeat(3_500_000)));
        Target<OrderEvent> refusing = target("large", topic);
        assertThatThrownBy(() -> refusing.write(open(refusing), "1", true, large))
                .hasMessageContaining("at least 4194304");

        settings.put("max.request.size", "4194304");
        Target<OrderEvent> target = target("large", topic);
        target.write(open(target), "1", true, large);

        assertThat(open(target("large", topic))).isEqualTo("1");
    }

    @Test
    void aBrokerThatIsDownGetsAReplicaOfTheOffsets() throws Exception {
        try (Server first = Server.kafka("broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=500");
                Admin cluster = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + first.port))) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            String voters = cluster.describeConfigs(List.of(broker))
                    .all()
                    .get()
                    .get(broker)
                    .get("controller.quorum.voters")
                    .value();
            try (Server second = Server.kafka(
                    "process.roles=broker",
                    "node.id=2",
                    "listeners=PLAINTEXT://127.0.0.1:${port}",
                    "controller.quorum.voters=" + voters)) {
                await().atMost(LONG)
                        .until(() -> cluster.describeCluster().nodes().get().size() == 2);
                second.stop();
            }
            try (Admin after = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + first.port))) {
                await().atMost(LONG)
                        .until(() -> after.describeCluster().nodes().get().size() == 1);

                KafkaOffsets.requireTopic(after, "unused");

                await().atMost(LONG)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(after.describeTopics(List.of(KafkaOffsets.TOPIC))
                                        .allTopicNames()
                                        .get()
                                        .get(KafkaOffsets.TOPIC)
                                        .partitions()
                                        .get(0)
                                        .replicas())
                                .hasSize(2));
            }
        }
    }

    @Test
    void aMissingTopicIsNamed() {
        settings.put("max.block.ms", "2000");

        await().atMost(LONG)
                .untilAsserted(() -> assertThatThrownBy(target("missing", "missing")::open)
                        .hasMessageContaining("missing does not exist"));
    }

    @Test
    void aWrongPasswordIsNamed() {
        settings.put("sasl.jaas.config", LOGIN + "wrong;");

        assertThatThrownBy(target("login", "login")::open).rootCause().hasMessageContaining("password");
    }

    @Test
    void unreachableBrokersAreNamed() {
        String closed = "127.0.0.1:" + FreePorts.take(1).get(0);
        settings.putAll(Map.of("bootstrap.servers", closed, "max.block.ms", 500));

        assertThatThrownBy(target("down", "down")::open).hasMessageContaining("No broker answers at " + closed);
    }

    @Test
    void aShardReadsThePositionOfAnotherInItsTopicWithoutFencingIt() throws Exception {
        Target<OrderEvent> first = target("grown", create("grown", Map.of()));
        Target<OrderEvent> added = target("grown", "grown", 2);
        Target<OrderEvent> elsewhere = target("grown", create("elsewhere", Map.of()), 1);
        first.write(open(first), "1", true, order(1));
        open(added);
        open(elsewhere);

        assertThat(List.of(added.positionOf(0), added.positionOf(3), elsewhere.positionOf(0)))
                .containsExactly("1", "", "");
        first.write("1", "2", false, order(2));
        assertThat(added.positionOf(0)).isEqualTo("2");
    }
}
