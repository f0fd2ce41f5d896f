package io.murmuration.testkit.sim.recovery;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimTables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the first snapshot and records of a restored or recovered group to a stopped node, as the tools do. */
public final class SuccessorDisk {
    private SuccessorDisk() {}

    /** Any entities of the backup go into a file of their own. */
    public static void restore(SimNode node, List<StoreRecord> records, SuccessorSnapshot snapshot) {
        node.disk().wipe();
        Blocks backup = snapshot.previous();
        write(
                node,
                records,
                snapshot,
                TableEnvelope.isFormatOf(backup) ? node.disk().tables().addFile(backup) : null);
    }

    /** Any entities stay where the survivor's snapshot has them. */
    static void recover(SimNode node, List<StoreRecord> records, SuccessorSnapshot snapshot) {
        write(node, records, snapshot, null);
    }

    private static void write(
            SimNode node, List<StoreRecord> records, SuccessorSnapshot snapshot, @Nullable String file) {
        long index = snapshot.start().last().index();
        NavigableMap<Long, Blocks> snapshots = new TreeMap<>();
        snapshots.put(index, encoded(node.group().codec(), snapshot, file));
        node.disk()
                .restore(new SimDisk.Copy(
                        records, 0, snapshots, index, node.disk().tables().copy()));
    }

    /** An envelope stays outermost, and the successor wraps only its head. */
    private static Blocks encoded(SimCodec codec, SuccessorSnapshot snapshot, @Nullable String file) {
        if (!TableEnvelope.isFormatOf(snapshot.previous())) {
            return codec.encodeSnapshot(snapshot);
        }
        List<Row> inline = new ArrayList<>();
        TableReader reader = new TableReader(inline::add);
        reader.feed(snapshot.previous());
        TableEnvelope old = reader.finish();
        Blocks own = codec.encodeSnapshot(new SuccessorSnapshot(snapshot.start(), snapshot.entries(), old.head()));
        // As in the real format, the old head comes last. A replica recognizes its restored file by that.
        Blocks.Builder both = new Blocks.Builder(own.size() + old.head().size());
        both.add(own);
        both.add(old.head());
        Blocks head = both.build();
        TableEnvelope envelope =
                new TableEnvelope(old.rows(), old.rowBytes(), file == null ? old.source() : file, head);
        if (!envelope.source().isEmpty()) {
            return envelope.toBlocks();
        }
        Iterator<Row> rows = inline.iterator();
        return new TableWriter(envelope, () -> rows.hasNext() ? rows.next() : null).rest(SimTables.SNAPSHOT_BYTES_MAX);
    }
}
