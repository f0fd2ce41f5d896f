package io.murmuration.testkit.sim.shards;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.shards.TracedService.Traced;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a restore must reproduce of a shard at one index.
 *
 * @param wrappers the mailbox and the {@link History}
 * @param rows the entities, rows, indices, events, timers, effects and idempotency keys
 */
record ShardContents(Object wrappers, LogTime time, ManagedState managed, List<Row> rows) {
    static ShardContents of(AppliedState<?> state) {
        List<Row> rows = new ArrayList<>();
        try (RowCursor cursor = Objects.requireNonNull(state.table()).cursor()) {
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                rows.add(row);
            }
        }
        return new ShardContents(
                EntityState.rewrapped(Objects.requireNonNull(state.state()), ""),
                state.time(),
                state.managed().copy(),
                rows);
    }

    /** Reads a snapshot in the production format. */
    static ShardContents of(Blocks snapshot, SimCodec codec) {
        List<Row> rows = new ArrayList<>();
        Snapshot head = SimBackups.head(snapshot, rows::add);
        return new ShardContents(
                EntityState.rewrapped(decoded(head.state(), codec), ""),
                new LogTime(head.timeMillis(), head.elapsedMillis(), head.clockMillis()),
                head.managed(),
                rows);
    }

    static Object decoded(EncodedState state, SimCodec codec) {
        return codec.decode(
                new Encoded(state.serializer(), state.manifest(), state.bytes().joined()));
    }

    History history() {
        return ((Traced) ((ShardState<?>) wrappers).content()).history();
    }

    /** Describes the first difference, or returns null. */
    @Nullable
    String differenceFrom(ShardContents expected) {
        List<Object> own = List.of(wrappers, time, managed);
        List<Object> other = List.of(expected.wrappers, expected.time, expected.managed);
        if (!own.equals(other)) {
            return own + " instead of " + other;
        }
        for (int at = 0; at < Math.max(rows.size(), expected.rows.size()); at++) {
            Row row = at < rows.size() ? rows.get(at) : null;
            Row wanted = at < expected.rows.size() ? expected.rows.get(at) : null;
            if (row == null
                    || wanted == null
                    || !Arrays.equals(row.key(), wanted.key())
                    || !Arrays.equals(row.value(), wanted.value())) {
                return describe(row) + " instead of " + describe(wanted);
            }
        }
        return null;
    }

    private static String describe(@Nullable Row row) {
        return row == null
                ? "no further row"
                : "the row " + new String(row.key(), StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", ".") + " = "
                        + Arrays.toString(row.value());
    }
}
