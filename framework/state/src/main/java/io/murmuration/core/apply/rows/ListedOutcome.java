package io.murmuration.core.apply.rows;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.hash.Digest;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What became of an effect that a restore has undone, in the form in which the restored group recognizes its
 * repetition. This is a stored format.
 *
 * @param restoredFrom the group whose backup the list belongs to
 * @param id the id that the receiver has seen
 * @param index where the effect was emitted. Indices continue after a restore, so no repetition has a lower one
 * @param identity see {@link #identityOf}, {@link #ofPending} and {@link #ofTimer}
 * @param similarity see {@link #similarityOf}; equal to the identity if only that can match
 * @param afterMillis how long after the restored time the effect was emitted
 * @param result the command that its handler has returned, or null
 */
public record ListedOutcome(
        UUID restoredFrom,
        UUID id,
        long index,
        UUID identity,
        UUID similarity,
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

    /** Equal for effects with the same key and type, whatever the version of its migration. */
    public static UUID similarityOf(String key, Encoded value) {
        return hash(new Digest().octet(1).text(key).text(value.manifest().replaceFirst("[#+].*", "")));
    }

    /** The identity of an effect that is pending in the backup, and so keeps its id. */
    public static UUID ofPending(ManagedState.Effect effect) {
        return hash(new Digest().octet(2).uuid(effect.id()));
    }

    /** The identity of a timer that may have fired after the archive's end. */
    public static UUID ofTimer(String key) {
        return hash(new Digest().octet(3).text(key));
    }

    private static UUID hash(Digest digest) {
        ByteBuffer bytes = ByteBuffer.wrap(digest.finish());
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    public ListedOutcome with(Certainty other) {
        return new ListedOutcome(restoredFrom, id, index, identity, similarity, afterMillis, other, result);
    }

    /** The same outcome for a later restore, to a time that is this much before the list was stored. */
    public ListedOutcome forRestoreOf(UUID group, long earlierMillis) {
        return new ListedOutcome(
                group, id, index, identity, similarity, afterMillis + earlierMillis, certainty, result);
    }

    /** A word without spaces. */
    public String text() {
        return Base64.getEncoder().encodeToString(bytes());
    }

    /** Reverses {@link #text}. Returns null for anything else. */
    public static @Nullable ListedOutcome parse(String text) {
        try {
            ListedOutcome parsed = of(Base64.getDecoder().decode(text));
            boolean plausible = parsed.index >= 0 && parsed.afterMillis >= 0 && parsed.afterMillis < 1L << 50;
            return plausible && parsed.text().equals(text) ? parsed : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    byte[] bytes() {
        RowOutput out = new RowOutput().number(VERSION);
        for (UUID each : List.of(restoredFrom, id, identity, similarity)) {
            out.number(each.getMostSignificantBits()).number(each.getLeastSignificantBits());
        }
        out.number(index).number(afterMillis).number(CERTAINTIES.indexOf(certainty));
        return (result == null ? out : out.encoded(result)).finish();
    }

    static ListedOutcome of(byte[] bytes) {
        RowInput in = new RowInput(bytes);
        if (in.number() != VERSION) {
            throw RowInput.corrupt();
        }
        UUID restoredFrom = new UUID(in.number(), in.number());
        UUID id = new UUID(in.number(), in.number());
        UUID identity = new UUID(in.number(), in.number());
        UUID similarity = new UUID(in.number(), in.number());
        return new ListedOutcome(
                restoredFrom,
                id,
                in.number(),
                identity,
                similarity,
                in.number(),
                CERTAINTIES.get((int) in.number()),
                in.isAtEnd() ? null : in.encoded());
    }
}
