package io.murmuration.sharding.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.sharding.Codecs;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.NodeEntry.Health;
import io.murmuration.sharding.placement.PlacementCommand.Adopt;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Grow;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.MoveTimeout;
import io.murmuration.sharding.placement.PlacementCommand.NodeTimeout;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementCommand.PlanDue;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import io.murmuration.sharding.placement.PlacementCommand.ReportDrops;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/**
 * Pins the stored bytes and the sizes. {@code -Dgolden.rewrite=true} rewrites the file; no existing line may change.
 */
final class PlacementFormatTest {
    private static final Path GOLDEN = Path.of("src/test/resources/placement.golden");
    private static final Codec CODEC = Codecs.of(PlacementMachine.MACHINE);
    private static final ServiceIdentity IDENTITY = new ServiceIdentity(10_000, 3, 1);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.678Z");
    private static final Rules RULES =
            new Rules(NODES, Duration.ofMinutes(5), Duration.ofSeconds(10), 8, 2, 32, Duration.ofMillis(100));
    private static final Profile PROFILE = new Profile("z", true, false);
    private static final ReportedConfiguration REPORTED =
            new ReportedConfiguration(new UUID(3, 4).toString(), 1L << 40, 1L << 50, "a", NODES, List.of("d"));
    private static final Move MOVE = new Move(1L << 40, MoveKind.REPLICA, "a", "d", NODES, TIME, true);
    private static final Header HEADER =
            new Header(new UUID(1, 2), 9, 8, 7, IDENTITY, RULES, 6, true, "why", Duration.ofSeconds(5), 4, 3);

    private static PlacementMap map(int nodes, int shards) {
        TreePMap<String, NodeEntry> all = TreePMap.empty();
        for (int n = 0; n < nodes; n++) {
            all = all.plus(
                    "n" + n,
                    new NodeEntry(
                            "n" + n,
                            PROFILE,
                            5,
                            true,
                            true,
                            List.of(Health.values()).get(n % 3),
                            TIME,
                            true,
                            Optional.empty()));
        }
        TreePMap<Integer, ShardEntry> entries = TreePMap.empty();
        ShardEntry.Failure failure = new ShardEntry.Failure("full", 2, true, "d");
        for (int n = PlacementMap.PLACEMENT; n < shards; n++) {
            entries = entries.plus(
                    n, new ShardEntry(n, 9, NODES, REPORTED, NODES, List.of("b"), MOVE, failure, Optional.empty()));
        }
        return new PlacementMap(HEADER, all, entries);
    }

    private static List<Object> samples() {
        List<Held> held =
                Stream.of(Holding.values()).map(each -> new Held(1, each)).toList();
        List<Proposal> moves = Stream.of(MoveKind.values())
                .map(kind -> new Proposal(1, NODES, kind, null, "d"))
                .toList();
        return List.of(
                map(3, 0),
                new ReportNode(IDENTITY, "a", 5, PROFILE, held),
                new ReportLeaders(IDENTITY, List.of(new Led(1, REPORTED))),
                new Leave("a"),
                new Observe(RULES, List.of("a"), List.of("b"), List.of("c")),
                new Drain("a", true),
                new NodeTimeout("a"),
                new MoveTimeout(1),
                new PlanDue(),
                new Planned(7, 1, List.of(NODES), moves, "why"),
                new ConfirmMove(1, 2),
                new MoveRequested(1, 2, Outcome.DONE, ""),
                new MoveRequested(1, 2, Outcome.UNKNOWN, "slow"),
                new MoveRequested(1, 2, Outcome.FAILED, "full"),
                new PlacementEffect.ComputePlan(),
                new PlacementEffect.RequestMove(IDENTITY, 1, MOVE),
                new ReadMap(new UUID(1, 2), 3, "a", 4, 5),
                new ReadMap(new UUID(1, 2), 0, "", -1, 5_000).answer(map(1, 0)),
                new Adopt(IDENTITY, 1, 9, REPORTED, List.of("old")),
                new PlacementMap(
                        HEADER,
                        TreePMap.empty(),
                        TreePMap.singleton(0, ShardEntry.unknown(0).withPredecessors(List.of("old")))),
                new ReportDrops("a", 5, List.of("notes")),
                new ReadDrops("a", List.of("notes")),
                new ReadDrops.Tally(true, true, false, "b"),
                new PlacementMap(
                        HEADER,
                        TreePMap.singleton("a", NodeEntry.unknown("a", TIME).withDrops(List.of("notes"))),
                        TreePMap.empty()),
                new Grow(1, "a", List.of("b", "c")));
    }

    @Test
    void keepsItsBytes() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Object sample : samples()) {
            Encoded encoded = CODEC.encode(sample);
            assertThat(CODEC.decode(encoded)).isEqualTo(sample);
            lines.add(encoded.manifest() + " " + HexFormat.of().formatHex(encoded.bytes()));
        }
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(GOLDEN, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
        assertThat(samples().stream().<Class<?>>map(Object::getClass).toList())
                .containsAll(PlacementMachine.MACHINE.commands())
                .containsAll(PlacementMachine.MACHINE.options().effects());
    }

    @Test
    void readsTheLargestMapInPagesWithinTheLimitAndThenOnlyItsHeader() {
        PlacementMap map = map(500, 10_000);
        int budget = 64 * 1_024;
        List<Integer> sizes = new ArrayList<>();
        Function<ReadMap, CompletionStage<ReadMap.Page>> query = read -> {
            ReadMap.Page page = read.answer(map);
            sizes.add(CODEC.encode(page).bytes().length);
            return CompletableFuture.completedFuture(page);
        };

        PlacementMap copy = ReadMap.refresh(PlacementMap.EMPTY, budget, query)
                .toCompletableFuture()
                .join();
        assertThat(copy.equals(map)).isTrue();
        assertThat(sizes).allMatch(size -> size < budget * 5 / 4);

        sizes.clear();
        assertThat(ReadMap.refresh(copy, budget, query).toCompletableFuture().join())
                .isSameAs(copy);
        assertThat(sizes).singleElement().matches(size -> size < 1_000);
    }
}
