package io.murmuration.core.model;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns users' values into bytes and back. Thread-safe. */
public interface Codec {

    /** Separates a type from one of its parts in {@link #typeParts}. */
    char PART_SEPARATOR = '#';
    /**
     * Encodes a value.
     *
     * @param value a command, a reply or a state
     * @return its bytes, with what is needed to decode them
     * @throws CodecException if no serializer takes it, or it would be decoded as a different value
     */
    Encoded encode(Object value);

    /**
     * Copies a value by encoding and decoding it.
     *
     * @param value a reply
     * @return a value that behaves the same and shares nothing mutable with it
     * @throws CodecException as {@link #encode} does
     */
    default Object copy(Object value) {
        return decode(encode(value));
    }

    /**
     * Encodes a command at the lowest feature level that preserves it.
     *
     * @param value a command
     * @return its encodings, which are known to be decodable here
     * @throws CodecException if no serializer takes it, or it would be decoded as a different value
     */
    default Encodings encodeForLog(Object value) {
        Encoded encoded = encode(value);
        requireDecodable(encoded);
        return Encodings.of(encoded);
    }

    /**
     * Converts a reply for a snapshot of a group that has activated no feature level.
     *
     * @param reply what {@link #encode} returned, on any node
     * @return an encoding that needs no level, or null if there is none that preserves contents and order
     */
    default @Nullable Encoded atBaseLevel(Encoded reply) {
        return reply;
    }

    /**
     * The feature level that must be active before a command is logged.
     *
     * @param command what {@link #encodeForLog} returned, on any node
     * @return a {@link FeatureLevel}
     */
    default int featureLevel(Encoded command) {
        return FeatureLevel.BASE;
    }

    /**
     * Decodes a value.
     *
     * @param encoded what {@link #encode} returned, on any node
     * @return an equal value
     * @throws CodecException if the class is unknown here, or the bytes do not fit
     */
    Object decode(Encoded encoded);

    /**
     * Makes sure that a command can be decoded, before it is logged: every replica would stop at one that cannot.
     *
     * @param command what {@link #encode} returned
     * @throws CodecException if it cannot be decoded
     */
    default void requireDecodable(Encoded command) {
        decode(command);
    }

    /**
     * Whether this version knows the type of a command. Cheap: nothing is decoded.
     *
     * @param command what {@link #encode} returned, on any node
     * @return false if it surely cannot be decoded here
     */
    default boolean knows(Encoded command) {
        return true;
    }

    /**
     * The types that {@link #knows} goes by, to be compared with those of other versions.
     *
     * @return manifests; none of types that have a serializer of their own
     */
    default Set<String> types() {
        return Set.of();
    }

    /**
     * The parts of this version's commands that another version may lack: enum constants, members of sealed types and
     * record components, as {@code Type#part}. Each type whose parts are listed also appears as {@code Type#}.
     *
     * @return the names
     */
    default Set<String> typeParts() {
        return Set.of();
    }

    /**
     * What a member must know to decode a command.
     *
     * @param command a command that can be decoded here
     * @return the names that it uses, of {@link #types} and {@link #typeParts}
     */
    default Set<String> partsOf(Encoded command) {
        return Set.of(command.manifest());
    }

    /**
     * Whether nothing reachable from a value can be modified. Safe to call while another thread modifies the value.
     *
     * @param value a state
     * @return false if in doubt
     */
    default boolean isImmutable(Object value) {
        return true;
    }

    /**
     * Whether a reply can be handed to another thread as it is: neither its caller nor a later fold can change it.
     *
     * @param reply what a query has returned
     * @return false if in doubt
     */
    default boolean isShareable(Object reply) {
        return true;
    }

    /**
     * Encodes a state, decodes it, and compares the result with the state.
     *
     * @param state a state that no thread modifies meanwhile
     * @param bytesMax the most bytes that it may have
     * @param featureLevel the active level, which limits the encodings
     * @return its bytes and the result of the comparison
     * @throws CodecException if it cannot be encoded or decoded, or has more bytes
     */
    default Verification<EncodedState> encodeAndVerifyState(Object state, long bytesMax, int featureLevel) {
        return new Verification<>(encodeState(state, bytesMax), null);
    }

    /**
     * Encodes a state, which may be large.
     *
     * @param state a state
     * @param bytesMax the most bytes that it may have
     * @return its bytes, with what is needed to decode them
     * @throws CodecException if no serializer takes it, or it has more bytes
     */
    default EncodedState encodeState(Object state, long bytesMax) {
        Encoded whole = encode(state);
        return new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes()));
    }

    /**
     * Decodes a state.
     *
     * @param encoded what {@link #encodeState} returned, on any node
     * @return an equal state
     * @throws CodecException if the class is unknown here, or the bytes do not fit
     */
    default Object decodeState(EncodedState encoded) {
        return decode(new Encoded(
                encoded.serializer(), encoded.manifest(), encoded.bytes().joined()));
    }

    /**
     * The bytes by which a value is compared between nodes: equal values give equal bytes, in whatever order their maps
     * and sets iterate. They are never decoded.
     *
     * @param value what was encoded
     * @param encoded what {@link #encode} returned for it
     * @return the encoded bytes themselves, unless maps or sets could make a difference; not to be written to
     * @throws CodecException if the value cannot be brought into that form
     */
    default byte[] canonical(Object value, Encoded encoded) {
        return encoded.bytes();
    }

    /**
     * Stands for how this version encodes replies: equal on two nodes whose equal replies have equal {@link #canonical}
     * bytes, and different where a new version of the application encodes them otherwise. Nodes of different shapes are
     * not compared.
     *
     * @return any number but 0; 1 unless something is known
     */
    default long replyShape() {
        return 1;
    }

    /** A value could not be encoded or decoded. */
    final class CodecException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String path;
        private final transient @Nullable Encoded refused;

        /**
         * Says which class and why.
         *
         * @param message a full sentence with the way out
         * @param cause what the serializer threw, or null if none was asked
         */
        public CodecException(String message, @Nullable Throwable cause) {
            this(message, cause, "", null);
        }

        /**
         * For a value that could be encoded, but would be decoded as a different one.
         *
         * @param message a full sentence with the way out
         * @param cause what the serializer threw, or null if none was asked
         * @param path see {@link #path}
         * @param refused see {@link #refused}
         */
        public CodecException(String message, @Nullable Throwable cause, String path, @Nullable Encoded refused) {
            super(message, cause);
            this.path = path;
            this.refused = refused;
        }

        /** {@return the encoding that failed verification, or null if there is none} */
        public @Nullable Encoded refused() {
            return refused;
        }

        /** {@return the path of the field that would change, without indices and keys; empty if it is not known} */
        public String path() {
            return path;
        }
    }
}
