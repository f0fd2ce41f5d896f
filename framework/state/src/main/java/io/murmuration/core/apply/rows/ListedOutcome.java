package io.murmuration.core.apply.rows;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Predecessors;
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
 * @param cut the last index of that group that the backup has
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
        UUID restoredFrom,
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
    private static final UUID UNCOVERED = new UUID(0, 0);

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

    /** Stands for all that the old service may have done unseen by the archive, until that long after the cut. */
    public static ListedOutcome uncovered(UUID restoredFrom, long cut, long afterMillis) {
        UUID id = hash(new Digest().octet(5).uuid(restoredFrom).number(afterMillis));
        return new ListedOutcome(
                restoredFrom,
                cut,
                id,
                id,
                cut + 1,
                UNCOVERED,
                UNCOVERED,
                UNCOVERED,
                afterMillis,
                Certainty.UNKNOWN,
                null);
    }

    /** Only names the backup of a list, so that a group can refuse the list. Its index keeps it from being stored. */
    public static ListedOutcome naming(UUID restoredFrom, long cut) {
        UUID id = hash(new Digest().octet(6).uuid(restoredFrom).number(cut));
        return new ListedOutcome(restoredFrom, cut, id, id, 0, id, id, id, 0, Certainty.UNKNOWN, null);
    }

    boolean isUncovered() {
        return identity.equals(UNCOVERED);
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
        return hash(new Digest().octet(1).text(key).text(typeOf(value)));
    }

    /** Its first half is equal for the effects of one entity, and its second for those of one type. */
    public static UUID emitterOf(byte[] owner, Encoded value) {
        return new UUID(
                hash(new Digest().octet(4).bytes(owner)).getMostSignificantBits(),
                hash(new Digest().octet(4).text(typeOf(value))).getMostSignificantBits());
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

    /**
     * Whether the last restore of a group with these predecessors was from the list's backup. Recoveries may have
     * followed it. Below level 8, it has no fork.
     */
    public boolean belongsTo(Predecessors predecessors) {
        return predecessors.forks().stream()
                .filter(fork -> !predecessors.supersedes(fork.group()))
                .reduce((earlier, later) -> later)
                .map(fork -> fork.group().equals(restoredFrom) && fork.last().index() == cut)
                .orElseGet(() ->
                        !predecessors.superseded() && predecessors.groups().contains(restoredFrom));
    }

    public ListedOutcome with(Certainty other) {
        return new ListedOutcome(
                restoredFrom, cut, id, replaces, index, identity, similarity, emitter, afterMillis, other, result);
    }

    /** The same outcome for a later restore, to a time that is this much before the list was stored. */
    public ListedOutcome forRestoreOf(UUID group, long laterCut, long earlierMillis) {
        return new ListedOutcome(
                group,
                laterCut,
                id,
                replaces,
                index,
                identity,
                similarity,
                emitter,
                afterMillis + earlierMillis,
                certainty,
                result);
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
        for (UUID each : List.of(restoredFrom, id, replaces, identity, similarity, emitter)) {
            out.number(each.getMostSignificantBits()).number(each.getLeastSignificantBits());
        }
        out.number(cut).number(index).number(afterMillis).number(CERTAINTIES.indexOf(certainty));
        return (result == null ? out : out.encoded(result)).finish();
    }

    static ListedOutcome of(byte[] bytes) {
        RowInput in = new RowInput(bytes);
        if (in.number() != VERSION) {
            throw RowInput.corrupt();
        }
        UUID restoredFrom = new UUID(in.number(), in.number());
        UUID id = new UUID(in.number(), in.number());
        UUID replaces = new UUID(in.number(), in.number());
        UUID identity = new UUID(in.number(), in.number());
        UUID similarity = new UUID(in.number(), in.number());
        UUID emitter = new UUID(in.number(), in.number());
        return new ListedOutcome(
                restoredFrom,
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
