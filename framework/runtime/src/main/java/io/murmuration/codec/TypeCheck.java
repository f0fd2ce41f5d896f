package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.DataClass;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Codec.CodecException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks before a group starts that its types can be encoded. After a {@link TypeWalk}, it encodes and decodes the
 * initial state and a sample of every type. A type without a sample is checked only by the walk. This check is
 * deliberately weaker than {@code RoundTrip}, because a failure here stops the whole group from starting, not just one
 * value.
 */
final class TypeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TypeCheck.class);

    private final String group;
    private final GroupTypes types;
    private final BiFunction<Object, JavaType, Object> throughCodec;
    private final CborSerializer cbor;

    TypeCheck(String group, GroupTypes types, BiFunction<Object, JavaType, Object> throughCodec, CborSerializer cbor) {
        this.group = group;
        this.types = types;
        this.throughCodec = throughCodec;
        this.cbor = cbor;
    }

    /**
     * Checks a sample of every type.
     *
     * @throws IllegalArgumentException for the first type that cannot be encoded and decoded
     */
    void run(TypeWalk walk) {
        for (Map<JavaType, String> some : List.of(types.exact(), types.declared(), types.bound(), types.relayed())) {
            some.forEach((type, where) -> trySample(where, type, value -> throughCodec.apply(value, type)));
        }
        walk.families().forEach(this::tryFamily);
        walk.classes().forEach(this::warnOfKotlinObject);
        for (Class<?> type : walk.classes()) {
            NodeDependentTypes.warningsFor(type, cbor.mapper()).forEach(text -> LOG.warn("[{}] {}", group, text));
        }
    }

    /** Decoding it as its one instance could change what the replay of an existing log gives. */
    private void warnOfKotlinObject(Class<?> type) {
        if (DataClass.singletonOf(type) != null
                && !type.getName().equals("kotlin.Unit")
                && !SampleComparison.hasEquals(type)) {
            LOG.warn(
                    "[{}] a decoded {} does not equal that Kotlin object. Declare it as a data object.",
                    group,
                    type.getName());
        }
    }

    /**
     * Checks the initial state.
     *
     * @throws IllegalArgumentException if it cannot be encoded and decoded
     */
    void initial(Object initial) {
        roundTrip("the initial state", initial, value -> throughCodec.apply(value, TypeFactory.unknownType()));
    }

    private void tryFamily(JavaType family) {
        CborMapping form = cbor.form(family);
        TypeFactory factory = cbor.mapper().getTypeFactory();
        for (Class<?> member : SealedTypes.members(family.getRawClass())) {
            if (!member.equals(family.getRawClass())) {
                trySample(
                        member.getSimpleName() + " as a " + family.getRawClass().getSimpleName(),
                        factory.constructSpecializedType(family, member),
                        value -> through(form, value));
            }
        }
    }

    private void trySample(String where, JavaType type, UnaryOperator<Object> trip) {
        Object sample;
        try {
            sample = new SampleValues(cbor.mapper().getTypeFactory()).of(type);
        } catch (SampleValues.NoSample e) {
            LOG.debug(
                    "[{}] skipped the round trip of {} and checked only its Jackson mapping ({})",
                    group,
                    where,
                    e.getMessage());
            return;
        }
        roundTrip(where, sample, trip);
    }

    private static void roundTrip(String where, Object value, UnaryOperator<Object> trip) {
        Object back;
        try {
            back = trip.apply(value);
        } catch (CodecException e) {
            throw new IllegalArgumentException(
                    where + " does not survive being encoded and decoded. " + e.getMessage(), e);
        }
        String difference =
                SampleComparison.difference(SealedTypes.classOf(value).getSimpleName(), value, back);
        if (difference != null) {
            throw new IllegalArgumentException(where + " does not survive being encoded and decoded: " + difference
                    + ". Make it a record of plain values, or bind it to a Pekko serializer.");
        }
    }

    private static Object through(CborMapping form, Object value) {
        try {
            return form.read(form.write(value, WriteMode.TAGGED));
        } catch (IOException e) {
            throw new CodecException("Jackson failed: " + e.getMessage(), e);
        }
    }
}
