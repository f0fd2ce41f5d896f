package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.machine.spi.StateWrapper;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The mappings of {@link StateWrapper}s and {@link Relayed} commands. The type argument is the type that the content
 * has on its own, so the manifest names it, and its aliases and migrations apply. Thread-safe.
 */
final class WrapperForms {
    /** Pekko binds these, but nothing is lost when murmuration-cbor encodes them instead. */
    private static final Set<Class<?>> PRIMITIVES =
            Set.of(String.class, Long.class, Integer.class, Boolean.class, byte[].class);

    private final CborSerializer cbor;
    private final CarrierTypes carriers;

    /** Bounded by the types of the group. */
    private final Map<Key, CborMapping> forms = new ConcurrentHashMap<>();

    private record Key(Class<?> wrapper, JavaType content) {}

    WrapperForms(CborSerializer cbor, CarrierTypes carriers) {
        this.carriers = carriers;
        this.cbor = cbor;
    }

    /** What a value wraps, or null if it is no wrapper. */
    static @Nullable Object contentOf(Object value) {
        if (value instanceof Relayed<?> relayed) {
            return relayed.command();
        }
        return value instanceof StateWrapper<?> wrapper ? wrapper.content() : null;
    }

    static boolean canWrapBound(Class<?> type) {
        return PRIMITIVES.contains(type);
    }

    static String whyNotWrapped(String what, Class<?> type) {
        return what + " " + type.getSimpleName() + " is bound to a Pekko serializer, but is stored inside another"
                + " record, where only murmuration-cbor applies. Add \"" + type.getName() + "\" = murmuration-cbor to"
                + " pekko.actor.serialization-bindings, or replace it with a record that holds its bytes in a"
                + " byte array or its values in components.";
    }

    CborMapping of(Class<?> wrapper, JavaType content) {
        return forms.computeIfAbsent(
                new Key(wrapper, content),
                key -> cbor.form(cbor.mapper().getTypeFactory().constructParametricType(wrapper, content)));
    }

    CborMapping of(RequestOrAnswer<?> carrier) {
        return of(carriers.of(carrier));
    }

    CborMapping of(JavaType wrapper) {
        return wrapper.isTypeOrSubTypeOf(RequestOrAnswer.class)
                ? forms.computeIfAbsent(new Key(RequestOrAnswer.class, wrapper), key -> cbor.form(wrapper))
                : of(wrapper.getRawClass(), wrapper.containedType(0));
    }
}
