package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.data.Tenants.Deposit;
import io.murmuration.tool.data.Tenants.Pay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adopts, changes and drops a partition rule. */
final class PartitionMoveTest extends DataFiles {
    private static final Map<String, Application> RELEASES = Map.of(
            "none", start(Tenants.machine(Partitions.NONE, false)),
            "/", start(Tenants.machine(Partitions.at('/'), true)),
            "scoped", start(Tenants.machine(Partitions.at('/'), true, true)),
            ":", start(Tenants.machine(Partitions.at(':'), true)),
            "calls", start(Group.of("purses", Tenants.machine(Partitions.NONE, true))));
    private static final List<Pay> PAYMENTS = IntStream.range(0, 8)
            .mapToObj(n -> new Pay("t" + n + "/eu:ann", "t" + n + "/eu:bob", 30))
            .toList();

    private final Random random = new Random(1);

    private static Application start(Object definition) {
        return Application.start(definition, PartitionMoveTest.class.getClassLoader());
    }

    @AfterAll
    static void stop() {
        RELEASES.values().forEach(Application::close);
    }

    private FoldedService empty(Application release, int shards) {
        return new FoldedService(release, new Layout("purses", shards, 3, release.partitions()), random);
    }

    /** Leaves the same balances with and without calls. */
    private static FoldedService paid(FoldedService service, boolean calls) {
        for (Pay pay : PAYMENTS) {
            int shard = service.shardOf(pay.id());
            assertThat(service.ask(shard, pay.id(), calls ? pay : new Tenants.Add(pay.id(), -30)))
                    .isEqualTo(-30L);
            if (!calls) {
                assertThat(service.ask(service.shardOf(pay.to()), pay.to(), new Deposit(pay.to(), 30)))
                        .isEqualTo(30L);
            }
        }
        return service;
    }

    @ParameterizedTest
    @CsvSource({
        "none,3,/,3,false",
        "/,3,:,3,false",
        "/,3,none,3,false",
        "/,3,/,5,false",
        "/,3,/,3,true",
        "none,1,/,1,true",
        "calls,0,/,3,false",
        "calls,0,none,3,false",
        "/,3,calls,0,false"
    })
    void everythingFollowsItsEntity(String from, int before, String to, int after, boolean keepsFeed)
            throws IOException {
        Application source = RELEASES.get(from);
        Application target = RELEASES.get(to);
        FoldedService old = paid(empty(source, before), source.kinds().hasCalls());
        // The target has applied this command, but the sender still holds it.
        old.deliver(old.shardOf(PAYMENTS.get(0).to()), random, false);
        Path backup = old.backUp(next());
        Layout layout = empty(target, after).layout;
        List<Path> results = new ArrayList<>(List.of(importAs(target, export(source, backup), layout)));
        if (!target.needsOneGroup()) {
            results.add(move(target, backup, layout, false));
            results.add(move(target, backup, layout, true));
        }
        Map<String, String> expected = settled(paid(empty(target, after), false));
        for (Path moved : results) {
            assertThat(Files.readString(export(target, moved)).contains("\"record\":\"event\""))
                    .isEqualTo(keepsFeed);
            FoldedService service = empty(target, after).restore(moved);
            assertThat(settled(paid(service, source.kinds().hasCalls()))).isEqualTo(expected);
            for (Pay pay : PAYMENTS) {
                assertThat(service.ask(service.shardOf(pay.to()), null, new Tenants.Add(pay.to(), 0)))
                        .isEqualTo(31L);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "scoped,scoped,5,false",
        "scoped,scoped,2,true",
        "scoped,/,5,true",
        "/,scoped,5,false",
        "scoped,:,3,false"
    })
    void pendingEffectsKeepTheirKeysWhetherOrNotTheyAreScoped(String from, String to, int shards, boolean asJson)
            throws IOException {
        Application target = RELEASES.get(to);
        FoldedService old = paid(empty(RELEASES.get(from), 3), true);
        old.deliver(old.shardOf(PAYMENTS.get(0).to()), random, true);
        List<String> keys = effectKeys(old);
        assertThat(keys).hasSize(PAYMENTS.size()).anyMatch(key -> key.contains("answer/"));
        assertThat(keys).allMatch(key -> key.contains("//") == from.equals("scoped"));

        FoldedService moved = empty(target, shards);
        Path backup = old.backUp(next());
        moved = moved.restore(
                asJson
                        ? importAs(target, export(RELEASES.get(from), backup), moved.layout)
                        : move(target, backup, moved.layout, false));

        assertThat(effectKeys(moved)).isEqualTo(keys);
        assertThat(settled(moved)).isEqualTo(settled(paid(empty(target, shards), true)));
    }

    private static List<String> effectKeys(FoldedService service) {
        return service.shards.stream()
                .flatMap(shard -> shard.managed().effects.copy().stream())
                .map(effect -> effect.key())
                .sorted()
                .toList();
    }

    @Test
    void movedKeysCountAgainstThePartitionsOfTheNewRule() throws IOException {
        Application target = RELEASES.get(":");
        Path backup = paid(empty(RELEASES.get("/"), 3), true).backUp(next());
        FoldedService service = empty(target, 1);
        service = service.restore(move(target, backup, service.layout, false));
        service.pass(0, 1);

        for (Pay pay : PAYMENTS) {
            IdempotencyKeys.Share share =
                    service.shards.get(0).managed().keys.shareOf(new KeyedCommand.Account(':', false, pay.id()));
            assertThat(share.name()).matches("t[0-7]/eu:");
            assertThat(share.keyBytes()).isEqualTo(IdempotencyKeys.sizeOf(pay.id()));
        }
    }

    @Test
    void anImportWarnsOfKeysWithoutTheirPartition() throws IOException {
        Path bare = Files.writeString(next(), "id,tenant,cents,receipts\nann,acme,7,0\n");
        Path built = Files.writeString(next(), "key,tenant,cents,receipts\nacme/ann,acme,7,0\n");

        assertThat(warnings("/", bare)).singleElement().asString().contains("\"ann\" has no '/'", "'/' || id as key");
        assertThat(warnings("/", built)).isEmpty();
        assertThat(warnings("none", bare)).isEmpty();
    }

    private static List<String> warnings(String rule, Path file) throws IOException {
        return Imported.from(RELEASES.get(rule), Imported.options("--ignore tenant"), file.toString())
                .warnings();
    }

    /** Fires the timers and delivers all commands. */
    private Map<String, String> settled(FoldedService service) {
        for (int round = 0; round < 2; round++) {
            for (int shard = 0; shard < service.shards.size(); shard++) {
                for (long left = Tenants.INTEREST_AFTER.toMillis();
                        left > 0 && round == 0;
                        left -= LogTime.STEP_MILLIS_MAX) {
                    service.pass(shard, LogTime.STEP_MILLIS_MAX);
                }
                service.tick(shard);
                for (boolean more = true; more; ) {
                    more = service.deliver(shard, random, true);
                }
            }
        }
        return service.cells();
    }

    @Test
    void theWorkOfACalledFoldBelongsToItsEntityAndTheKeyToTheAddressedOne() throws IOException {
        Application release = RELEASES.get("/");
        List<String> lines =
                Files.readAllLines(export(release, paid(empty(release, 3), true).backUp(next())));
        Map.of("timer", "bob", "effect", "bob", "awaited", "bob", "event", "bob", "idempotency", "ann")
                .forEach((record, owner) -> assertThat(lines)
                        .filteredOn(line -> line.startsWith("{\"record\":\"" + record))
                        .hasSameSizeAs(PAYMENTS)
                        .allMatch(line ->
                                JsonLines.tree("", line).path("key").asText().endsWith(owner)));
    }

    @ParameterizedTest
    @CsvSource({
        "none,/,restore --shards 3",
        "/,:,restore --shards 3",
        "/,none,restore --shards 3",
        "/,calls,export and import",
        "/,/,"
    })
    void checkReleaseReportsAnotherRule(String from, String to, String remedy) throws IOException {
        Path backup = paid(empty(RELEASES.get(from), 3), false).backUp(next());
        var lines = CheckReleaseCommand.check(RELEASES.get(to), backup, null, line -> {})
                .lines();
        if (remedy == null) {
            assertThat(lines).isEmpty();
        } else {
            assertThat(lines.get(0).toString()).startsWith("breaking").contains(remedy);
        }
    }

    @Test
    void aKeyFunctionGivesWayToPartitionsOrAnotherCount() throws IOException {
        var machine = Tenants.machine(Partitions.NONE, false);
        ShardSettings size = ShardSettings.ofShards(3);
        var together = ShardedGroup.of("purses", machine, Command.class, any -> "all", size);
        try (Application own = start(together);
                Application byKey = start(ShardedGroup.of("purses", machine, size))) {
            FoldedService old = empty(own, 3);
            PAYMENTS.forEach(pay -> old.ask(together.shardOf("all"), null, new Tenants.Add(pay.id(), 5)));
            Path backup = old.backUp(next());
            assertThatThrownBy(() -> move(byKey, backup, layout(3), false))
                    .hasMessageContaining("declare partitions, or choose another number of shards");
            for (var remedy : Map.of(RELEASES.get("/"), 3, byKey, 4).entrySet()) {
                FoldedService service = empty(remedy.getKey(), remedy.getValue());
                service.restore(move(remedy.getKey(), backup, service.layout, false));
                PAYMENTS.forEach(pay -> assertThat(
                                service.ask(service.shardOf(pay.id()), null, new Tenants.Add(pay.id(), 0)))
                        .isEqualTo(5L));
            }
        }
    }
}
