package io.murmuration.codec;

import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.core.model.Codec.CodecException;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.JavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Finds the Pekko serializer that the configuration binds a class to. It ignores Pekko's binding of
 * {@code java.io.Serializable} to Java serialization, because many records, enums and collections are serializable only
 * incidentally. Thread-safe.
 */
final class SerializerBindings {
    private final Serialization serialization;
    private final List<Class<?>> bound;

    private SerializerBindings(Serialization serialization, List<Class<?>> bound) {
        this.serialization = serialization;
        this.bound = bound;
    }

    /** Reads the bindings of an ActorSystem. */
    static SerializerBindings of(ActorSystem<?> system) {
        Serialization serialization = SerializationExtension.get(system);
        ClassLoader loader =
                ((ExtendedActorSystem) system.classicSystem()).dynamicAccess().classLoader();
        List<Class<?>> bound = new ArrayList<>();
        CollectionConverters.asJava(serialization.settings().SerializationBindings())
                .forEach((name, alias) -> {
                    if (!alias.equals("none") && !name.equals("java.io.Serializable")) {
                        try {
                            bound.add(Class.forName(name, false, loader));
                        } catch (ClassNotFoundException optional) {
                            // Pekko also skips the bindings of absent libraries. Any other bad binding has already
                            // failed.
                        }
                    }
                });
        return new SerializerBindings(serialization, List.copyOf(bound));
    }

    Serialization serialization() {
        return serialization;
    }

    /**
     * Finds the serializer that a class is bound to.
     *
     * @return the serializer that the configuration names, or null if it names none or {@code murmuration-cbor}
     * @throws CodecException if the configuration names Java serialization
     */
    @Nullable
    Serializer of(Class<?> type) {
        if (bound.stream().noneMatch(each -> each.isAssignableFrom(type))) {
            return null;
        }
        Serializer serializer;
        try {
            serializer = serialization.serializerFor(type);
        } catch (NotSerializableException e) {
            return null;
        }
        if (serializer instanceof JavaSerializer || serializer instanceof DisabledJavaSerializer) {
            throw new CodecException(
                    type.getName() + " is bound to Java serialization, which Murmuration never uses because it is"
                            + " slow and unsafe. Remove the binding to encode the class with murmuration-cbor.",
                    null);
        }
        return serializer instanceof CborSerializer ? null : serializer;
    }
}
