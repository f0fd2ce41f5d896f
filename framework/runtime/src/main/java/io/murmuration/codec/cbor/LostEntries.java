package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.dataformat.cbor.CBORReadContext;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a decoded map or set that has fewer entries than are stored, whatever has made its keys or elements equal. An
 * instance wraps the deserializer of a class that {@link ContainerReader} does not read.
 */
final class LostEntries extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    /** The annotations that leave no value out. */
    private static final Set<String> NAMING = Set.of("JsonProperty", "JsonAlias", "JsonCreator");

    private final JavaType declared;

    LostEntries(JsonDeserializer<?> standard, JavaType declared) {
        super(standard);
        this.declared = declared;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new LostEntries(standard, declared);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        JsonStreamContext source = in.currentToken().isStructStart() ? in.getParsingContext() : null;
        Object container = super.deserialize(in, context);
        if (source != null && hasFewer(container, source)) {
            refuse(declared, null, false, in, context);
        }
        return container;
    }

    /** Whether a map or set has fewer entries than the array or object that has just been read to its end. */
    static boolean hasFewer(Object container, JsonStreamContext source) {
        int size = container instanceof Map<?, ?> map
                ? map.size()
                : container instanceof Set<?> set ? set.size() : Integer.MAX_VALUE;
        // The parser of CBOR also counts the end.
        return size < (source instanceof CBORReadContext ? source.getEntryCount() - 1 : source.getEntryCount());
    }

    /** Throws, unless the application asks for the loss, or an unchanged type may have written such data. */
    static void refuse(
            JavaType declared,
            @Nullable BeanProperty property,
            boolean tagged,
            JsonParser in,
            DeserializationContext context)
            throws JsonMappingException {
        boolean map = declared.isMapLikeType();
        if (context.getAttribute(ConversionTracker.class) == null
                || (property != null && skipsEntries(property))
                || (!tagged && mayBeLossy(map ? declared.getKeyType() : declared.getContentType()))) {
            return;
        }
        String path = in.getParsingContext().pathAsPointer().toString();
        throw JsonMappingException.from(
                in,
                "The stored value " + (path.isEmpty() ? "" : "at " + path + " ") + "has "
                        + (map ? "keys" : "elements") + " that this release reads as duplicates, so the "
                        + (map ? "map" : "set") + " would lose entries. Keep them distinct, or combine them in a"
                        + " migration of the record that contains it.");
    }

    private static boolean skipsEntries(BeanProperty property) {
        JsonSetter setter = property.getAnnotation(JsonSetter.class);
        return (setter != null && setter.contentNulls() == Nulls.SKIP)
                || property.getAnnotation(JsonIgnoreProperties.class) != null
                || property.getAnnotation(JsonIncludeProperties.class) != null;
    }

    /** Whether the encoding without tags may give distinct values the same bytes. Such data must stay readable. */
    private static boolean mayBeLossy(JavaType element) {
        return ReachableClasses.includeInexact(element)
                || ReachableClasses.from(element).stream().anyMatch(LostEntries::mayOmitFields);
    }

    private static boolean mayOmitFields(Class<?> type) {
        return !type.isEnum()
                && (InstanceFields.of(type).readable().stream()
                                .anyMatch(field -> Modifier.isTransient(field.getModifiers()))
                        || Stream.<AnnotatedElement>concat(
                                        Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()))
                                .flatMap(member -> Stream.of(member.getAnnotations()))
                                .map(annotation -> annotation.annotationType())
                                .filter(annotation -> annotation.isAnnotationPresent(JacksonAnnotation.class))
                                .anyMatch(annotation -> !NAMING.contains(annotation.getSimpleName())));
    }
}
