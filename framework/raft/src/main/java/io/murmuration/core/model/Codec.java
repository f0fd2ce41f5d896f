package io.murmuration.core.model;

import io.murmuration.core.model.hash.Digest;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes an application's commands, replies and states. Thread-safe. */
public interface Codec {

    /** Separates a type from one of its parts in {@link #typeParts}. */
    char PART_SEPARATOR = '#';
    /**
     * Encodes a value.
     *
     * @param value a command, a reply or a state
     * @return its bytes, with the serializer id and manifest needed to decode them
     * @throws CodecException if no serializer accepts the value, or it would be decoded as a different value
     */
    Encoded encode(Object value);

    /**
     * Encodes an entity, which must be preserved as exactly as a state.
     *
     * @param entity what a fold has returned
     * @return its bytes, with the serializer id and manifest needed to decode them
     * @throws CodecException if no serializer accepts it, or its copy could behave differently in a later fold
     */
    default Encoded encodeEntity(Object entity) {
        return encode(entity);
    }

    /**
     * Copies a value by encoding and decoding it.
     *
     * @param value a reply
     * @return a value that behaves the same and shares nothing mutable with it
     * @throws CodecException if the value cannot be encoded or decoded
     */
    default Object copy(Object value) {
        return decode(encode(value));
    }

    /**
     * Tells whether a class is among the commands and queries of this codec.
     *
     * @param request the class of a command or query
     * @return false if no value of it can be encoded
     */
    default boolean encodes(Class<?> request) {
        return true;
    }

    /**
     * Encodes a reply as the type that its request declares.
     *
     * @param reply the reply
     * @param request its command or query
     * @return its bytes, as for {@link #encode}
     */
    default Encoded encodeReply(Object reply, Object request) {
        return encode(reply);
    }

    /**
     * Encodes a rejection as the type that its command declares.
     *
     * @param rejection the value of a typed rejection
     * @param command the rejected command
     * @return its bytes, as for {@link #encode}
     */
    default Encoded encodeRejection(Object rejection, Object command) {
        return encode(rejection);
    }

    /**
     * Copies a reply as the type that its request declares.
     *
     * @param reply the reply
     * @param request its command or query
     * @return a copy, as for {@link #copy}
     */
    default Object copyReply(Object reply, Object request) {
        return copy(reply);
    }

    /**
     * Encodes a command for the log, or a query for another node. Retries and replays compare these bytes, so the
     * choice among several possible encodings must never change.
     *
     * @param value a command or query
     * @return its encoding, which this node has verified that it can decode
     * @throws CodecException if no serializer accepts the value, or it would be decoded as a different value
     */
    default Encoded encodeForLog(Object value) {
        Encoded encoded = encode(value);
        requireDecodable(encoded);
        return encoded;
    }

    /**
     * Decodes a value.
     *
     * @param encoded the result of {@link #encode}, on any node
     * @return a value equal to the one that was encoded
     * @throws CodecException if the class is unknown on this node, or the bytes do not match it
     */
    Object decode(Encoded encoded);

    /**
     * Checks that a command can be decoded. This is called before the command is logged, because every replica would
     * stop at a committed command that it cannot decode.
     *
     * @param command the result of {@link #encode}
     * @throws CodecException if it cannot be decoded
     */
    default void requireDecodable(Encoded command) {
        decode(command);
    }

    /**
     * Returns whether this version of the application knows a command's type. The check is cheap, because it decodes
     * nothing.
     *
     * @param command the result of {@link #encode}, on any node
     * @return false if the command definitely cannot be decoded on this node
     */
    default boolean knows(Encoded command) {
        return true;
    }

    /**
     * Returns the types that {@link #knows} checks against, for comparison with other versions of the application.
     *
     * @return their manifests, excluding types that have their own serializer, and for entities also the tables and
     *     {@link #typeFingerprints}
     */
    default Set<String> types() {
        return Set.of();
    }

    /**
     * Returns the parts of this version's commands that another version may lack: enum constants, members of sealed
     * types and record components, as {@code Type#part}. Each type whose parts are listed also appears as
     * {@code Type#}. They include the forms that each field reads; see {@link PartNames}.
     *
     * @return the names of the parts
     */
    default Set<String> typeParts() {
        return Set.of();
    }

    /**
     * Returns the form of a table's rows in this version.
     *
     * @param table the table's stored name
     * @return names from {@link #typeParts}; empty if there is no such table
     */
    default Set<String> partsOfRows(String table) {
        return Set.of();
    }

    /**
     * Returns the form of an effect or event that is a bare value, such as a number.
     *
     * @param value the effect or event
     * @param event whether it is an event
     * @return names from {@link #typeParts}; empty if its class is the application's
     * @throws CodecException if it cannot be decoded
     */
    default Set<String> partsOfOutput(Encoded value, boolean event) {
        return Set.of();
    }

    /**
     * Decodes a reply or rejection, which another release may have declared with another type.
     *
     * @param reply null if the fold has returned none
     * @param request the class of the caller's command or query
     * @param declaring the interface whose type argument the value must have, such as {@code Command}
     * @return the value, widened if necessary; null for {@code Void}
     * @throws CodecException if it cannot be decoded, or does not have that type
     */
    default @Nullable Object decodeReply(@Nullable Encoded reply, Class<?> request, Class<?> declaring) {
        return reply == null ? null : decode(reply);
    }

    /**
     * Returns whether a decoded value has the class that a query declares.
     *
     * @param query the class of the query
     * @param reply the value
     * @return false if it needs {@link #decodeReply}
     */
    default boolean isReplyOf(Class<?> query, Object reply) {
        return true;
    }

    /**
     * Returns whether this codec comes from the group's definition, and not from a client's list of types.
     *
     * @return true if members that run this release would take all its requests
     */
    default boolean isOfDefinition() {
        return false;
    }

    /**
     * Returns the types and parts that a member must know to decode a command.
     *
     * @param command a command that this node can decode
     * @return the names from {@link #types} and {@link #typeParts} that the command uses
     */
    default Set<String> partsOf(Encoded command) {
        return Set.of(command.manifest());
    }

    /**
     * Returns whether a value is deeply immutable. Safe to call while another thread modifies the value.
     *
     * @param value a state
     * @return true if nothing reachable from the value can be modified; false if in doubt
     */
    default boolean isImmutable(Object value) {
        return true;
    }

    /**
     * Like {@link #isImmutable}, but inspects only a few elements of each collection, so that it is fast.
     *
     * @param value a state
     * @return false if something mutable was found
     */
    default boolean looksImmutable(Object value) {
        return isImmutable(value);
    }

    /**
     * Returns whether a reply can be passed to another thread without copying it.
     *
     * @param reply the result of a query
     * @return true if neither the caller nor a later fold can modify it; false if in doubt
     */
    default boolean isShareable(Object reply) {
        return true;
    }

    /**
     * Encodes a state, decodes it, and compares the result with the original.
     *
     * @param state a state that no thread modifies during the call
     * @param bytesMax the maximum size of the encoded state
     * @return the encoded state and the result of the comparison
     * @throws CodecException if the state cannot be encoded or decoded, or exceeds {@code bytesMax}
     */
    default Verification<EncodedState> encodeAndVerifyState(Object state, long bytesMax) {
        return new Verification<>(encodeState(state, bytesMax), null);
    }

    /**
     * Encodes a state, which may be large.
     *
     * @param state a state
     * @param bytesMax the maximum size of the encoded state
     * @return its bytes, with the serializer id and manifest needed to decode them
     * @throws CodecException if no serializer accepts the state, or it exceeds {@code bytesMax}
     */
    default EncodedState encodeState(Object state, long bytesMax) {
        Encoded whole = encode(state);
        return new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes()));
    }

    /**
     * Decodes a state.
     *
     * @param encoded the result of {@link #encodeState}, on any node
     * @return a state equal to the one that was encoded
     * @throws CodecException if the class is unknown on this node, or the bytes do not match it
     */
    default Object decodeState(EncodedState encoded) {
        return decode(new Encoded(
                encoded.serializer(), encoded.manifest(), encoded.bytes().joined()));
    }

    /**
     * Decodes the state in a snapshot or a logged result. For a machine of entities, that is its wrappers around the
     * writer's initial entity. If this release cannot read that entity, its own takes the place.
     *
     * @param encoded the result of {@link #encodeState}, on any node
     * @return the state, or the wrappers around any initial entity
     * @throws CodecException as {@link #decodeState} does
     */
    default Object decodeHead(EncodedState encoded) {
        return decodeState(encoded);
    }

    /**
     * Decodes an entity or a row. A bare number is converted to the class that its table or kind declares.
     *
     * @param key the key of its cell
     * @param encoded its stored form
     * @return the value
     * @throws CodecException if it cannot be decoded, or that class cannot hold the number
     */
    default Object decodeCell(byte[] key, Encoded encoded) {
        return decode(encoded);
    }

    /**
     * Returns whether decoding has changed a stored value, for example in a constructor that sorts a list.
     *
     * @param stored its stored form
     * @param decoded what that form was decoded to
     * @return false if it is unchanged, or the codec cannot tell
     */
    default boolean isAltered(Encoded stored, Object decoded) {
        return false;
    }

    /**
     * Returns the canonical form of a value, which nodes hash to detect divergence. Equal values have equal canonical
     * bytes, regardless of the iteration order of their maps and sets. These bytes are never decoded.
     *
     * @param value the value that was encoded
     * @param encoded the result of {@link #encode} for it
     * @return the canonical bytes, which must not be modified; the encoded bytes themselves unless maps or sets could
     *     affect them
     * @throws CodecException if the value cannot be converted to canonical form
     */
    default byte[] canonical(Object value, Encoded encoded) {
        return encoded.bytes();
    }

    /**
     * Like {@link #canonical}, for a reply or an action, which may be a part of the state. It is also equal on a
     * replica that has restored that part from a snapshot. Only replicas with the same {@link #replyShape} compare it.
     *
     * @param value the value that was encoded
     * @param encoded the result of {@link #encode} for it
     * @return the bytes to compare, which must not be modified
     * @throws CodecException if the value cannot be converted to canonical form
     */
    default byte[] compared(Object value, Encoded encoded) {
        return canonical(value, encoded);
    }

    /**
     * Hashes a state, which may be large. Equal states have equal hashes in every JVM, whether or not they were
     * restored from a snapshot.
     *
     * @param state a state that no thread modifies during the call
     * @param cancelled polled during the call, which may throw anything once this is true
     * @return the hash
     * @throws CodecException if a part of the state cannot be read
     */
    default byte[] hashState(Object state, BooleanSupplier cancelled) {
        return new Digest().bytes(canonical(state, encode(state))).finish();
    }

    /**
     * Returns a fingerprint of how this version of the application encodes replies. Two nodes have the same shape if
     * equal replies have equal {@link #canonical} bytes on both. A version that encodes replies differently has a
     * different shape. Divergence detection compares only nodes of the same shape.
     *
     * @return any number except 0; 1 by default
     */
    default long replyShape() {
        return 1;
    }

    /**
     * Like {@link #replyShape}, for the commands and effects that folds schedule and emit.
     *
     * @return any number
     */
    default long actionShape() {
        return 1;
    }

    /**
     * Hashes a command, to tell a retry from another command with the same idempotency key.
     *
     * @param command a command
     * @param encoded an encoding from {@link #encodeForLog}
     * @return a number that is equal for equal commands, in every JVM
     * @throws CodecException if the command cannot be converted to canonical form
     */
    default long fingerprint(Object command, Encoded encoded) {
        long hash = encoded.manifest().hashCode();
        for (byte each : canonical(command, encoded)) {
            hash = (hash ^ (each & 0xFF)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }

    /**
     * Like {@link #fingerprint}, but also equal across releases that reorder a command's components, widen its numbers
     * or add empty optionals.
     *
     * @param command a logged command
     * @return a hash of its contents; 0 if there is none, as for a command that cannot be decoded
     */
    default long contents(Encoded command) {
        return 0;
    }

    /**
     * Lists the aliases that are read but not written.
     *
     * @return the written name, by each other name of a type and by each other {@code Type#part}
     */
    default Map<String, String> otherNames() {
        return Map.of();
    }

    /**
     * Hashes the Jackson annotations of the stored types.
     *
     * @return by stored name, a hash for each type that has any
     */
    default Map<String, String> annotationHashes() {
        return Map.of();
    }

    /**
     * Returns a test for the replies that only a command which this release has retired can have had. No retry receives
     * them, so they need not be readable.
     *
     * @param earlier whether an earlier release had a class, by its stored name
     * @return a thread-safe test
     */
    default Predicate<Encoded> retiredReplies(Predicate<String> earlier) {
        return reply -> false;
    }

    /**
     * Returns the name under which a class is stored, which an alias keeps across renames.
     *
     * @param type any class
     * @return its stored name
     */
    default String storedName(Class<?> type) {
        return type.getName();
    }

    /**
     * Describes the application's stored types, alike in every JVM.
     *
     * @return one line of fields, constants or members for each stored name
     */
    default Map<String, String> typeShapes() {
        return Map.of();
    }

    /**
     * Returns the versions in which this release writes its migrated types.
     *
     * @return the version for each stored name; a type that is absent has version 1
     */
    default Map<String, Integer> migrationVersions() {
        return Map.of();
    }

    /**
     * Describes the stored types of entities whose parts cannot be compared, because a serializer or annotations decide
     * what is written. {@link #types} and {@link #partsOf} include them.
     *
     * @return for each such type its name, a tilde and hashes of its fields
     */
    default Set<String> typeFingerprints() {
        return Set.of();
    }

    /**
     * Returns whether the operator allows this release to overwrite the values of a newer one.
     *
     * @param loss the value that the refusal names
     * @return true if the fields that only that release knows may be lost
     */
    default boolean mayDropFieldsOf(String loss) {
        return false;
    }

    /**
     * Describes the other stored types of entities, whose fields another release may yet ignore.
     *
     * @return fingerprints like {@link #typeFingerprints}, which are stored but not announced
     */
    default Set<String> plainFingerprints() {
        return Set.of();
    }

    /**
     * Identifies the application's code, aliases and migrations. It never blocks.
     *
     * @return a word that is equal for the same build; empty while it is being computed, or if that is impossible
     */
    default String releaseDigest() {
        return "";
    }

    /**
     * Identifies what decides whether a stored entity can be read: the {@link #releaseDigest}, the JDK, the resources
     * and the machine's declarations. It never blocks. On the hot path.
     *
     * @return a word like that digest, and empty in the same cases or without entities
     */
    default String decodingDigest() {
        return "";
    }

    /**
     * Like {@link #partsOf}, for a state.
     *
     * @param state a state without a table of entities
     * @return the names that a member needs to read it
     */
    default Set<String> partsOfState(Object state) {
        return Set.of();
    }

    /**
     * Describes the initial entities, keys and reply types of a machine of entities, for later releases to compare.
     *
     * @return one word that is the same at every call, or nothing
     */
    default String releaseFacts() {
        return "";
    }

    /**
     * Finds the migrations that read a version differently than another release by mistake.
     *
     * @param facts the {@link #releaseFacts} of that release
     * @return each problem with its remedy, and a test for the stored values that it may affect
     */
    default Map<String, Predicate<Encoded>> editedMigrations(String facts) {
        return Map.of();
    }

    /**
     * Returns the samples of this release's migrations whose versions the facts of another release lack.
     *
     * @param facts the {@link #releaseFacts} of that release, or nothing
     * @param earlier an earlier result, whose samples are kept for the versions that this release has too
     * @return a word for {@link #editedMigrations}, or nothing; {@code earlier} if that has the same samples
     */
    default String samplesBeyond(String facts, String earlier) {
        return "";
    }

    /** Thrown when a value cannot be encoded or decoded. */
    class CodecException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String path;
        private final transient @Nullable Encoded refused;

        /**
         * Creates the exception.
         *
         * @param message the class, the problem and its remedy, in full sentences
         * @param cause the serializer's exception, or null if no serializer was called
         */
        public CodecException(String message, @Nullable Throwable cause) {
            this(message, cause, "", null);
        }

        /**
         * Creates the exception for a value that can be encoded, but would be decoded as a different value.
         *
         * @param message the problem and its remedy, in full sentences
         * @param cause the serializer's exception, or null if no serializer was called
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
