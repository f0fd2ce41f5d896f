package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.internal.EntityState;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes everything in an {@link Image} that must be equal on all members. New replicated state belongs in {@link #of}.
 * Different builds compare these hashes, so a new part must add nothing while it is unused. Not thread-safe.
 *
 * <p>It omits two things that may differ between healthy members: the outcome chain, which depends on the application's
 * version, and the contents of cached replies, which depend on hash order. {@link DivergenceDetector} compares replies.
 */
final class StateHash {
    private static final int HASH_BYTES = 16;

    private final Digest digest = new Digest();

    private StateHash() {}

    /** The hash in hexadecimal. May be slow, and may run on any thread. */
    static String of(Image<?> image, @Nullable EntityHash entities, Codec codec, BooleanSupplier cancelled) {
        StateHash hash = new StateHash();
        hash.position(image.last(), image.time());
        hash.members(image.members());
        hash.sessions(image.sessions());
        if (!image.managed().isEmpty()) {
            hash.managed(image.managed(), codec, cancelled);
        }
        hash.digest.bytes(codec.hashState(EntityState.withoutTable(image.state()), cancelled));
        if (entities != null) {
            entities.addTo(hash.digest, row -> hash.row(row, codec, cancelled), cancelled);
        }
        return HexFormat.of().formatHex(hash.digest.finish(), 0, HASH_BYTES);
    }

    private void position(EntryId last, LogTime time) {
        digest.number(last.index()).number(last.term());
        digest.number(time.millis()).number(time.elapsedMillis()).number(time.clockMillis());
    }

    private void members(Members members) {
        for (List<Peer> peers : List.of(members.voters(), members.outgoing(), members.learners())) {
            digest.number(peers.size());
            peers.forEach(peer -> digest.text(peer.node()).uuid(peer.incarnation()));
        }
        digest.number(members.orders().size());
        members.orders().forEach(order -> digest.uuid(order.life()).number(order.number()));
        digest.number(members.featureLevel()).number(members.deleted() ? 1 : 0);
        if (members.machineVersion() > 0) {
            digest.number(members.machineVersion());
        }
    }

    private void managed(ManagedState managed, Codec codec, BooleanSupplier cancelled) {
        digest.number(managed.version())
                .number(managed.retention().millis())
                .number(managed.retention().bytes());
        for (List<? extends Record> items : List.of(managed.timers(), managed.effects(), managed.keys())) {
            digest.number(items.size());
            items.forEach(item -> item(item, codec, cancelled));
        }
        if (managed.held() != 0) {
            digest.number(managed.held());
        }
        RowCounters rows = managed.rows();
        if (rows != null) {
            rows.timers().lists().forEach(list -> digest.number(list.id()).number(list.count()));
            digest.number(rows.timers().sequence())
                    .number(rows.effects().sequence())
                    .number(rows.effects().count());
            RowCounters.OfKeys keys = rows.keys();
            digest.number(keys.first())
                    .number(keys.end())
                    .number(keys.retainedFrom())
                    .number(keys.retainedSinceMillis());
            RowCounters.OfPartitions partitions = keys.partitions();
            if (partitions.active()) {
                digest.number(partitions.separator())
                        .number(partitions.refuses() ? 1 : 0)
                        .number(partitions.listedUntil())
                        .number(partitions.gapBytes());
            }
        }
    }

    private void row(Row row, Codec codec, BooleanSupplier cancelled) {
        if (RowFormat.listsKeysByPartition(row)) {
            return;
        }
        digest.bytes(row.key());
        Record content = RowFormat.contentOf(row);
        if (content != null) {
            item(content, codec, cancelled);
        } else if (RowFormat.isComparable(row)) {
            digest.bytes(row.value());
        }
    }

    private void item(Record item, Codec codec, BooleanSupplier cancelled) {
        if (item instanceof ManagedState.Timer timer) {
            digest.text(timer.key()).number(timer.dueMillis());
            if (timer.hold() instanceof ManagedState.Parked parked) {
                digest.text(parked.queue());
            }
            if (!(timer.hold() instanceof ManagedState.SetAside)) {
                value(timer.command(), codec, cancelled);
            }
        } else if (item instanceof ManagedState.Effect effect) {
            digest.text(effect.key()).uuid(effect.id()).number(effect.index()).number(effect.timeMillis());
            value(effect.value(), codec, cancelled);
        } else {
            ManagedState.Key key = (ManagedState.Key) item;
            digest.text(key.key()).number(key.fingerprint()).number(key.index()).number(key.elapsedMillis());
        }
    }

    /** Encodes the value again, because an earlier version of the application may have written the stored bytes. */
    private void value(Encoded stored, Codec codec, BooleanSupplier cancelled) {
        if (cancelled.getAsBoolean()) {
            throw new Codec.CodecException("the comparison was cancelled.", null);
        }
        Object value = codec.decode(stored);
        Encoded current = codec.encode(value);
        digest.text(current.manifest()).bytes(codec.canonical(value, current));
    }

    private void sessions(Sessions.Table table) {
        digest.number(table.open().size());
        for (Snapshot.Session session : table.open()) {
            digest.number(session.session()).uuid(session.life()).text(session.node());
            digest.number(session.lowest())
                    .number(session.usedMillis())
                    .number(session.outcomes().size());
            for (ClientRpc.Outcome outcome : session.outcomes()) {
                boolean declined = outcome.reply() instanceof ClientRpc.Reply.Declined;
                digest.number(outcome.sequence()).number(outcome.index()).number(declined ? 1 : 0);
            }
        }
        digest.number(table.gone().size());
        table.gone()
                .forEach(gone -> digest.number(gone.session()).uuid(gone.life()).text(gone.node()));
    }
}
