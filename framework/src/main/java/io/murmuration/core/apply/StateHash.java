package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Digest;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;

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
    static String of(Image<?> image, Codec codec, BooleanSupplier cancelled) {
        StateHash hash = new StateHash();
        hash.position(image.last(), image.time());
        hash.members(image.members());
        hash.sessions(image.sessions());
        hash.digest.bytes(codec.hashState(image.state(), cancelled));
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
                digest.number(outcome.serial()).number(outcome.index()).number(declined ? 1 : 0);
            }
        }
        digest.number(table.gone().size());
        table.gone()
                .forEach(gone -> digest.number(gone.session()).uuid(gone.life()).text(gone.node()));
    }
}
