package io.murmuration.testkit.sim.shards;

import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.StandIn;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import io.murmuration.testkit.sim.shards.CommittedLogs.Committed;
import io.murmuration.testkit.sim.shards.TracedService.Parcel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replays a shard up to a cut as {@code restore --until} does, without the application's machine or values, and
 * compares it with what a replica had. Not thread-safe.
 */
final class Restorer {
    /**
     * A shard at a cut.
     *
     * @param snapshot in the production format
     * @param pending the commands that it has yet to deliver
     */
    record Restored(Blocks snapshot, History history, List<Parcel> pending) {}

    private final SimCodec codec;
    private final IntFunction<StateMachine<?>> machines;
    private final Codec states;

    /** The limits of sessions are constant in production, but not here. */
    private final MachineSettings settings;

    private final Path scratch;
    private final long changesBytes;
    private final ArchiveCounts counts;

    Restorer(ServiceSimulation simulation, Path scratch, ArchiveCounts counts) {
        ShardedGroup<?> service = simulation.service();
        this.codec = simulation.groups().get(1).group().codec();
        this.machines = ShardGroups.machinesOf(
                ShardedGroup.of(service.name(), StandIn.machine(), ShardSettings.ofShards(service.shards())));
        this.states = new StatesOnly(
                codec, Objects.requireNonNull(simulation.groups().get(1).group().initialEntity()));
        this.settings = simulation.profile().limits.machine();
        this.scratch = scratch;
        this.changesBytes = simulation.engine().random("restores").pick(List.of(1_000L, 4_000L, 20_000L));
        this.counts = counts;
    }

    /** Loads the base of a cut. */
    LogReplay open(Cut cut, int log, int shard) throws IOException {
        LogReplay.Setup setup = new LogReplay.Setup(machines.apply(shard), states, settings, scratch, changesBytes);
        return new LogReplay(cut.interval(), cut.base(), log, setup);
    }

    /** {@code last} is the entry at which the cut ends, if the simulator can tell. */
    Restored restore(Cut cut, int log, int shard, @Nullable Committed last) throws IOException {
        long index = cut.indices().get(log);
        try (LogReplay replay = open(cut, log, shard)) {
            Committed seen = last;
            while (seen != null && seen.contents == null) {
                seen = seen.previous;
            }
            Blocks snapshot = null;
            if (seen != null
                    && seen.contents != null
                    && seen.entry.index() >= replay.state().applied().index()) {
                snapshot = replay(replay, seen.entry.index(), shard);
                String difference = ShardContents.of(snapshot, codec).differenceFrom(seen.contents);
                if (difference != null) {
                    throw Invariant.RESTORED_STATE.violatedBy(
                            "Shard " + shard + " is restored at " + seen.entry.id() + " with " + difference + ".");
                }
                counts.add(Counted.STATES);
            }
            if (snapshot == null || replay.state().applied().index() != index) {
                snapshot = replay(replay, index, shard);
            }
            List<Parcel> pending = new ArrayList<>();
            replay.state().image().listed().managed().effects().forEach(effect -> {
                if (codec.decode(effect.value()) instanceof Relayed<?> sent && sent.command() instanceof Parcel it) {
                    pending.add(it);
                }
            });
            return new Restored(snapshot, ShardContents.of(snapshot, codec).history(), pending);
        }
    }

    private static Blocks replay(LogReplay replay, long index, int shard) throws IOException {
        try {
            replay.applyUntil(index, entry -> {});
        } catch (RuntimeException thrown) {
            throw new Violation(
                    Invariant.RESTORABLE.name(), "The replay of shard " + shard + " has thrown " + thrown, thrown);
        }
        EntryId applied = replay.state().applied();
        if (applied.index() != index) {
            throw Invariant.RESTORABLE.violatedBy(
                    "The replay of shard " + shard + " ends at " + applied + " instead of index " + index + ".");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        replay.writeSnapshot(applied, out);
        return Blocks.of(out.toByteArray());
    }

    /** Like {@link StandIn}, which needs the production encoding, it keeps the initial entity and reads no value. */
    private record StatesOnly(SimCodec shared, Object initial) implements Codec {
        @Override
        public Object decodeState(EncodedState encoded) {
            return ShardContents.decoded(encoded, shared);
        }

        @Override
        public EncodedState encodeState(Object state, long bytesMax) {
            return shared.encodeState(EntityState.rewrapped(state, initial), bytesMax);
        }

        /** Replicas may differ in this part of a rejected command's key. */
        @Override
        public long contents(Encoded command) {
            return shared.contents(command);
        }

        @Override
        public Encoded encode(Object value) {
            throw new CodecException("That needs the application's classes.", null);
        }

        @Override
        public Object decode(Encoded encoded) {
            throw new CodecException("That needs the application's classes.", null);
        }
    }
}
