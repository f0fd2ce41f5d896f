package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import io.murmuration.machine.Rejects;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells a retired command from one whose reply has changed its type. An idempotency key does not name its command, so
 * the only evidence is whether an earlier command now has a reply or rejection of a new class.
 *
 * @param described the application's stored classes
 */
record RetiredReplies(CborSerializer cbor, GroupTypes types, Set<Class<?>> described) {

    /** Pekko's serializers for byte arrays, longs, integers, strings and booleans, which no alias can concern. */
    private static final Set<Integer> SCALARS = Set.of(4, 18, 19, 20, 35);

    static boolean isScalar(Encoded reply) {
        return SCALARS.contains(reply.serializer());
    }

    /** {@code earlier} tests whether a previous release had a class, by its stored name. */
    boolean anyCommandHasNewReply(Predicate<String> earlier) {
        Predicate<Class<?>> known = type -> earlier.test(cbor.aliases().stored(type));
        return types.actions().stream()
                .filter(command -> known.test(command.getRawClass()))
                .flatMap(command -> Stream.of(Command.class, Rejects.class)
                        .flatMap(role -> Stream.of(command.findTypeParameters(role))))
                .flatMap(RetiredReplies::classesIn)
                .anyMatch(type -> described.contains(type) && !known.test(type));
    }

    /** The classes that a manifest can name. */
    private static Stream<Class<?>> classesIn(JavaType type) {
        Class<?> raw = type.getRawClass();
        Stream<Class<?>> own = SealedTypes.isFamily(raw) && Modifier.isAbstract(raw.getModifiers())
                ? SealedTypes.members(raw).stream()
                : Stream.of(raw);
        Stream<JavaType> inner =
                type.isArrayType() ? Stream.of(type.getContentType()) : type.getBindings().getTypeParameters().stream();
        return Stream.concat(own, inner.flatMap(RetiredReplies::classesIn));
    }
}
