package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades JVMs of 0.3.0, with a rollback on the way. At each stage, members and remote clients take new payments in
 * both spellings, and repeat all earlier ones: as they were sent, and on this build also in the other spelling.
 */
@Tag("slow")
final class QuotedKeyUpgradeIT {
    /** Five JVMs start at once. */
    private static final Duration START = TIMEOUT.multipliedBy(2);

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final List<String> SERVERS = List.of("n1", "n3", "c-old", "c-new");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, JvmNode> nodes = new HashMap<>();
    private final Map<String, String[]> ports = new HashMap<>();
    private final Set<String> upgraded = new HashSet<>();
    private final Map<Payment, String> replies = new HashMap<>();

    /** {@code api} is 0 for the group and 1 for the sharded service. */
    private record Payment(int api, int key, boolean quoted) {
        Payment respelled() {
            return new Payment(api, key, !quoted);
        }
    }

    @Test
    void retriesMatchAtEveryStage() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            Path data = Files.createDirectory(cluster.folder("data"));
            String members = FixtureNode.freeAddresses();
            for (String name : List.of("n1", "n2", "n3", "c-old", "c-new")) {
                String own = MEMBERS.contains(name)
                        ? ""
                        : "," + name + "=127.0.0.1:" + FreePorts.take(1).get(0);
                List<String> options = new ArrayList<>(FixtureNode.options(name, MEMBERS, members + own, data));
                options.addAll(List.of("-Dmurmuration.http.port=0", "-Dmurmuration.sharding.concurrent-transfers=0"));
                nodes.put(name, cluster.node(name, PaymentsNode.class, options.toArray(String[]::new)));
            }
            cluster.run(() -> {
                start(false, "n1", "n2", "c-old");
                start(true, "n3", "c-new");
                payAndRetry("n1", 5);
                payAndRetry("n3", 5);
                start(false, "n3");
                payAndRetry("n3", 5);
                start(true, "n1", "n2", "n3");
                payAndRetry("n1", FeatureLevel.LATEST);
                for (int key = -20; key < 0; key++) {
                    Payment payment = new Payment(0, key, true);
                    var other = CompletableFuture.supplyAsync(() -> post("c-new", payment.respelled()));
                    assertThat(post("n3", payment)).isEqualTo(other.join());
                }
            });
        }
    }

    private void start(boolean thisBuild, String... names) throws Exception {
        for (String name : names) {
            JvmNode node = nodes.get(name);
            if (node.isRunning()) {
                node.terminate();
                node.awaitExit(TIMEOUT);
            }
            node.classPath(thisBuild ? null : Release.V0_3_0.classPath()).begin();
            var _ = thisBuild ? upgraded.add(name) : upgraded.remove(name);
        }
    }

    private void payAndRetry(String leader, int level) {
        nodes.forEach((name, node) -> ports.put(name, node.awaitReady(START).split(" ", -1)));
        await().atMost(TIMEOUT)
                .until(() -> nodes.get(leader).ask(leader).join(), (level + " " + level + " " + level)::equals);
        for (String server : SERVERS) {
            for (int each = 0; each < 2 * ports.get(server).length; each++) {
                Payment payment = new Payment(each / 2, replies.size(), each % 2 == 0);
                replies.put(payment, post(server, payment));
            }
        }
        for (String server : SERVERS) {
            replies.forEach((payment, reply) -> {
                if (payment.api() < ports.get(server).length) {
                    assertThat(post(server, payment))
                            .as("%s on %s", payment, server)
                            .isEqualTo(reply);
                    // A remote client needs a member that can look the key up.
                    if (upgraded.containsAll(List.of(server, "n3"))) {
                        assertThat(post(server, payment.respelled()))
                                .as("%s respelled on %s", payment, server)
                                .isEqualTo(reply);
                    }
                }
            });
        }
    }

    private String post(String server, Payment payment) {
        boolean covered = payment.key() % 5 != 0;
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports.get(server)[payment.api()] + "/pay"))
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", payment.quoted() ? "\"k" + payment.key() + '"' : "k" + payment.key())
                .POST(HttpRequest.BodyPublishers.ofString("{\"covered\":" + covered + "}"))
                .build();
        HttpResponse<String> response = await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                        answer -> answer.statusCode() < 503);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(covered ? 200 : 409);
        return response.body();
    }
}
