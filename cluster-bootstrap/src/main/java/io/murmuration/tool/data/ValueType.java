package io.murmuration.tool.data;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.murmuration.codec.cbor.SealedTypes;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON that the application's mapper expects for a type.
 *
 * @param fields those of a record, or the members of a sealed type by their current and stored names
 * @param names the field for the normal form of each name or alias
 * @param annotated the fields that have a format of their own
 * @param open whether a record accepts other names too
 */
record ValueType(
        Shape shape, Map<String, JavaType> fields, Map<String, String> names, Set<String> annotated, boolean open) {
    /** Only the application knows what a custom value looks like. */
    enum Shape {
        SCALAR,
        LIST,
        MAP,
        RECORD,
        SEALED,
        CUSTOM
    }

    private ValueType(Shape shape) {
        this(shape, Map.of(), Map.of(), Set.of(), false);
    }

    static ValueType of(JavaType type, DeserializationContext context) {
        Class<?> raw = type.getRawClass();
        if (type.isContainerType() && raw != byte[].class && raw != char[].class) {
            return new ValueType(type.isMapLikeType() ? Shape.MAP : Shape.LIST);
        }
        JsonDeserializer<?> reader;
        try {
            reader = context.findRootValueDeserializer(type);
        } catch (JsonMappingException needsItsField) {
            return new ValueType(Shape.CUSTOM);
        }
        while (reader instanceof DelegatingDeserializer) {
            reader = reader.getDelegatee();
        }
        // Jackson takes java.sql.Time for a bean.
        if (!type.isTypeOrSubTypeOf(Date.class)
                && reader instanceof BeanDeserializer bean
                && !bean.getValueInstantiator().canCreateUsingDelegate()
                && !bean.getValueInstantiator().canCreateUsingArrayDelegate()) {
            return ofRecord(bean, context.getConfig().introspect(type), context);
        } else if (SealedTypes.isFamily(raw) && !raw.isAnnotationPresent(JsonTypeInfo.class)) {
            return ofSealed(type, context);
        }
        boolean ofJdk = raw.isArray() || raw.getPackageName().startsWith("java.");
        return new ValueType(
                ofJdk
                                && raw != Object.class
                                && !type.hasGenericTypes()
                                && reader.getClass().getName().startsWith("com.fasterxml.jackson.")
                        ? Shape.SCALAR
                        : Shape.CUSTOM);
    }

    private static ValueType ofSealed(JavaType family, DeserializationContext context) {
        Map<String, JavaType> members = new LinkedHashMap<>();
        for (Class<?> each : SealedTypes.members(family.getRawClass())) {
            JavaType member = context.constructSpecializedType(family, each);
            String stored = context.getAnnotationIntrospector()
                    .findTypeName(context.getConfig()
                            .introspectClassAnnotations(member)
                            .getClassInfo());
            members.putIfAbsent(SealedTypes.name(each), member);
            members.put(Objects.requireNonNullElse(stored, SealedTypes.name(each)), member);
        }
        return new ValueType(Shape.SEALED, members, Map.of(), Set.of(), false);
    }

    private static ValueType ofRecord(
            BeanDeserializer bean, BeanDescription description, DeserializationContext context) {
        if (description.findJsonValueAccessor() != null
                || description.findProperties().stream()
                        .map(BeanPropertyDefinition::getPrimaryMember)
                        .anyMatch(member -> member != null && member.hasAnnotation(JsonUnwrapped.class))) {
            return new ValueType(Shape.CUSTOM);
        }
        ValueType record = new ValueType(
                Shape.RECORD,
                new LinkedHashMap<>(),
                new HashMap<>(),
                new HashSet<>(),
                description.findAnySetterAccessor() != null
                        || description.getClassAnnotations().has(JsonIgnoreProperties.class));
        bean.properties().forEachRemaining(property -> {
            String name = property.getName();
            record.fields.put(name, property.getType());
            record.names.put(ColumnOptions.normal(name), name);
            property.findAliases(context.getConfig())
                    .forEach(alias -> record.names.putIfAbsent(ColumnOptions.normal(alias.getSimpleName()), name));
            if (Stream.of(JsonDeserialize.class, JsonFormat.class, JsonTypeInfo.class)
                    .anyMatch(each -> property.getAnnotation(each) != null)) {
                record.annotated.add(name);
            }
        });
        return record;
    }

    @Nullable
    String fieldNamed(String name) {
        return fields.containsKey(name) ? name : names.get(ColumnOptions.normal(name));
    }

    /** The stored name of a field, and then the others. */
    List<String> namesOf(String field) {
        return Stream.concat(
                        Stream.of(field),
                        names.keySet().stream()
                                .filter(name ->
                                        field.equals(names.get(name)) && !name.equals(ColumnOptions.normal(field))))
                .toList();
    }
}
