package io.murmuration.testkit.sim.shards;

import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.testkit.sim.model.SimCodec;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Converts snapshots of entities for an archive. A simulated head is only a number, and the rows are the same. */
final class SimBackups {
    private SimBackups() {}

    static Blocks toProduction(Blocks simulated, SimCodec codec) {
        return withHead(simulated, head -> SnapshotFormat.toBlocks((Snapshot) codec.snapshot(head), Long.MAX_VALUE));
    }

    static Blocks toSimulated(Blocks production, SimCodec codec) {
        return withHead(production, head -> codec.encodeSnapshot(SnapshotFormat.fromBlocks(head)));
    }

    static Snapshot head(Blocks production, Consumer<Row> rows) {
        return SnapshotFormat.fromBlocks(
                new TableReader(rows).readAll(production).head());
    }

    private static Blocks withHead(Blocks snapshot, UnaryOperator<Blocks> convert) {
        ArrayDeque<Row> rows = new ArrayDeque<>();
        TableEnvelope old = new TableReader(rows::add).readAll(snapshot);
        TableEnvelope converted = new TableEnvelope(old.rows(), old.rowBytes(), "", convert.apply(old.head()));
        return new TableWriter(converted, rows::poll).rest(Long.MAX_VALUE);
    }
}
