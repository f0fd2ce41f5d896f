package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Codecs;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chains of sent commands between production Machines whose backlogs are full. */
final class BackPressureTest implements ShardClients {
    private static final int SHARDS = 4;
    private static final int LIMIT = 20;

    /** Sends the rest of its route on, under a shared or its own effect key, in as many copies as it says. */
    record Step(String key, List<String> rest, boolean sharesKey, int copies) implements Command<Void> {}

    private static final ShardedGroup<Long> SERVICE = ShardedGroup.of(
            "chains",
            StateMachine.startingFrom(0L)
                    .emitting(Step.class)
                    .limitingEffects(LIMIT, 64 << 20)
                    .on(Step.class, (done, step, meta) -> {
                        List<String> rest = step.rest();
                        Applied<Long, Void> result = Applied.of(rest.isEmpty() ? done + 1 : done);
                        for (int copy = 0; !rest.isEmpty() && copy < step.copies(); copy++) {
                            List<String> further = List.copyOf(rest.subList(1, rest.size()));
                            result = result.emit(
                                    step.sharesKey() ? "shared" : meta.id(copy).toString(),
                                    new Step(rest.get(0), further, step.sharesKey(), step.copies()));
                        }
                        return result;
                    })
                    .covering(Step.class),
            Step.class,
            Step::key,
            ShardSettings.ofShards(SHARDS).withReplicationFactor(1));
    private static final Codec CODEC = Codecs.of(ShardMachine.of(SERVICE));

    private final List<SimulatedShard> shards = new ArrayList<>();
    private final Set<String> refusals = new HashSet<>();
    private long now = 1;
    private int down = -1;
    private long admitted;

    BackPressureTest() {
        ShardGroups groups = new ShardGroups(SERVICE, this);
        for (int shard = 0; shard < SHARDS; shard++) {
            shards.add(new SimulatedShard(groups.group(shard), CODEC, () -> now, new UUID(7, shard)));
        }
    }

    @Override
    public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
        if (shard == down) {
            return CompletableFuture.failedFuture(new NotAppliedException.NoLeader("It is down."));
        }
        return shards.get(shard).ask(command).whenComplete((reply, failure) -> {
            if (failure != null) {
                refusals.add(failure.getMessage());
            }
        });
    }

    private static String keyOf(int shard) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> SERVICE.shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    private boolean order(List<Integer> route, boolean sharesKey, int copies) {
        List<String> keys = route.stream().map(BackPressureTest::keyOf).toList();
        Step first = new Step(keys.get(0), List.copyOf(keys.subList(1, keys.size())), sharesKey, copies);
        boolean applied = !shards.get(route.get(0)).ask(first).isCompletedExceptionally();
        admitted += applied ? 1 : 0;
        return applied;
    }

    private void step() throws Exception {
        now += 100;
        for (SimulatedShard shard : shards) {
            shard.step();
        }
    }

    private int fullest() {
        return shards.stream().mapToInt(SimulatedShard::backlog).max().orElseThrow();
    }

    private void requireAllToFinish() throws Exception {
        for (int steps = 0; steps < 3_000 && fullest() > 0; steps++) {
            step();
        }
        assertThat(shards.stream()
                        .mapToLong(shard -> (Long) shard.state().content())
                        .sum())
                .isEqualTo(admitted);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void finishesEveryAdmittedChainOnAnyRoute(long seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        // With one shard in the middle, that shard sends to itself.
        int middle = 1 + (int) seed % 2;
        for (int steps = 0; steps < 30; steps++) {
            for (int orders = 0; orders < 24; orders++) {
                List<Integer> route = new ArrayList<>(List.of(2 + random.nextInt(2)));
                random.ints(8, 0, middle).forEach(route::add);
                var _ = order(route, seed % 3 == 0, 1);
            }
            step();
            assertThat(fullest()).isLessThan(3 * LIMIT);
        }

        assertThat(refusals).isNotEmpty();
        requireAllToFinish();
    }

    @Test
    void refusesCallersAndStaysBoundedWhileTheLastTargetIsDown() throws Exception {
        down = 3;
        boolean taken = true;
        for (int steps = 0; steps < 100; steps++) {
            for (int orders = 0; orders < 3; orders++) {
                taken = order(List.of(0, 1, 2, 1, 3), false, 1);
            }
            step();
        }

        assertThat(taken).isFalse();
        assertThat(fullest()).isBetween(2 * LIMIT, 3 * LIMIT);
        down = -1;
        requireAllToFinish();
    }

    @Test
    void holdsAWorkflowThatMultipliesAtTheCeilingAndDropsNothing() throws Exception {
        assertThat(order(List.of(0, 0, 0, 0), false, 100)).isTrue();
        for (int steps = 0; steps < 50 && refusals.stream().noneMatch(why -> why.contains("hard ceiling")); steps++) {
            step();
        }

        assertThat(refusals).anyMatch(why -> why.contains("which is the hard ceiling"));
        assertThat(fullest()).isBetween(1_000, 4 * LIMIT + 1_000 + 100);
        // Each command of the route stands for all that it will still cause.
        long outstanding = shards.get(0).outbox().stream()
                .filter(sent -> !shards.get(0).state().mailbox().received().contains(sent.sender(), sent.sequence()))
                .mapToLong(sent ->
                        (long) Math.pow(100, ((Step) sent.command()).rest().size()))
                .sum();
        assertThat(outstanding + (Long) shards.get(0).state().content()).isEqualTo(1_000_000);
    }
}
