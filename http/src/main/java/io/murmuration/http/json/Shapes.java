package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.murmuration.codec.cbor.DataClass;
import io.murmuration.codec.cbor.SealedTypes;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;

/** Finds the shapes of types and of all that they contain, and refuses a type that has none. Not thread-safe. */
public final class Shapes {
    /** Ends the walk of a generic type whose arguments grow at each level. */
    private static final int NESTED_GENERICS_MAX = 24;

    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS =
            Map.of(OptionalInt.class, int.class, OptionalLong.class, long.class, OptionalDouble.class, double.class);

    private final boolean input;
    private final Map<ResolvedType, Shape> shapes = new LinkedHashMap<>();
    private final Map<Class<?>, String> places = new LinkedHashMap<>();

    private final Map<Class<?>, Map<String, String>> invisibleNullables = new HashMap<>();

    private Shapes(boolean input) {
        this.input = input;
    }

    /** For values that are read. */
    public static Shapes ofRequests() {
        return new Shapes(true);
    }

    /** For values that are only written, which may be any collection or map. */
    public static Shapes ofReplies() {
        return new Shapes(false);
    }

    /** Each class that was reached, with the first place where. */
    public Map<Class<?>, String> places() {
        return places;
    }

    Map<ResolvedType, Shape> all() {
        return shapes;
    }

    /** Throws an IllegalArgumentException that starts from {@code place} if a part of the type has no JSON form. */
    public Shape of(ResolvedType type, String place) {
        Shape known = shapes.get(type);
        if (known != null) {
            return known;
        }
        if (type.getBriefDescription().chars().filter(each -> each == '<').count() > NESTED_GENERICS_MAX) {
            throw refused(type, place, "its type arguments grow without end. Declare a type that is not generic.");
        }
        places.putIfAbsent(type.getErasedType(), place);
        Shape shape = create(type, place);
        shapes.put(type, shape);
        return shape;
    }

    private Shape create(ResolvedType type, String place) {
        Class<?> raw = type.getErasedType();
        Scalar scalar = Scalars.of(raw);
        if (scalar != null) {
            return scalar;
        } else if (raw == Optional.class || OPTIONAL_NUMBERS.containsKey(raw)) {
            return optional(type, place);
        } else if (Components.exist(raw) && !SealedTypes.isFamily(raw)) {
            return record(type, place);
        } else if (Modifier.isAbstract(raw.getModifiers()) && SealedTypes.isFamily(raw)) {
            return family(type, place);
        } else if (raw.isArray() || Collection.class.isAssignableFrom(raw)) {
            return list(type, place);
        } else if (Map.class.isAssignableFrom(raw)) {
            return map(type, place);
        }
        throw refused(
                type,
                place,
                "it has no JSON form. Use a record, a sealed interface of records, an enum, a string, a number, a"
                        + " java.time value, or an Optional, collection or map with its type arguments."
                        + (raw.isInterface() || raw.getName().startsWith("java.") ? "" : " " + Components.REMEDY));
    }

    private Shape optional(ResolvedType type, String place) {
        Class<?> number = OPTIONAL_NUMBERS.get(type.getErasedType());
        ResolvedType content = number == null ? Types.argument(type, Optional.class, 0) : Types.of(number);
        Shape shape = of(content, place);
        if (shape instanceof OptionalShape) {
            throw refused(type, place, "null would stand for two values. Wrap the inner Optional in a record.");
        }
        return new OptionalShape(type.getErasedType(), content, shape);
    }

    private Shape list(ResolvedType type, String place) {
        ResolvedType element = type.isArray() ? type.getArrayElementType() : Types.argument(type, Collection.class, 0);
        ListShape shape = new ListShape(type.getErasedType(), element, of(element, place + "[]"));
        if (input && !(shape.isReadable() && canSort(type, SortedSet.class, element))) {
            throw refused(
                    type, place, "a request cannot create it. Declare a List, a Set, or a SortedSet of Comparables.");
        }
        return shape;
    }

    private Shape map(ResolvedType type, String place) {
        ResolvedType keyType = Types.argument(type, Map.class, 0);
        if (!(of(keyType, place + "[key]") instanceof Scalar key) || keyType.isArray()) {
            throw refused(type, place, "its keys are not strings, numbers or enums. Use a list of records instead.");
        }
        ResolvedType value = Types.argument(type, Map.class, 1);
        MapShape shape = new MapShape(type.getErasedType(), key, value, of(value, place + "[]"));
        if (input && !(shape.isReadable() && canSort(type, SortedMap.class, keyType))) {
            throw refused(type, place, "a request cannot create it. Declare a Map, or a SortedMap of Comparables.");
        }
        return shape;
    }

    private static boolean canSort(ResolvedType container, Class<?> sorted, ResolvedType element) {
        return !container.isInstanceOf(sorted) || element.isInstanceOf(Comparable.class);
    }

    private Shape record(ResolvedType type, String place) {
        Class<?> raw = type.getErasedType();
        Components components = Objects.requireNonNull(Components.of(raw));
        if (!components.open()) {
            throw refused(type, place, "its module does not open its package. Add an opens directive.");
        }
        RecordShape shape = new RecordShape(components);
        shapes.put(type, shape);
        JsonIgnoreProperties ignored = raw.getAnnotation(JsonIgnoreProperties.class);
        for (Components.Part part : components.parts()) {
            String name = part.field().getName();
            boolean hidden = raw.isRecord()
                    ? Objects.requireNonNull(part.getter()).isAnnotationPresent(JsonIgnore.class)
                    : part.annotation(JsonIgnore.class).isPresent();
            if (hidden || (ignored != null && Arrays.asList(ignored.value()).contains(name))) {
                throw refused(
                        type, place, "Jackson is told to ignore its component " + name + ". Use a record without it.");
            }
            Class<?> owner = part.field().getDeclaringClass();
            ResolvedType declared =
                    Types.within(type.findSupertype(owner), part.field().getGenericType());
            Shape content = of(declared, place + "." + name);
            String invisible = invisibleNullables
                    .computeIfAbsent(owner, InvisibleNullables::of)
                    .get(name);
            boolean marked = (invisible != null && DataClass.isKotlin(owner))
                    || part.annotations()
                            .anyMatch(each ->
                                    each.annotationType().getSimpleName().equals("Nullable"));
            boolean nullable = marked && !declared.isPrimitive() && !(content instanceof OptionalShape);
            shape.add(new RecordShape.Component(name, declared, content, nullable, invisible, part));
        }
        return shape;
    }

    private Shape family(ResolvedType type, String place) {
        FamilyShape shape = new FamilyShape();
        shapes.put(type, shape);
        for (Class<?> member : SealedTypes.members(type.getErasedType())) {
            ResolvedType resolved = Types.member(type, member);
            String name = SealedTypes.name(member);
            Components components = member.isEnum() || SealedTypes.isFamily(member) ? null : Components.of(member);
            if (components == null && !member.isEnum()) {
                throw refused(
                        type,
                        place,
                        "it permits " + name + ", which is neither a record nor an enum. " + Components.REMEDY);
            }
            if (components != null
                    && components.parts().stream()
                            .anyMatch(part -> part.field().getName().equals(FamilyShape.TYPE))) {
                throw refused(
                        type,
                        place,
                        "the JSON field \"type\" names the record, but " + name + " has a component of that name."
                                + " Rename the component, with an alias if it is stored.");
            }
            shape.members.put(name, new FamilyShape.Member(resolved, of(resolved, place + "(" + name + ")")));
        }
        return shape;
    }

    private static IllegalArgumentException refused(ResolvedType type, String place, String reason) {
        return new IllegalArgumentException("The HTTP API cannot expose " + InvalidInput.shorten(place)
                + ", of the type " + type.getErasedType().getTypeName() + ": " + reason);
    }
}
