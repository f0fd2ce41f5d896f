package io.murmuration.core.apply.rows;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.hash.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What became of an effect that a restore has undone, in the form in which the restored group recognizes its
 * repetition. This is a stored format.
 *
 * @param entity the key of the entity that has emitted it, or empty if that is unknown
 * @param cut the last index that the backup has
 * @param id the id that the receiver has seen
 * @param replaces the outcome of an earlier list that the effect has used up, or else its own id
 * @param index where the effect was emitted. Indices continue after a restore, so no repetition has a lower one
 * @param identity see {@link #identityOf} and {@link #ofPending}
 * @param similarity see {@link #similarityOf}; equal to the identity if only that can match
 * @param emitter see {@link #emitterOf}; likewise
 * @param afterMillis how long after the restored time the effect was emitted
 * @param result the command that its handler has returned, or null
 */
public record ListedOutcome(
        String entity,
        long cut,
        UUID id,
        UUID replaces,
        long index,
        UUID identity,
        UUID similarity,
        UUID emitter,
        long afterMillis,
        Certainty certainty,
        @Nullable Encoded result) {
    private static final int VERSION = 1;

    /** A certainty is stored as its position in this list. */
    private static final List<Certainty> CERTAINTIES =
            List.of(Certainty.REPEATS, Certainty.COMPLETED, Certainty.UNKNOWN);

    /** How much the archive tells. */
    public enum Certainty {
        /** The effect was completed, and follows from work that is pending in the backup. */
        REPEATS,
        /** The effect was completed, but an equal one may be new. */
        COMPLETED,
        /** The receiver may or may not have it. */
        UNKNOWN
    }

    /** Equal for effects with the same key and value. */
    public static UUID identityOf(String key, Encoded value) {
        return hash(new Digest()
                .octet(0)
                .text(key)
                .number(value.serializer())
                .text(value.manifest())
                .bytes(value.bytes()));
    }

    /**
     * Its first half is equal for effects with the same key and type, whatever the version of its migration, and its
     * second for those of one entity.
     */
    public static UUID similarityOf(byte[] owner, String key, Encoded value) {
        return new UUID(
                hash(new Digest().octet(1).text(key).text(typeOf(value))).getMostSignificantBits(), hashOf(owner));
    }

    /** Its first half is equal for the effects of one entity, and its second for those of one type. */
    public static UUID emitterOf(byte[] owner, Encoded value) {
        return new UUID(
                hashOf(owner), hash(new Digest().octet(4).text(typeOf(value))).getMostSignificantBits());
    }

    private static long hashOf(byte[] owner) {
        return hash(new Digest().octet(4).bytes(owner)).getMostSignificantBits();
    }

    private static String typeOf(Encoded value) {
        return value.manifest().replaceFirst("[#+].*", "");
    }

    /** The identity of an effect that is pending in the backup, and so keeps its id. */
    public static UUID ofPending(ManagedState.Effect effect) {
        return hash(new Digest().octet(2).uuid(effect.id()));
    }

    /** The hash of a timer's key. */
    public static UUID ofTimer(String key) {
        return hash(new Digest().octet(3).text(key));
    }

    private static UUID hash(Digest digest) {
        ByteBuffer bytes = ByteBuffer.wrap(digest.finish());
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    public ListedOutcome with(Certainty other) {
        return new ListedOutcome(
                entity, cut, id, replaces, index, identity, similarity, emitter, afterMillis, other, result);
    }

    public byte[] bytes() {
        RowOutput out = new RowOutput().number(VERSION).text(entity);
        for (UUID each : List.of(id, replaces, identity, similarity, emitter)) {
            out.number(each.getMostSignificantBits()).number(each.getLeastSignificantBits());
        }
        out.number(cut).number(index).number(afterMillis).number(CERTAINTIES.indexOf(certainty));
        return (result == null ? out : out.encoded(result)).finish();
    }

    public static ListedOutcome of(byte[] bytes) {
        RowInput in = new RowInput(bytes);
        if (in.number() != VERSION) {
            throw RowInput.corrupt();
        }
        String entity = in.text();
        UUID id = new UUID(in.number(), in.number());
        UUID replaces = new UUID(in.number(), in.number());
        UUID identity = new UUID(in.number(), in.number());
        UUID similarity = new UUID(in.number(), in.number());
        UUID emitter = new UUID(in.number(), in.number());
        return new ListedOutcome(
                entity,
                in.number(),
                id,
                replaces,
                in.number(),
                identity,
                similarity,
                emitter,
                in.number(),
                CERTAINTIES.get((int) in.number()),
                in.isAtEnd() ? null : in.encoded());
    }
}
