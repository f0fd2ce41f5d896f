package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves a service that routes by tenant, and in which all tenants use the same entity keys. */
final class OwnRoutingTest extends DataFiles {
    record Account(long cents) {}

    record Deposit(String tenant, String account, long cents) implements Command<Long> {}

    private static final Table<Account> HISTORY = Table.of("history", Account.class);
    private static final StateMachine<Entities<Account>> MACHINE = Entities.startingFrom(
                    new Account(0), Deposit.class, Deposit::account)
            .table(HISTORY)
            .onRows(Deposit.class, (account, rows, deposit, meta) -> {
                rows.put(HISTORY, "before", account);
                long cents = account.cents() + deposit.cents();
                var result = Applied.of(new Account(cents), cents);
                return deposit.cents() < 100
                        ? result
                        : result.schedule(
                                        "interest",
                                        Duration.ofSeconds(1),
                                        new Deposit(deposit.tenant(), deposit.account(), 10))
                                .emit("bonus", new Deposit(deposit.tenant(), deposit.account(), 1));
            })
            .emitting(Deposit.class)
            .build();
    private static final ShardedGroup<?> SERVICE =
            ShardedGroup.of("purses", MACHINE, Deposit.class, Deposit::tenant, ShardSettings.ofShards(3));
    private static final Application BY_TENANT = start(SERVICE);

    @AfterAll
    static void stop() {
        BY_TENANT.close();
    }

    private static Application start(Object definition) {
        return Application.start(definition, OwnRoutingTest.class.getClassLoader());
    }

    private static Deposit deposit(int shard, long cents) {
        String tenant = IntStream.range(0, 100)
                .mapToObj(n -> "t" + n)
                .filter(each -> SERVICE.shardOf(each) == shard)
                .findFirst()
                .orElseThrow();
        return new Deposit(tenant, "ann", cents);
    }

    private Path backup(int shards) throws IOException {
        FoldedService service = new FoldedService(BY_TENANT, layout(shards), new Random(1));
        for (int shard = 0; shard < service.shards.size(); shard++) {
            service.ask(shard, "key", deposit(shard, 100L << shard));
        }
        return service.backUp(next());
    }

    private Path edited(Path export, String pattern, String replacement) throws IOException {
        assertThat(export).content().containsPattern(pattern);
        return Files.writeString(next(), Files.readString(export).replaceAll(pattern, replacement));
    }

    private Path asOfRelease4(Path export) throws IOException {
        return edited(export, ",?\"(ownRouting\":\\w+|placed\":\"\\w+\")", "");
    }

    @Test
    void eachEntityKeepsItsShardAndItsWork() throws IOException {
        Path backup = backup(3);
        Path export = export(BY_TENANT, backup);
        for (Path moved : List.of(
                move(BY_TENANT, backup, layout(3), false),
                importAs(BY_TENANT, export, layout(3)),
                importAs(BY_TENANT, asOfRelease4(export), layout(3)))) {
            assertThat(export(BY_TENANT, moved)).hasSameTextualContentAs(export);
            FoldedService after = new FoldedService(BY_TENANT, layout(3), new Random(2)).restore(moved);
            for (int shard = 0; shard < 3; shard++) {
                long cents = 100L << shard;
                assertThat(after.ask(shard, "key", deposit(shard, cents))).isEqualTo(cents);
                after.deliver(shard, new Random(1), true);
                after.pass(shard, 1_000);
                after.tick(shard);
                assertThat(after.ask(shard, null, deposit(shard, 0))).isEqualTo(cents + 11);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void anotherCountIsRefused(int shards) throws IOException {
        Path backup = backup(shards);
        for (boolean asJson : List.of(false, true)) {
            assertThatThrownBy(() -> move(BY_TENANT, backup, layout(4), asJson))
                    .hasMessageContainingAll("\"ann\" is unknown", "Keep the number of shards");
        }
    }

    @Test
    void addedEntitiesAndOrphanedRowsAreRefused() throws IOException {
        Path export = export(BY_TENANT, backup(3));
        Path added = edited(export, "(.*\"entity\",\"shard\":0.*)\"ann\"(.*\n)", "$0$1\"bob\"$2");
        assertThatThrownBy(() -> importAs(BY_TENANT, added, layout(3)))
                .hasMessageContainingAll("line 7", "\"bob\" is unknown");
        Path orphaned = edited(export, ".*\"entity\",\"shard\":1.*", "");
        assertThatThrownBy(() -> importAs(BY_TENANT, orphaned, layout(3)))
                .hasMessageContaining("of this row is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"id,cents\nann,1\n", "{\"id\":\"ann\",\"cents\":1}\n"})
    void aPlainFileIsRefused(String text) throws IOException {
        OfflineCli.run(
                        "import",
                        Files.writeString(next(), text),
                        "--out",
                        next(),
                        "--definition",
                        getClass().getName() + ".SERVICE")
                .failed(2, "\"ann\" is unknown", "key function of its own");
    }

    @Test
    void theMachineAloneCannotPlaceThem() throws IOException {
        Path backup = backup(3);
        try (Application bare = start(MACHINE)) {
            for (boolean asJson : List.of(false, true)) {
                assertThatThrownBy(() -> move(bare, backup, layout(3), asJson))
                        .hasMessageContaining("Name the ShardedGroup");
            }
            Path old = asOfRelease4(export(BY_TENANT, backup));
            assertThatThrownBy(() -> importAs(bare, old, layout(3))).hasMessageContaining("Name the ShardedGroup");
        }
    }

    @Test
    void theMachineAlonePlacesWhatWasRoutedByItsKey() throws IOException {
        try (Application bare = start(MACHINE)) {
            FoldedService before = new FoldedService(bare, layout(3), new Random(1));
            before.ask(before.shardOf("ann"), "key", deposit(0, 100));
            Path export = export(bare, before.backUp(next()));
            assertThat(export(bare, importAs(bare, asOfRelease4(export), layout(3))))
                    .hasSameTextualContentAs(export);

            String other = deposit((before.shardOf("ann") + 1) % 3, 0).tenant();
            Path renamed = edited(export, "\"ann\"", '"' + other + '"');
            Path advised = edited(asOfRelease4(renamed), "(\"(?:entity|row)\"),\"shard\":\\d", "$1");
            for (Path each : List.of(renamed, advised)) {
                FoldedService after =
                        new FoldedService(bare, layout(3), new Random(2)).restore(importAs(bare, each, layout(3)));
                assertThat(after.ask(after.shardOf(other), null, new Deposit("t", other, 0)))
                        .isEqualTo(100L);
            }
        }
    }

    @Test
    void aFunctionThatReturnsTheEntityKeyAllowsEditsAndOtherCounts() throws IOException {
        try (Application same =
                start(ShardedGroup.of("purses", MACHINE, Deposit.class, Deposit::account, ShardSettings.ofShards(3)))) {
            FoldedService before = new FoldedService(same, layout(3), new Random(1));
            before.ask(before.shardOf("ann"), "key", deposit(0, 100));
            String other = deposit((before.shardOf("ann") + 1) % 3, 0).tenant();
            Path renamed = edited(export(same, before.backUp(next())), "\"ann\"", '"' + other + '"');
            for (Path export : List.of(renamed, asOfRelease4(renamed))) {
                for (int shards : List.of(3, 5)) {
                    FoldedService after = new FoldedService(same, layout(shards), new Random(2))
                            .restore(importAs(same, export, layout(shards)));
                    assertThat(after.ask(after.shardOf(other), null, new Deposit("t", other, 0)))
                            .isEqualTo(100L);
                }
            }
        }
    }
}
