package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.ManagedRows;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.Verification;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The complete, decoded state of a {@link Machine} between two entries (§7, thesis 5.1). Taking an image copies the
 * tables of sessions and managed state, and only references the application's state, so entries can be applied while
 * another thread encodes it.
 *
 * @param last the last entry that is included
 * @param members the configuration at that index
 * @param shape the reply shape under which {@code chain} was computed ({@link Codec#replyShape}); 0 if none or several
 * @param chain the chained hash of the outcomes from the start of the hash epoch up to that index
 * @param sessions the sessions and their cached replies
 * @param state the user's state; if it is mutable, valid only until the next entry is applied
 * @param managed the timers, effects, idempotency keys and machine version
 * @param feed the table for the feed of a plain state, or null
 */
public record Image<S>(
        EntryId last,
        Members members,
        LogTime time,
        long shape,
        long chain,
        Sessions.Table sessions,
        S state,
        ManagedState managed,
        @Nullable RowTable feed) {
    /** Rejects null components. */
    public Image {
        Objects.requireNonNull(last);
        Objects.requireNonNull(state);
    }

    /** Creates an image without a table for a feed. */
    public Image(
            EntryId last,
            Members members,
            LogTime time,
            long shape,
            long chain,
            Sessions.Table sessions,
            S state,
            ManagedState managed) {
        this(last, members, time, shape, chain, sessions, state, managed, null);
    }

    /** Creates an image without managed state. */
    public Image(
            EntryId last, Members members, LogTime time, long shape, long chain, Sessions.Table sessions, S state) {
        this(last, members, time, shape, chain, sessions, state, ManagedState.EMPTY);
    }

    /** Returns a copy whose managed state lists what is in rows, which only tests can afford. */
    public Image<S> listed() {
        ManagedRows rows = new ManagedRows(new EntityStore(RowTable.of(state)));
        ManagedState all = managed.rows() == null ? managed : new ManagedTables(managed, rows).listed();
        return new Image<>(last, members, time, shape, chain, sessions, state, all, feed);
    }

    /** Returns a copy with another application state. */
    public <T> Image<T> withState(T other) {
        return new Image<>(last, members, time, shape, chain, sessions, other, managed, feed);
    }

    public Image<S> withFeed(@Nullable RowTable other) {
        return new Image<>(last, members, time, shape, chain, sessions, state, managed, other);
    }

    /**
     * Encodes the image for storage and transfer. May be slow, and may run on any thread.
     *
     * @param bytesMax the maximum size of the encoded state
     * @throws Codec.CodecException if no serializer accepts the state, or it exceeds {@code bytesMax}
     */
    public Snapshot encoded(UUID group, Codec codec, long bytesMax) {
        return snapshot(group, sessions.open(), codec.encodeState(state, bytesMax));
    }

    /**
     * Encodes the image, and verifies the state. May be slow, and may run on any thread.
     *
     * @param bytesMax the maximum size of the encoded state
     * @return the snapshot and the result of the verification
     * @throws Codec.CodecException if the state cannot be encoded or decoded, or exceeds {@code bytesMax}
     */
    public Verification<Snapshot> verified(UUID group, Codec codec, long bytesMax) {
        Verification<EncodedState> verified = codec.encodeAndVerifyState(state, bytesMax);
        return new Verification<>(snapshot(group, sessions.open(), verified.encoded()), verified.failure());
    }

    private Snapshot snapshot(UUID group, List<Snapshot.Session> open, EncodedState encoded) {
        return new Snapshot(
                group,
                last,
                members,
                time.millis(),
                time.elapsedMillis(),
                time.clockMillis(),
                shape,
                chain,
                open,
                sessions.gone(),
                encoded,
                managed);
    }

    /**
     * Decodes a snapshot. May be slow, and may run on any thread. The caller must check that the snapshot belongs to
     * the group.
     *
     * @param snapshot a stored or received snapshot
     * @return an image equal to the one that was encoded
     * @throws Codec.CodecException if the class of the state is unknown on this node, or the bytes do not match it
     */
    public static Image<?> of(Snapshot snapshot, Codec codec) {
        return new Image<>(
                snapshot.last(),
                snapshot.members(),
                new LogTime(snapshot.timeMillis(), snapshot.elapsedMillis(), snapshot.clockMillis()),
                snapshot.shape(),
                snapshot.chain(),
                new Sessions.Table(snapshot.sessions(), snapshot.gone()),
                codec.decodeHead(snapshot.state()),
                snapshot.managed());
    }
}
