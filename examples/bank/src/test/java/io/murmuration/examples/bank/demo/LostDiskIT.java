package io.murmuration.examples.bank.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.NodeSpec;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the lost-disk demo with three nodes and checks the errors that callers receive. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class LostDiskIT {
    private static final Duration WITHIN = Duration.ofSeconds(30);
    private static final String TOKEN = UUID.randomUUID().toString();

    private final List<String> said = new ArrayList<>();
    private final List<String> held = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();

    private Runnable afterTheWipe = () -> {};

    private final LostDisk.Listener listener = new LostDisk.Listener() {
        @Override
        public void say(String what) {
            said.add(what);
            if (said.size() == 1) {
                afterTheWipe.run();
            }
        }

        @Override
        public void holds(String what, List<String> problems) {
            held.add(what);
            failed.addAll(problems);
        }
    };

    @Test
    void wipedNodeDoesNotVoteAndItsCallersLearnWhy(@TempDir Path dir) throws Exception {
        try (Fleet fleet = FleetFixture.open(dir, 3);
                BankClient all = new BankClient(fleet.urls(), Duration.ofSeconds(2))) {
            fleet.setEnvironment(Map.of("MURMURATION_ADMIN_TOKEN", TOKEN));
            afterTheWipe = () -> changeTheLeader(fleet);
            FleetFixture.startAll(fleet);
            assertThat(all.send(Call.open("alice"), WITHIN)).isInstanceOf(Reply.Answered.class);
            assertThatThrownBy(() -> fleet.wipe("n1"))
                    .isInstanceOf(FleetException.class)
                    .hasMessageContaining("kill it before");

            new LostDisk(fleet, listener).run();

            assertThat(failed).isEmpty();
            assertThat(held).hasSize(3);
            assertThat(said).anyMatch(line -> line.contains("says: The group knows"));
            NodeSpec lost = inRole(fleet, "waiting");
            callersLearnWhy(lost);
            assertThat(health(lost, "alive")).as("a restart would not help").isEqualTo(200);
            assertThat(health(lost, "ready")).as("it serves no reads").isEqualTo(500);
            assertThat(all.send(Call.get("/accounts/alice"), WITHIN)).isInstanceOf(Reply.Answered.class);
            fleet.killAll();
        }
    }

    /** As a busy machine may do. The demo must not take the new leader for one that the wiped node has elected. */
    private static void changeTheLeader(Fleet fleet) {
        NodeSpec follower =
                await().atMost(WITHIN).ignoreExceptions().until(() -> inRole(fleet, "follower"), Objects::nonNull);
        URI url = URI.create(
                "http://" + follower.host() + ":" + follower.managementPort() + "/murmuration/groups/bank/transfer");
        HttpRequest request = HttpRequest.newBuilder(url)
                .headers("Authorization", "Bearer " + TOKEN, "Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"to\": \"" + follower.id() + "\"}"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        await().atMost(WITHIN)
                .until(() -> http.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == 200);
    }

    private static NodeSpec inRole(Fleet fleet, String role) {
        return fleet.nodes().stream()
                .filter(node -> NodeView.of(node.url(), WITHIN)
                        .filter(view -> view.role().equals(role))
                        .isPresent())
                .findFirst()
                .orElseThrow();
    }

    private static int health(NodeSpec node, String check) throws Exception {
        URI url = URI.create("http://" + node.host() + ":" + node.managementPort() + "/" + check);
        HttpRequest request = HttpRequest.newBuilder(url).timeout(WITHIN).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    /** The other nodes apply a payment, but there is nothing to read. */
    private static void callersLearnWhy(NodeSpec lost) throws InterruptedException {
        try (BankClient one = new BankClient(List.of(lost.url()), Duration.ofSeconds(2))) {
            assertThat(one.send(Call.payment(null, "alice", 100, "k1"), WITHIN))
                    .isInstanceOfSatisfying(
                            Reply.Answered.class,
                            answer -> assertThat(answer.carriedOut()).isTrue());
            // The last attempt gives the reason; one that starts just before the deadline gets no reply.
            await().atMost(WITHIN)
                    .untilAsserted(() -> assertThat(one.send(Call.get("/accounts/alice"), Duration.ofSeconds(1)))
                            .isInstanceOfSatisfying(
                                    Reply.NotApplied.class,
                                    refused -> assertThat(refused.why()).contains("returned 503", "lost or replaced")));
        }
    }
}
