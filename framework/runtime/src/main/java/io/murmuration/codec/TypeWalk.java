package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.ReleasedRecords;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.TaggedEncodingModule;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Walks a type and all types that it may contain, each once. It rejects a type that Jackson could write but not read,
 * and names the offending component. Not thread-safe.
 */
final class TypeWalk {
    private final ObjectMapper mapper;
    private final TypeFactory factory;
    private final DeserializationContext context;
    private final Set<JavaType> visited = new LinkedHashSet<>();
    private final Set<JavaType> families = new LinkedHashSet<>();
    private final Set<Class<?>> textKeys = new LinkedHashSet<>();

    private TypeWalk(ObjectMapper mapper) {
        this.mapper = mapper;
        this.factory = mapper.getTypeFactory();
        this.context = mapper.getDeserializationContext() instanceof DefaultDeserializationContext blueprint
                ? blueprint.createDummyInstance(mapper.getDeserializationConfig())
                : mapper.getDeserializationContext();
    }

    /**
     * Visits all types of a group that {@code murmuration-cbor} encodes.
     *
     * @throws IllegalArgumentException for the first that cannot be encoded and decoded
     */
    static TypeWalk over(GroupTypes types, CborSerializer cbor) {
        TypeWalk walk = new TypeWalk(cbor.mapper());
        types.exact().forEach((type, where) -> walk.visit(where, type));
        types.declared().forEach((type, where) -> walk.visit(where, type));
        types.wrapped().forEach((type, where) -> walk.visit(where, type));
        return walk;
    }

    /** The classes of all types that were found. */
    Set<Class<?>> classes() {
        Set<Class<?>> classes = new LinkedHashSet<>(textKeys);
        visited.forEach(type -> classes.add(type.getRawClass()));
        return classes;
    }

    /** The sealed types that were found, with their arguments. */
    Set<JavaType> families() {
        return families;
    }

    /**
     * Visits a type.
     *
     * @param where where it was found, for error messages
     * @throws IllegalArgumentException if it cannot be encoded and decoded
     */
    void visit(String where, JavaType type) {
        if (!visited.add(type)) {
            return;
        }
        Class<?> raw = type.getRawClass();
        if (raw == Object.class) {
            throw unusable(where, "has no specific type (it is Object or an unbound type parameter); declare one.");
        }
        if (isActorRef(raw)) {
            throw unusable(where, "is an ActorRef, which would be logged and replayed; return a reply instead.");
        }
        if (isCustomized(type)) {
            mustBeKnown(where, type);
        } else if (SealedTypes.isFamily(raw)) {
            visitFamily(where, type);
        } else if (type.isContainerType() || type.isReferenceType()) {
            visitContent(where, type);
        } else if (raw.isRecord()) {
            for (RecordComponent component : ReleasedRecords.componentsOf(raw)) {
                JavaType held = factory.resolveMemberType(component.getGenericType(), type.getBindings());
                visit("the component " + raw.getSimpleName() + "." + component.getName(), held);
            }
            mustBeKnown(where, type);
        } else if (mustBeKnown(where, type) instanceof BeanDeserializerBase bean) {
            visitBean(where, raw, bean);
        }
    }

    /** With a delegating creator only the delegate is encoded, so the class's fields are not visited. */
    private void visitBean(String where, Class<?> raw, BeanDeserializerBase bean) {
        ValueInstantiator maker = bean.getValueInstantiator();
        if (maker.canCreateUsingDelegate()) {
            visit(where + " (as encoded)", maker.getDelegateType(context.getConfig()));
        } else {
            bean.properties()
                    .forEachRemaining(property -> visit(
                            "the property " + raw.getSimpleName() + "." + property.getName(), property.getType()));
        }
    }

    private void visitFamily(String where, JavaType type) {
        families.add(type);
        for (Class<?> member : SealedTypes.members(type.getRawClass())) {
            if (member.equals(type.getRawClass())) {
                mustBeKnown(where, type);
            } else {
                visit(where + " (" + member.getSimpleName() + ")", factory.constructSpecializedType(type, member));
            }
        }
    }

    private void visitContent(String where, JavaType type) {
        if (type.getKeyType() != null && type.getKeyType().isJavaLangObject()) {
            throw unusable(where, "is a map whose keys have no specific type; declare one.");
        }
        if (type.getKeyType() != null && !TaggedEncodingModule.hasTextForm(mapper, type.getKeyType())) {
            visit(where + " (key)", type.getKeyType());
        } else if (type.getKeyType() != null) {
            textKeys.add(type.getKeyType().getRawClass());
        }
        if (type.getContentType() != null) {
            visit(where + " (" + (type.isMapLikeType() ? "value" : "element") + ")", type.getContentType());
        }
        mustBeKnown(where, type);
    }

    /**
     * Whether the application's annotations or modules define how the type is decoded. Its contents are then not
     * visited.
     */
    private boolean isCustomized(JavaType type) {
        try {
            if (SealedTypes.isFamily(type.getRawClass())) {
                return context.getConfig()
                        .introspectClassAnnotations(type)
                        .getClassInfo()
                        .hasAnnotation(JsonTypeInfo.class);
            }
            if (context.getFactory().findTypeDeserializer(context.getConfig(), type) != null) {
                return true;
            }
            JsonDeserializer<?> found =
                    TaggedEncodingModule.unchecked(context.findNonContextualValueDeserializer(type));
            return type.getRawClass().isRecord() && !(found instanceof BeanDeserializerBase);
        } catch (JsonMappingException | IllegalArgumentException e) {
            return false;
        }
    }

    private JsonDeserializer<?> mustBeKnown(String where, JavaType type) {
        try {
            mapper.getSerializerProviderInstance().findTypedValueSerializer(type, false, null);
            JsonDeserializer<?> found =
                    TaggedEncodingModule.unchecked(context.findContextualValueDeserializer(type, null));
            if (found instanceof AbstractDeserializer && !isCustomized(type)) {
                throw unusable(
                        where,
                        "has the type " + type.toCanonical() + ", which is "
                                + (type.isInterface() ? "an interface" : "an abstract class")
                                + " that is not sealed, so the class to decode is unknown. Seal it, declare a"
                                + " concrete type, or add a Jackson module under"
                                + " pekko.serialization.jackson.murmuration-cbor.");
            }
            if (!canBeMade(found)) {
                throw unusable(
                        where,
                        "has the type " + type.toCanonical() + ", which has no constructor that Jackson can call."
                                + parameterNamesHint(type.getRawClass())
                                + " Make it a record, or add a Jackson module under"
                                + " pekko.serialization.jackson.murmuration-cbor.");
            }
            return found;
        } catch (JsonMappingException e) {
            throw new IllegalArgumentException(
                    where + " has the type " + type.toCanonical() + ", which Jackson cannot encode and decode: "
                            + e.getOriginalMessage() + parameterNamesHint(type.getRawClass())
                            + " Declare another type, or add a Jackson module under"
                            + " pekko.serialization.jackson.murmuration-cbor.",
                    e);
        }
    }

    /**
     * Detects unsupported map and collection classes, for which Jackson has a deserializer that cannot instantiate
     * them.
     */
    private static boolean canBeMade(JsonDeserializer<?> found) {
        if (found instanceof ValueInstantiator.Gettable maker) {
            ValueInstantiator instantiator = maker.getValueInstantiator();
            return instantiator == null || instantiator.canInstantiate();
        }
        return true;
    }

    /** Returns the remedy for an application's class whose constructors all lack parameter names, or else nothing. */
    static String parameterNamesHint(@Nullable Class<?> type) {
        if (type == null || type.isRecord() || InstanceFields.isJdk(type)) {
            return "";
        }
        boolean unnamed = type.getConstructors().length > 0
                && Arrays.stream(type.getConstructors())
                        .allMatch(each -> each.getParameterCount() > 0 && !each.getParameters()[0].isNamePresent());
        return unnamed
                ? " The constructor of " + type.getSimpleName() + " has no parameter names;"
                        + " compile with -parameters (javac) or -java-parameters (Kotlin)."
                : "";
    }

    private static boolean isActorRef(Class<?> type) {
        return org.apache.pekko.actor.ActorRef.class.isAssignableFrom(type)
                || org.apache.pekko.actor.typed.ActorRef.class.isAssignableFrom(type);
    }

    private static IllegalArgumentException unusable(String where, String why) {
        return new IllegalArgumentException(where + " " + why);
    }
}
