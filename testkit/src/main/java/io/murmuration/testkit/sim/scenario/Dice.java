package io.murmuration.testkit.sim.scenario;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Defines the built-in machine that only logged results can replicate. No fold gives the same result twice, each
 * release has other folds, and some throw.
 */
public final class Dice implements Workload, Redeployment.OfService {
    private static final Table<Mark> MARKS = Table.of("marks", Mark.class);
    private static final Index<Mark, Integer> FACE = MARKS.index("face", Mark::face);
    private static final int FIRST_CORRECT = 2 * Redeployment.RandomFolds.VARIANTS;
    private static final int DELTA_BYTES = 4_200;
    private static final int PIECES_BYTES = 140_000;

    private final SimRandom entropy;
    private final boolean sharded;
    private final int cups;
    private final int shards;
    private final double largeShare;
    private final double hugeShare;

    /** An invalid key leaves the upgrade to a timer. */
    private final String upgraded;

    /** An entity. */
    public record Cup(long sum, int bytes) implements SimCodec.Sized, Redeployment.RandomFolds {}

    record Mark(int face) {}

    sealed interface ToCup {
        String cup();
    }

    record Roll(String cup, boolean fails) implements ToCup, Command<Long> {}

    record Upgrade(String cup, int from, int to) implements ToCup, Command<Void> {}

    record Show(String cup) implements Query<Cup> {}

    /** Chooses the number of cups and shards, and how many cups need deltas or pieces. */
    public Dice(long seed, boolean sharded) {
        this.entropy = SimRandom.named(seed, "dice");
        this.sharded = sharded;
        this.cups = entropy.nextInt(2, 9);
        this.shards = entropy.nextInt(2, 4);
        this.largeShare = entropy.pick(List.of(0.0, 0.2, 0.6));
        this.hugeShare = entropy.chance(0.4) ? 0.02 : 0;
        this.upgraded = !sharded && entropy.chance(0.1) ? "" : cup(entropy);
    }

    /** The variants of version 2. In a single group, those of versions 1 and 2 whose upgrades throw precede them. */
    @Override
    public List<StateMachine<Entities<Cup>>> releases() {
        return IntStream.range(sharded ? FIRST_CORRECT : 0, FIRST_CORRECT + Redeployment.RandomFolds.VARIANTS)
                .mapToObj(this::release)
                .toList();
    }

    public ShardedGroup<Entities<Cup>> service() {
        return ShardedGroup.of(
                "dice", release(FIRST_CORRECT), ShardSettings.ofShards(shards).withReplicationFactor(3));
    }

    private StateMachine<Entities<Cup>> release(int number) {

        return Entities.startingFrom(new Cup(0, 0), ToCup.class, ToCup::cup)
                .table(MARKS)
                .index(FACE)
                .onRows(Roll.class, (cup, rows, roll, meta) -> roll(cup, rows, roll, 7 + number))
                .onRows(Upgrade.class, (cup, rows, upgrade, meta) -> {
                    failIf(number < FIRST_CORRECT);
                    return Applied.of(new Cup(cup.sum() + entropy.nextInt(), cup.bytes()));
                })
                .answering(Show.class, Show::cup, (cup, show) -> cup)
                .emitting(Roll.class)
                .version(
                        number < Redeployment.RandomFolds.VARIANTS ? 1 : 2,
                        (from, to) -> new Upgrade(upgraded, from, to))
                .build();
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("a planted bug");
        }
    }

    private Applied<Cup, Long> roll(Cup cup, Rows rows, Roll roll, int faces) {
        failIf(roll.fails());
        Cup next = new Cup(faces * cup.sum() + entropy.nextInt(), bytesAfter(cup.bytes(), entropy));
        if (entropy.chance(0.3)) {
            rows.put(MARKS, "m" + entropy.nextInt(3), new Mark(entropy.nextInt(faces)));
            rows.delete(MARKS, "m" + entropy.nextInt(3));
        }
        Applied<Cup, Long> result = Applied.of(next, next.sum());
        return switch (entropy.nextInt(16)) {
            case 0 -> Applied.rejected(cup, "The die with " + faces + " faces has left the table.");
            case 1 -> result.delete();
            case 2 -> result.cancel("again");
            case 3, 4 ->
                result.schedule(
                        "again", Duration.ofMillis(entropy.nextInt(400)), new Roll(roll.cup(), entropy.chance(0.05)));
            case 5, 6, 7 -> result.emit(roll.cup(), new Roll(cup(entropy), false));
            default -> result;
        };
    }

    private int bytesAfter(int bytes, SimRandom random) {
        if (random.chance(hugeShare)) {
            return random.nextInt(PIECES_BYTES, 2 * PIECES_BYTES);
        }
        if (random.chance(bytes < PIECES_BYTES ? 0.8 : 0.2)) {
            return bytes + random.nextInt(8);
        }
        return random.chance(largeShare) ? DELTA_BYTES : 0;
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        return new Roll(cup(random), random.nextInt(30) == 0);
    }

    @Override
    public @Nullable Query<?> query(RandomGenerator random, int caller) {
        return random.nextBoolean() ? new Show(cup(random)) : null;
    }

    private String cup(RandomGenerator random) {
        return "c" + random.nextInt(cups);
    }
}
