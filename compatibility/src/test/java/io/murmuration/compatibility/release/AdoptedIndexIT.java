package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service of 0.3.0, which had only entities, gains an index, another kind, a table and answers in place. */
@Tag("slow")
@Tag("parallel")
final class AdoptedIndexIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Index<Card, Long> BALANCE =
            Index.of("balance", Card.class, Card::balance).addedIn(1);
    private static final Table<Card.Receipt> RECEIPTS = Table.of("receipts", Card.Receipt.class);

    record Till() {}

    record Sell(String till, String card) implements Command<Void> {}

    record Receipts() implements Query<RowPage<Card.Receipt>> {}

    record ByBalance() implements Query<RowPage<Card>> {}

    private static ShardedGroup<Entities<Card>> service() {
        EntityBuilder<Till> tills = Entities.startingFrom(new Till(), Sell.class, Sell::till)
                .table(RECEIPTS)
                .on(
                        Sell.class,
                        (till, sell, meta) -> Applied.of(till).request("sale", new Card.Book(sell.card(), "sale", 5)))
                .onAnswer(Card.Book.class, (till, rows, book, answer, meta) -> {
                    rows.put(RECEIPTS, book.card(), answer.reply());
                    return Applied.of(till);
                })
                .pagingRows(Receipts.class, query -> RECEIPTS.all(), (page, query) -> page);
        return ShardedGroup.of(
                        Card.SERVICE,
                        Card.builder()
                                .index(BALANCE)
                                .pagingRows(
                                        ByBalance.class, query -> BALANCE.all().limitedTo(1_000), (page, query) -> page)
                                .kind("tills", tills)
                                .version(1)
                                .build(),
                        ShardSettings.ofShards(Card.SHARDS).withReplicationFactor(NAMES.size()))
                .handling(Card.Notice.class, Card::deliver);
    }

    @Test
    void theIndexListsTheReleasedEntities(@TempDir Path directory) throws Exception {
        Path data = ReleasedData.ENTITIES.extract(Release.V0_3_0, directory);
        try (FixtureCluster cluster =
                new FixtureCluster(data, NAMES, name -> EntitiesWriter.options(EntitiesWriter.STORAGE.get(name)))) {
            GroupClient cards = cluster.onEach(node -> node.start(service())).get(0);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    join(cards.query(new ByBalance())).values())
                            .hasSizeGreaterThan(3)
                            .isEqualTo(join(cards.query(new Card.All())).entries().stream()
                                    .map(Page.Entry::entity)
                                    .sorted(Comparator.comparingLong(Card::balance))
                                    .toList()));
            join(cards.ask(new Sell("till", "a new card"), TIMEOUT));
            assertThat(cards.await(new Receipts(), page -> !page.entries().isEmpty(), TIMEOUT)
                            .join()
                            .values())
                    .map(Card.Receipt::balance)
                    .containsExactly(5L);
            for (Replica<?> replica :
                    Murmuration.get(cluster.node("n1").system()).replicas()) {
                assertThat(join(replica.admin().verify(TIMEOUT)).consistent())
                        .as(replica.group())
                        .isTrue();
            }
        }
    }
}
