package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class FeedIdsTest {
    @Test
    void anIdWithHomesKeepsItsForm() {
        String id = "7-9b1e44c07a52d6f8_start~YWNtZT8_~Yg";
        List<String> homes = List.of("acme??", "b");

        assertThat(FeedIds.of(List.of("7-9b1e44c07a52d6f8", "start"), homes)).isEqualTo(id);
        assertThat(FeedIds.homesIn(id)).isEqualTo(homes);
        assertThat(FeedIds.homesIn("start")).isEmpty();
        assertThat(FeedIds.homesIn("start~")).isEqualTo(FeedIds.MANY_HOMES);
        assertThatThrownBy(() -> FeedIds.homesIn("start~*")).isInstanceOf(Refusal.class);
    }

    @Test
    void anIdListsNoHomesThatWouldMakeItTooLong() {
        assertThat(FeedIds.bounded(List.of("a".repeat(400), "b".repeat(400)))).isEqualTo(FeedIds.MANY_HOMES);
        assertThat(FeedIds.homesIn("start" + "~Yg".repeat(1_000))).isEqualTo(FeedIds.MANY_HOMES);
    }

    @Test
    void anIdHasNoHomeWhileAnEarlierReleaseMayReceiveIt() throws IOException {
        try (MurmurationNode node = TestNode.start("7")) {
            Replica<?> group = node.start(Group.of("wallets", Wallets.machine()));
            group.ready().toCompletableFuture().join();
            try (HttpServer server = HttpApi.of(node.system(), group)
                            .configured(ConfigFactory.empty())
                            .feed("deposits", Wallets.Deposited.class)
                            .bearerTokens(Optional::of)
                            .scoping((caller, partition) -> partition.equals("acme"))
                            .bind();
                    EventReader feed = new EventReader(server, "/deposits", "Authorization: Bearer ann")) {
                group.ask(new Wallets.Deposit("acme/a", Optional.empty()))
                        .toCompletableFuture()
                        .join();
                feed.next("message");

                assertThat(feed.lastId).matches("1-[0-9a-f]{16}");
            }
        }
    }
}
