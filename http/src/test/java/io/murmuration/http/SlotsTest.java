package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.machine.internal.FairShare;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shards that do not answer leave slots to the others. */
final class SlotsTest {
    /** Uses the shares as {@link Admission} does. */
    private record Slots(int max, FairShare shares, List<Object> taken) {
        Slots(int max, int shards, boolean forWaits) {
            this(max, new FairShare(shards, forWaits), new ArrayList<>());
        }
    }

    /** Offers requests that never end, and returns how many are admitted. */
    private static int offer(Slots slots, int shard, int count, long now) {
        int before = slots.taken().size();
        for (int sent = 0; sent < count && slots.taken().size() < slots.max(); sent++) {
            Object request = new Object();
            if (slots.shares().take(request, shard, 1, slots.max(), now)) {
                slots.taken().add(request);
            }
        }
        return slots.taken().size() - before;
    }

    @ParameterizedTest
    @CsvSource({"1, 1024", "2, 896", "64, 896", "1024, 768"})
    void aLoneBusyShardGetsMostSlots(int shards, int expected) {
        assertThat(offer(new Slots(1024, shards, false), 0, 2000, 0)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1024, 4, 3, 16",
        "1024, 64, 63, 1",
        "102, 8, 7, 1",
        "16, 4, 3, 1",
        "1024, 512, 190, 1",
        "1024, 128, 127, 1"
    })
    void shardsThatStopOneAfterAnotherLeaveRoom(int max, int shards, int stopped, int left) {
        for (boolean forWaits : List.of(false, true)) {
            Slots slots = new Slots(max, shards, forWaits);
            for (int shard = 0; shard < stopped; shard++) {
                offer(slots, shard, max, 0);
            }
            assertThat(offer(slots, stopped, max, 0)).isGreaterThanOrEqualTo(left);
        }
    }

    @Test
    void slowShardsLeaveRoomAndRegainTheirShareAtOnce() {
        Slots slots = new Slots(1024, 64, false);
        for (int round = 0; round < 100; round++) {
            for (int shard = 0; shard < 60; shard++) {
                offer(slots, shard, 1, round * FairShare.SLOW_NANOS);
            }
        }
        assertThat(slots.taken()).hasSize(960);

        slots.taken().forEach(slots.shares()::release);
        slots.taken().clear();

        assertThat(offer(slots, 0, 2000, 100 * FairShare.SLOW_NANOS)).isEqualTo(896);
    }

    @Test
    void aShardWithOneSlowRequestStillGetsSlotsBesideAStoppedOne() {
        Slots slots = new Slots(1024, 4, false);
        offer(slots, 0, 2000, 0);
        offer(slots, 1, 1, 0);

        assertThat(offer(slots, 1, 50, 2 * FairShare.SLOW_NANOS)).isEqualTo(50);
    }

    @Test
    void theCommandsPagesAndWaitsOfABlockedShardLeaveRoomOverHttp() throws IOException {
        try (Gate gate = new Gate()) {
            ShardedGroup<?> definition = ShardedGroup.of(
                    "shared-slots", gate.machine(), ShardSettings.ofShards(4).withReplicationFactor(1));
            ShardedService service = TestNode.NODE.start(definition);
            List<String> keys = IntStream.range(0, 2)
                    .mapToObj(shard -> IntStream.range(0, 100)
                            .mapToObj(number -> "k" + number)
                            .filter(key -> definition.shardOf(key) == shard)
                            .findFirst()
                            .orElseThrow())
                    .toList();
            service.queryAll(new Gate.SumOf("k"), Gate.LONG)
                    .toCompletableFuture()
                    .join();
            HttpServer server = TestNode.empty(service, "requests-max = 12, waiters-max = 12")
                    .command(Gate.Add.class)
                    .query(Gate.SumOf.class)
                    .query(Gate.Sums.class)
                    .bind();
            int port = server.port();
            gate.block(service, keys.get(0));
            List<Wire> open = new ArrayList<>();

            fill(port, "POST", "/add", add(keys.get(0)), open);
            fill(port, "GET", "/sums?prefix=k", "", open);
            fill(port, "GET", "/sum-of?wait=20&key=" + keys.get(0), "", open);

            assertThat(Wire.post(port, "/add", add(keys.get(1))).status()).isEqualTo(200);
            assertThat(Wire.get(port, "/sum-of?wait=20&key=" + keys.get(1)).status())
                    .isEqualTo(200);
            gate.open();
            for (Wire wire : open) {
                wire.close();
            }
            server.stop().toCompletableFuture().join();
        }
    }

    private static String add(String key) {
        return "{\"key\":\"" + key + "\",\"padding\":\"\"}";
    }

    /** Sends requests until the first is refused for the share of its shard. */
    private static void fill(int port, String method, String path, String body, List<Wire> open) throws IOException {
        int first = open.size();
        await().atMost(Gate.LONG).pollInterval(Duration.ofMillis(10)).until(() -> {
            for (Wire wire : open.subList(first, open.size())) {
                if (wire.hasResponse() && wire.receive().body().contains("have used their share")) {
                    return true;
                }
            }
            open.add(new Wire(port).send(method, path, body));
            return false;
        });
    }
}
