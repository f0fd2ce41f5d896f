package io.murmuration.testkit.sim.feed;

import io.murmuration.Feed;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.pcollections.TreePMap;

/** A machine whose events each name the value that they replace, so that a skipped or doubled one shows at once. */
public final class Tallies implements Workload {
    static final Tally NONE = new Tally(0);

    private final boolean entities;
    private final boolean atomic;
    private final int keys;
    private final int shards;
    private final Duration time;
    private final long bytes;

    record Tally(long hash) implements TableProfile.FewEntities {}

    record All(TreePMap<String, Tally> tallies) implements TableProfile.FewEntities {}

    record Changed(Tally before, Tally after) {}

    sealed interface Keyed {
        String key();
    }

    /** Changes a tally several times, or deletes it for 0. With a delay, it does that again later. */
    record Change(String key, int times, int delayMillis) implements Command<Void>, Keyed {}

    /** Changes a tally and two others of its partition, in one atomic command. */
    record Spread(String key, int times) implements Command<Void>, Keyed {}

    public Tallies(long seed) {
        SimRandom random = SimRandom.named(seed, "tallies");
        this.entities = random.nextBoolean();
        this.keys = random.nextInt(1, 9);
        this.shards = random.nextInt(1, 3);
        this.time = Duration.ofMillis(random.nextInt(1_000, 8_000));
        this.bytes = 4_096L << random.nextInt(4);
        this.atomic = entities && random.nextBoolean();
    }

    public StateMachine<?> machine() {
        return entities ? ofEntities() : plain();
    }

    public ShardedGroup<?> service() {
        ShardSettings settings = ShardSettings.ofShards(shards).withReplicationFactor(3);
        return entities
                ? ShardedGroup.of("tallies", ofEntities(), settings)
                : ShardedGroup.of("tallies", plain(), Change.class, Change::key, settings);
    }

    private StateMachine<Entities<Tally>> ofEntities() {
        EntityBuilder<Tally> builder = atomic ? withCalls() : Entities.startingFrom(NONE, Change.class, Change::key);
        return builder.on(Change.class, (tally, change, meta) -> {
                    Applied<Tally, Void> result = change(tally, change, meta, "");
                    return change.times() == 0 ? result.delete() : result;
                })
                .publishing(Changed.class, time, bytes)
                .build();
    }

    private static EntityBuilder<Tally> withCalls() {
        return Entities.startingFrom(NONE, Keyed.class, Keyed::key)
                .partitionedAt('/')
                .calling(Change.class)
                .onRows(Spread.class, (tally, rows, spread, meta) -> {
                    rows.call(new Change(spread.key() + "/a", spread.times(), 0));
                    rows.call(new Change(spread.key() + "/b", 1, 0));
                    return change(tally, new Change(spread.key(), 1, 0), meta, "");
                });
    }

    /** Identifies the log entry of an event by its index and time. A deletion is alone in its entry, and has none. */
    static List<Long> entryOf(Feed.Event<Changed> event) {
        long millis = event.time().toEpochMilli();
        Changed changed = event.value();
        return changed.after().equals(NONE)
                ? List.of()
                : List.of(changed.after().hash() - 31 * (changed.before().hash() + millis), millis);
    }

    private StateMachine<All> plain() {
        return StateMachine.startingFrom(new All(TreePMap.empty()))
                .on(Change.class, (all, change, meta) -> {
                    String key = change.key();
                    Applied<Tally, Void> one = change(all.tallies().getOrDefault(key, NONE), change, meta, key);
                    return Applied.of(new All(
                                    change.times() == 0
                                            ? all.tallies().minus(key)
                                            : all.tallies().plus(key, one.state())))
                            .withActions(one.actions());
                })
                .publishing(Changed.class, time, bytes)
                .covering(Change.class);
    }

    private static Applied<Tally, Void> change(Tally tally, Change change, Meta meta, String key) {
        List<Action> actions = new ArrayList<>();
        Tally current = tally;
        for (int done = 0; done < Math.max(1, change.times()); done++) {
            Tally next = change.times() == 0
                    ? NONE
                    : new Tally(31 * (current.hash() + meta.time().toEpochMilli()) + meta.index());
            actions.add(new Action.Publish(key, new Changed(current, next)));
            current = next;
        }
        if (change.delayMillis() > 0) {
            actions.add(new Action.Schedule(
                    change.key(),
                    Duration.ofMillis(change.delayMillis()),
                    new Change(change.key(), change.times(), 0)));
        }
        return Applied.of(current).withActions(actions);
    }

    /** The tallies in a state of either machine. */
    static Map<String, Tally> in(Object state) {
        if (state instanceof StateWrapper<?> wrapper) {
            return in(Objects.requireNonNull(wrapper.content()));
        }
        return state instanceof All all
                ? all.tallies()
                : ((Entities<?>) state)
                        .page(KeyRange.all()).entries().stream()
                                .collect(Collectors.toMap(Page.Entry::key, entry -> (Tally) entry.entity()));
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        if (atomic && random.nextInt(3) == 0) {
            return new Spread("k" + random.nextInt(keys), random.nextInt(1, 4));
        }
        return new Change(
                "k" + random.nextInt(keys),
                random.nextInt(4) == 0 ? random.nextInt(4) : 1,
                random.nextInt(10) == 0 ? random.nextInt(500) : 0);
    }
}
