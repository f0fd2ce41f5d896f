package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.http.json.Constraints.Rules;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives the JSON schemas of one OpenAPI document from the shapes that read and write its values. Not thread-safe. */
public final class Schemas {
    private static final String FOLDER = "components/schemas";

    /** A type in requests or in replies. Where both have the same schema, requests use that of replies. */
    private record Use(ResolvedType type, boolean input) {}

    private final Map<ResolvedType, Shape> requests;
    private final Map<ResolvedType, Shape> replies;
    private final Map<Use, String> names = new HashMap<>();
    private final Set<String> taken;
    private final ObjectNode definitions = JsonNodeFactory.instance.objectNode();

    /** Members are defined last, so that a record keeps its own name if one of theirs is the same. */
    private final Queue<Runnable> families = new ArrayDeque<>();

    /** {@code reserved} has the names of the schemas that the document defines itself. */
    public Schemas(Shapes requests, Shapes replies, Set<String> reserved) {
        this.requests = requests.all();
        this.replies = replies.all();
        taken = new HashSet<>(reserved);
    }

    /** A new schema of a type. That of a record or a sealed interface refers to one of the {@link #definitions}. */
    public ObjectNode ofReply(ResolvedType type) {
        return of(type, false, Rules.NONE);
    }

    /** Like {@link #ofReply}, with constraints, and with a number for a long. */
    public ObjectNode ofRequest(ResolvedType type) {
        return of(type, true, Rules.NONE);
    }

    /** Like {@link #ofRequest}, without the components that are in the path. */
    public ObjectNode ofBody(ResolvedType type, List<String> inPath) {
        if (inPath.isEmpty()) {
            return ofRequest(type);
        }
        Use use = new Use(type, true);
        String name = unique(simpleName(type) + "Body");
        ObjectNode schema = described(definitions.putObject(name), descriptionOf(type.getErasedType()));
        addComponents(schema.setAll(object(use)), (RecordShape) shapeOf(use), true, inPath);
        return reference(name);
    }

    /** The schema of a request's component that is not null. */
    public ObjectNode ofPresent(RecordShape request, RecordShape.Component component) {
        Rules rules = request.constraints.of(component.name());
        return component.shape() instanceof OptionalShape optional
                ? of(optional.contentType(), true, ofContent(optional, rules))
                : of(component.type(), true, rules);
    }

    /** Whether a component must have a value, by its type or by a constraint. */
    public static boolean isRequired(RecordShape record, RecordShape.Component component) {
        Rules rules = record.constraints.of(component.name());
        return component.isRequired()
                || (component.shape() instanceof OptionalShape optional ? ofContent(optional, rules) : rules)
                        .forbidNull();
    }

    /** The constraints of an OptionalInt apply to its number. */
    private static Rules ofContent(OptionalShape optional, Rules rules) {
        return optional.type() == Optional.class ? rules.argument(0) : rules;
    }

    private ObjectNode of(ResolvedType type, boolean input, Rules rules) {
        Shape shape = shapeOf(new Use(type, input));
        ObjectNode schema;
        if (shape instanceof OptionalShape optional) {
            Rules content = ofContent(optional, rules);
            ObjectNode present = of(optional.contentType(), input, content);
            return content.forbidNull() ? present : orNull(present);
        } else if (shape instanceof Scalar scalar) {
            schema = input && isLong(scalar)
                    ? Scalars.schema("integer").put("format", "int64")
                    : scalar.schema().deepCopy();
        } else if (shape instanceof ListShape list) {
            schema = Scalars.schema("array").set("items", of(list.elementType(), input, rules.argument(0)));
            if (list.isSet()) {
                schema.put("uniqueItems", true);
            }
        } else if (shape instanceof MapShape map) {
            schema =
                    Scalars.schema("object").set("additionalProperties", of(map.valueType(), input, rules.argument(1)));
            schema.set("propertyNames", SchemaLimits.add(Scalars.nameSchema(map.key()), rules.argument(0)));
        } else {
            Use use = new Use(type, input && (!replies.containsKey(type) || differsAsInput(shape, new HashSet<>())));
            String name = names.get(use);
            return reference(name == null ? define(use) : name);
        }
        return SchemaLimits.add(schema, rules);
    }

    private Shape shapeOf(Use use) {
        return Objects.requireNonNull((use.input() ? requests : replies).get(use.type()), use::toString);
    }

    private static boolean isLong(Scalar scalar) {
        return scalar.schema().path("format").asText().equals("int64");
    }

    /** Constraints stay out of replies, because a client would refuse values that were stored before them. */
    private static boolean differsAsInput(Shape shape, Set<Shape> seen) {
        if (shape instanceof Scalar scalar) {
            return isLong(scalar);
        } else if (shape instanceof OptionalShape optional) {
            return differsAsInput(optional.content(), seen);
        } else if (shape instanceof ListShape list) {
            return differsAsInput(list.element(), seen);
        } else if (shape instanceof MapShape map) {
            return differsAsInput(map.value(), seen);
        } else if (shape instanceof RecordShape record) {
            return seen.add(record)
                    && record.components().stream()
                            .anyMatch(
                                    each -> !record.constraints.of(each.name()).equals(Rules.NONE)
                                            || differsAsInput(each.shape(), seen));
        }
        return ((FamilyShape) shape).members.values().stream().anyMatch(each -> differsAsInput(each.shape(), seen));
    }

    public static @Nullable String descriptionOf(Class<?> type) {
        JsonClassDescription description = type.getAnnotation(JsonClassDescription.class);
        return description == null ? null : description.value();
    }

    public static @Nullable String descriptionOf(RecordShape.Component component) {
        return component
                .part()
                .annotation(JsonPropertyDescription.class)
                .map(JsonPropertyDescription::value)
                .orElse(null);
    }

    public static ObjectNode reference(String name) {
        return JsonNodeFactory.instance.objectNode().put("$ref", "#/" + FOLDER + "/" + name);
    }

    /** The named schemas to which the others refer, directly or not. */
    public ObjectNode definitions() {
        while (!families.isEmpty()) {
            families.remove().run();
        }
        return definitions;
    }

    /** Names the type first, because its parts can refer to it. */
    private String define(Use use) {
        ResolvedType type = use.type();
        String name = unique(simpleName(type) + (use.input() && replies.containsKey(type) ? "Input" : ""));
        names.put(use, name);
        ObjectNode schema = described(definitions.putObject(name), descriptionOf(type.getErasedType()));
        if (shapeOf(use) instanceof FamilyShape family) {
            families.add(() -> addMembers(schema, use, family));
        } else {
            addComponents(schema.setAll(object(use)), (RecordShape) shapeOf(use), use.input(), List.of());
        }
        return name;
    }

    /** A later release may add a field to a reply, which a client that was generated before must accept. */
    private static ObjectNode object(Use use) {
        return Scalars.schema("object").put("additionalProperties", !use.input());
    }

    /** A member has its own schema in each family, because only there does it have the field "type". */
    private void addMembers(ObjectNode schema, Use use, FamilyShape family) {
        ArrayNode choices = schema.putArray("oneOf");
        ObjectNode mapping = schema.putObject("discriminator")
                .put("propertyName", FamilyShape.TYPE)
                .putObject("mapping");
        family.members.forEach((tag, member) -> {
            ObjectNode variant = object(use);
            // A generated Go client tries each member, and checks only the pattern.
            ObjectNode fixed =
                    Scalars.schema("string").put("const", tag).put("pattern", "^" + tag.replace("$", "[$]") + "$");
            addField(variant, FamilyShape.TYPE, fixed, true);
            if (member.shape() instanceof RecordShape record) {
                addComponents(variant, record, use.input(), List.of());
            } else {
                addField(variant, FamilyShape.VALUE, of(member.type(), use.input(), Rules.NONE), true);
            }
            String name = unique(names.get(use) + tag);
            definitions.set(name, variant);
            choices.add(reference(name));
            mapping.set(tag, reference(name).get("$ref"));
        });
    }

    private void addComponents(ObjectNode schema, RecordShape record, boolean input, List<String> omitted) {
        for (RecordShape.Component component : record.components()) {
            if (omitted.contains(component.name())) {
                continue;
            }
            boolean required = isRequired(record, component);
            ObjectNode field = of(component.type(), input, record.constraints.of(component.name()));
            field = component.nullable() && !required ? orNull(field) : field;
            if (!input && field.path("anyOf").path(0) instanceof ObjectNode present) {
                present.remove("pattern"); // Go's validator fails on any optional field that has one.
            }
            addField(schema, component.name(), described(field, descriptionOf(component)), required);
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

    /** Puts a description before any that the node has. */
    public static ObjectNode described(ObjectNode node, @Nullable String description) {
        return description == null
                ? node
                : node.put(
                        "description",
                        (description + " " + node.path("description").asText()).strip());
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
