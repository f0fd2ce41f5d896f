package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives the JSON schemas of one OpenAPI document from the shapes that read and write its values. Not thread-safe. */
public final class Schemas {
    private static final String FOLDER = "components/schemas";

    private final Map<ResolvedType, Shape> shapes = new HashMap<>();
    private final Set<ResolvedType> inReplies;
    private final Map<ResolvedType, String> names = new HashMap<>();
    private final Set<String> taken;
    private final ObjectNode definitions = JsonNodeFactory.instance.objectNode();

    /** Members are defined last, so that a record keeps its own name if one of theirs is the same. */
    private final Queue<Runnable> families = new ArrayDeque<>();

    /** {@code reserved} has the names of the schemas that the document defines itself. */
    public Schemas(Shapes requests, Shapes replies, Set<String> reserved) {
        shapes.putAll(requests.all());
        shapes.putAll(replies.all());
        inReplies = replies.all().keySet();
        taken = new HashSet<>(reserved);
    }

    /** A new schema of a type. That of a record or a sealed interface refers to one of the {@link #definitions}. */
    public ObjectNode of(ResolvedType type) {
        Shape shape = Objects.requireNonNull(shapes.get(type), type::toString);
        if (shape instanceof Scalar scalar) {
            return scalar.schema().deepCopy();
        } else if (shape instanceof OptionalShape optional) {
            return orNull(of(optional.contentType()));
        } else if (shape instanceof ListShape list) {
            ObjectNode array = Scalars.schema("array").set("items", of(list.elementType()));
            return list.isSet() ? array.put("uniqueItems", true) : array;
        } else if (shape instanceof MapShape map) {
            ObjectNode object = Scalars.schema("object").set("additionalProperties", of(map.valueType()));
            return object.set("propertyNames", Scalars.nameSchema(map.key()));
        }
        String name = names.get(type);
        return reference(name == null ? define(type, shape) : name);
    }

    /** The schema of a component that is not null. */
    public ObjectNode ofPresent(RecordShape.Component component) {
        return of(component.shape() instanceof OptionalShape optional ? optional.contentType() : component.type());
    }

    public static @Nullable String descriptionOf(Class<?> type) {
        JsonClassDescription description = type.getAnnotation(JsonClassDescription.class);
        return description == null ? null : description.value();
    }

    public static @Nullable String descriptionOf(RecordShape.Component component) {
        JsonPropertyDescription description = component.accessor().getAnnotation(JsonPropertyDescription.class);
        return description == null ? null : description.value();
    }

    public static ObjectNode reference(String name) {
        return JsonNodeFactory.instance.objectNode().put("$ref", "#/" + FOLDER + "/" + name);
    }

    /** The named schemas to which the results of {@link #of} refer, directly or not. */
    public ObjectNode definitions() {
        while (!families.isEmpty()) {
            families.remove().run();
        }
        return definitions;
    }

    /** Names the type first, because its parts can refer to it. */
    private String define(ResolvedType type, Shape shape) {
        String name = unique(simpleName(type));
        names.put(type, name);
        ObjectNode schema = described(definitions.putObject(name), descriptionOf(type.getErasedType()));
        if (shape instanceof FamilyShape family) {
            families.add(() -> addMembers(schema, type, family));
        } else {
            addComponents(schema.setAll(object(type)), (RecordShape) shape);
        }
        return name;
    }

    /** A later release may add a field to a reply, which a client that was generated before must accept. */
    private ObjectNode object(ResolvedType type) {
        return Scalars.schema("object").put("additionalProperties", inReplies.contains(type));
    }

    /** A member has its own schema in each family, because only there does it have the field "type". */
    private void addMembers(ObjectNode schema, ResolvedType type, FamilyShape family) {
        ArrayNode choices = schema.putArray("oneOf");
        ObjectNode mapping = schema.putObject("discriminator")
                .put("propertyName", FamilyShape.TYPE)
                .putObject("mapping");
        family.members.forEach((tag, member) -> {
            ObjectNode variant = object(type);
            addField(variant, FamilyShape.TYPE, Scalars.schema("string").put("const", tag), true);
            if (member.shape() instanceof RecordShape record) {
                addComponents(variant, record);
            } else {
                addField(variant, FamilyShape.VALUE, of(member.type()), true);
            }
            String name = unique(names.get(type) + tag);
            definitions.set(name, variant);
            choices.add(reference(name));
            mapping.set(tag, reference(name).get("$ref"));
        });
    }

    private void addComponents(ObjectNode schema, RecordShape record) {
        for (RecordShape.Component component : record.components()) {
            ObjectNode field = component.nullable() ? orNull(of(component.type())) : of(component.type());
            addField(schema, component.name(), described(field, descriptionOf(component)), component.isRequired());
        }
    }

    private static void addField(ObjectNode schema, String name, ObjectNode field, boolean required) {
        schema.withObjectProperty("properties").set(name, field);
        if (required) {
            schema.withArrayProperty("required").add(name);
        }
    }

    private static ObjectNode orNull(ObjectNode present) {
        ObjectNode either = present.objectNode();
        either.putArray("anyOf").add(present).add(Scalars.schema("null"));
        return either;
    }

    public static ObjectNode described(ObjectNode node, @Nullable String description) {
        return description == null ? node : node.put("description", description);
    }

    private static String simpleName(ResolvedType type) {
        String arguments =
                type.getTypeParameters().stream().map(Schemas::simpleName).collect(Collectors.joining("And"));
        return type.getErasedType().getSimpleName() + (arguments.isEmpty() ? "" : "Of" + arguments);
    }

    /** OpenAPI allows only ASCII in a schema's name. */
    private String unique(String wanted) {
        String base = wanted.replaceAll("[^A-Za-z0-9]", "_");
        String name = base;
        for (int number = 2; !taken.add(name); number++) {
            name = base + number;
        }
        return name;
    }
}
