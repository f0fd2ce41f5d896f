package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.Move;
import io.murmuration.sharding.placement.PlacementEffect;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReadMap;
import io.murmuration.sharding.placement.Rules;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.placement.Sizes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Runs the placement machine with its timers and effects, and checks the rate limits after every command. */
final class ModelMap {
    record Timer(Duration due, Command<?> command) {}

    record Effect(String key, PlacementEffect value) {}

    /** What a backup holds. */
    record Stored(PlacementMap map, TreePMap<String, Timer> timers, TreePMap<Long, Effect> effects, long index) {}

    PlacementMap map = PlacementMap.EMPTY;
    TreePMap<String, Timer> timers = TreePMap.empty();
    TreePMap<Long, Effect> effects = TreePMap.empty();
    long index;
    Duration now = Duration.ZERO;

    private UUID lineage = new UUID(1, 1);
    private long emitted;
    private @Nullable Duration lastStart;

    Instant time() {
        return Instant.EPOCH.plus(now);
    }

    Applied<PlacementMap, ?> apply(Command<?> command) {
        Applied<PlacementMap, ?> applied =
                PlacementMachine.MACHINE.apply(map, command, new Meta(++index, 1, time(), now, lineage, 0));
        map = applied.state();
        for (Action action : applied.actions()) {
            if (action instanceof Action.Schedule timer) {
                timers = timers.plus(timer.key(), new Timer(now.plus(timer.delay()), timer.command()));
            } else if (action instanceof Action.Emit emit) {
                effects = effects.plus(++emitted, new Effect(emit.key(), (PlacementEffect) emit.effect()));
            } else {
                timers = timers.minus(action.key());
            }
        }
        checkLimits();
        return applied;
    }

    private void checkLimits() {
        Rules rules = map.header().rules();
        List<Move> all = map.shards().values().stream()
                .map(ShardEntry::move)
                .filter(Objects::nonNull)
                .toList();
        List<Move> moves =
                all.stream().filter(move -> move.kind() != MoveKind.LEADER).toList();
        assertThat(moves.size()).as("replica moves").isLessThanOrEqualTo(rules.concurrentMoves());
        assertThat(all.size() - moves.size()).as("transfers").isLessThanOrEqualTo(rules.concurrentTransfers());
        for (Move move : moves) {
            if (move.id() != index) {
                continue;
            }
            assertThat(lastStart == null || now.minus(lastStart).compareTo(rules.moveInterval()) >= 0)
                    .as("the interval between moves")
                    .isTrue();
            lastStart = now;
            for (String node : map.nodes().keySet()) {
                if (move.changesReplicaOn(node) && map.isAlive(node)) {
                    assertThat(moves.stream()
                                    .filter(each -> each.changesReplicaOn(node))
                                    .count())
                            .as("moves on %s", node)
                            .isLessThanOrEqualTo(rules.concurrentMovesPerNode());
                }
            }
        }
    }

    void fireTimers() {
        for (String key : timers.keySet()) {
            Timer timer = timers.get(key);
            if (timer != null && timer.due().compareTo(now) <= 0) {
                timers = timers.minus(key);
                apply(timer.command());
            }
        }
    }

    /** The oldest effect of each key. */
    Map<Long, Effect> deliverable() {
        Set<String> keys = new HashSet<>();
        Map<Long, Effect> oldest = new TreeMap<>();
        effects.forEach((id, effect) -> {
            if (keys.add(effect.key())) {
                oldest.put(id, effect);
            }
        });
        return oldest;
    }

    /** An effect's result is applied once. */
    void complete(long id, @Nullable Command<?> result) {
        if (effects.containsKey(id)) {
            effects = effects.minus(id);
            if (result != null) {
                apply(result);
            }
        }
    }

    Stored backup() {
        return new Stored(map, timers, effects, index);
    }

    void recover(Stored stored) {
        map = stored.map();
        timers = stored.timers();
        effects = stored.effects();
        index = stored.index();
        lineage = new UUID(1, lineage.getLeastSignificantBits() + 1);
        lastStart = null;
    }

    PlacementMap refresh(PlacementMap copy) {
        return ReadMap.refresh(
                        copy,
                        Sizes.PAGE_MIN,
                        query -> CompletableFuture.completedFuture(
                                (ReadMap.Page) PlacementMachine.MACHINE.answer(map, query)))
                .toCompletableFuture()
                .join();
    }
}
