package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolls out a release that cannot decode the entity "c", and follows the remedy. */
@Tag("slow")
@Tag("parallel")
final class UnreadableEntityIT {
    private static final String ALL = "n1,n2,n3";

    private record Member(Customers<?> release, GroupClient client) {
        CompletionStage<Long> visit(String key, String email) {
            return client.ask(release.visit(key, email), LONG);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRolloutStopsAtTheFirstNodeWhichServesTheOtherEntities(boolean sharded, @TempDir Path root)
            throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, ALL)) {
            Member old = start(nodes, "n1", sharded, false);
            start(nodes, "n2", sharded, false);
            start(nodes, "n3", sharded, false);
            Stream.of("a", "b", "c", "d").forEach(key -> result(old.visit(key, key.equals("c") ? "none" : "@")));
            snapshotOnN3(nodes);
            nodes.stop("n3");
            // The new release meets this command before its scan can report the entity.
            result(old.visit("c", "none"));

            Member upgraded = start(nodes, "n3", sharded, true);
            await().atMost(LONG).until(() -> nodes.run("n3", "explain").out().contains("(count 1, first \"c\")"));
            nodes.run("n3", "status --wait").exits(0);

            String refusal = nodes.run(ALL, "ok-to-stop n2").exits(1).out();
            assertThat(refusal).contains("First deploy the release that wrote them on n3");
            assertThat(nodes.follow(ALL, refusal, "explain").exits(1).out()).contains("not an address");
            assertThat(result(old.visit("c", "none"))).isEqualTo(3);
            servesAllButTheEntity(upgraded);
            snapshotOnN3(nodes);

            nodes.run(ALL, "ok-to-stop n3 --wait").exits(0);
            nodes.stop("n3");
            start(nodes, "n3", sharded, false);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(result(old.visit("c", "@"))).isEqualTo(4));
            snapshotOnN3(nodes);
            nodes.stop("n3");
            assertThat(result(start(nodes, "n3", sharded, true).visit("c", "@")))
                    .isEqualTo(5);
            nodes.run(ALL, "ok-to-stop n2 --wait").exits(0);
        }
    }

    @Test
    void aNodeWithoutTheShardGetsAPageThatItCannotDecode(@TempDir Path root) throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            ShardSettings shards = ShardSettings.ofShards(2).withReplicationFactor(1);
            Customers<?> lenient = Customers.release(false);
            Member host = new Member(
                    lenient,
                    nodes.start("n1", nodes.seedOption())
                            .start(ShardedGroup.of("customers", lenient.machine(), shards)));
            Stream.of("a", "b", "c", "d").forEach(key -> result(host.visit(key, key.equals("c") ? "none" : "@")));
            Customers<?> strict = Customers.release(true);
            GroupClient client = nodes.start("n2", nodes.seedOption())
                    .client(ShardedGroup.of("customers", strict.machine(), shards));

            assertThat(result(client.query(strict.page("a", 9), LONG))).isEqualTo(4);

            var grown = client.await(strict.page("a", 9), count -> count == 5, LONG);
            result(host.visit("e", "@"));
            assertThat(result(grown)).isEqualTo(5);

            for (Query<?> holdsTheEntity : List.<Query<?>>of(strict.find("c"), strict.firstFrom("c"))) {
                assertThat(client.query(holdsTheEntity, LONG))
                        .as("%s", holdsTheEntity)
                        .failsWithin(LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(NotAppliedException.Overloaded.class)
                        .withMessageContaining("deploy it here too");
            }
        }
    }

    private static void servesAllButTheEntity(Member member) {
        Customers<?> release = member.release();
        GroupClient client = member.client();
        for (String key : List.of("a", "b", "d")) {
            var changed = client.await(release.visits(key), visits -> visits == 2, LONG);
            assertThat(result(member.visit(key, "@"))).isEqualTo(2);
            assertThat(result(client.query(release.visits(key), LONG))).isEqualTo(2);
            result(changed);
        }
        assertThat(result(client.query(release.page("a", 2), LONG))).isEqualTo(2);
        assertThat(result(client.query(release.page("d", 9), LONG))).isEqualTo(1);
        assertThat(result(client.query(release.page("a", 3), LONG))).isEqualTo(3);
        assertThat(result(client.query(release.visits("c"), LONG)))
                .as("another member answers")
                .isGreaterThan(1);
        Object waited = result(client.await(release.visits("c"), any -> true, LONG)
                .handle((visits, failure) ->
                        failure instanceof CompletionException wrapped ? wrapped.getCause() : failure));
        assertThat(waited).as("a wait on this node").isInstanceOf(NotAppliedException.Overloaded.class);
    }

    private static void snapshotOnN3(AdminNodes nodes) {
        nodes.run(ALL, "ok-to-stop n3 --wait").exits(0);
        for (String group :
                nodes.run("n3", "status --wait --json").exits(0).json().findValuesAsText("group")) {
            // Waits until n3 has applied what is committed, whatever the comparison finds.
            nodes.run("n3", "verify --group", group);
            nodes.run("n3", "snapshot --group", group).exits(0);
        }
    }

    private static Member start(AdminNodes nodes, String name, boolean sharded, boolean strict) throws Exception {
        Customers<?> release = Customers.release(strict);
        MurmurationNode node = nodes.start(name, nodes.seedOption());
        return new Member(
                release,
                sharded
                        ? node.start(ShardedGroup.of("customers", release.machine(), ShardSettings.ofShards(2)))
                        : node.start(Group.of("customers", release.machine())));
    }
}
