package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerationContext;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Generates the JSON schemas of one OpenAPI document. The generator derives those of records, and this class tells it
 * where their shapes differ from its defaults. Not thread-safe.
 */
public final class Schemas {
    private static final String FOLDER = "components/schemas";

    private final Map<ResolvedType, Shape> shapes = new LinkedHashMap<>();
    private final Map<ResolvedType, String> names = new HashMap<>();
    private final Set<String> taken;
    private final SchemaBuilder generator;

    /** {@code reserved} has the names of the schemas that the document defines itself. */
    public Schemas(List<Shapes> sources, Set<String> reserved) {
        sources.forEach(source -> shapes.putAll(source.all()));
        taken = new HashSet<>(reserved);
        SchemaGeneratorConfigBuilder config = new SchemaGeneratorConfigBuilder(
                new ObjectMapper(),
                SchemaVersion.DRAFT_2020_12,
                new OptionPreset(
                        Option.NONPUBLIC_NONSTATIC_FIELDS_WITH_GETTERS,
                        Option.NONPUBLIC_NONSTATIC_FIELDS_WITHOUT_GETTERS,
                        Option.DEFINITIONS_FOR_ALL_OBJECTS,
                        Option.FORBIDDEN_ADDITIONAL_PROPERTIES_BY_DEFAULT,
                        Option.ALLOF_CLEANUP_AT_THE_END));
        config.forTypesInGeneral()
                .withCustomDefinitionProvider(this::define)
                .withDefinitionNamingStrategy((key, context) -> nameOf(Types.normal(key.getType())))
                .withDescriptionResolver(scope -> descriptionOf(scope.getType().getErasedType()))
                .withPropertySorter(Comparator.comparing(member -> 0)); // keeps the declared order
        config.forFields()
                .withRequiredCheck(field -> componentOf(field).isRequired())
                .withNullableCheck(field -> componentOf(field).nullable())
                .withDescriptionResolver(field -> descriptionOf(componentOf(field)));
        generator = new SchemaGenerator(config.build()).buildMultipleSchemaDefinitions();
    }

    /** The schema of a type. {@link #definitions} completes the returned object, so do not copy it before. */
    public ObjectNode of(ResolvedType type) {
        return generator.createSchemaReference(type);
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

    /** The named schemas to which {@code users} refers, directly or not. Call it once, after the last {@link #of}. */
    public ObjectNode definitions(JsonNode users) {
        Map<ResolvedType, FamilyShape> families = new LinkedHashMap<>();
        shapes.forEach((type, shape) -> {
            if (shape instanceof FamilyShape family) {
                families.put(type, family);
                family.members.values().forEach(member -> of(member.type()));
            }
        });
        ObjectNode all = generator.collectDefinitions(FOLDER);
        families.forEach((type, family) -> addFamily(type, family, all));
        ObjectNode used = all.objectNode();
        copyUsed(users, all, used);
        return used;
    }

    private static void copyUsed(JsonNode user, ObjectNode all, ObjectNode used) {
        for (JsonNode reference : user.findValues("$ref")) {
            String name = reference.asText().replace("#/" + FOLDER + "/", "");
            if (all.has(name) && !used.has(name)) {
                used.set(name, all.get(name));
                copyUsed(all.get(name), all, used);
            }
        }
    }

    /** A member has its own schema in each family, because only there does it have the field "type". */
    private void addFamily(ResolvedType type, FamilyShape family, ObjectNode all) {
        ObjectNode schema = all.putObject(nameOf(type));
        ArrayNode choices = schema.putArray("oneOf");
        ObjectNode mapping = schema.putObject("discriminator")
                .put("propertyName", FamilyShape.TYPE)
                .putObject("mapping");
        family.members.forEach((tag, member) -> {
            ObjectNode variant = Scalars.schema("object").put("additionalProperties", false);
            ObjectNode properties = variant.putObject("properties");
            ArrayNode required = variant.putArray("required").add(FamilyShape.TYPE);
            properties.set(FamilyShape.TYPE, Scalars.schema("string").put("const", tag));
            if (member.shape() instanceof Scalar constants) {
                properties.set(FamilyShape.VALUE, constants.schema());
                required.add(FamilyShape.VALUE);
            } else {
                JsonNode record = all.path(nameOf(member.type()));
                record.path("properties").properties().forEach(each -> properties.set(each.getKey(), each.getValue()));
                record.path("required").forEach(required::add);
            }
            String name = unique(nameOf(type) + tag);
            all.set(name, variant);
            choices.add(reference(name));
            mapping.set(tag, reference(name).get("$ref"));
        });
    }

    /** Null leaves a record to the generator. */
    private @Nullable CustomDefinition define(ResolvedType declared, SchemaGenerationContext context) {
        ResolvedType type = Types.normal(declared);
        Shape shape = Objects.requireNonNull(shapes.get(type), type::toString);
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        if (shape instanceof Scalar scalar) {
            schema = scalar.schema().deepCopy();
        } else if (shape instanceof OptionalShape optional) {
            schema.putArray("anyOf")
                    .add(context.createDefinitionReference(optional.contentType()))
                    .add(Scalars.schema("null"));
        } else if (shape instanceof ListShape list) {
            schema.put("type", "array").set("items", context.createDefinitionReference(list.elementType()));
            if (list.isSet()) {
                schema.put("uniqueItems", true);
            }
        } else if (shape instanceof MapShape map) {
            schema.put("type", "object")
                    .set("additionalProperties", context.createDefinitionReference(map.valueType()));
            schema.set("propertyNames", Scalars.nameSchema(map.key()));
        } else if (shape instanceof FamilyShape) {
            schema = reference(nameOf(type));
        } else {
            return null;
        }
        return new CustomDefinition(
                schema, CustomDefinition.DefinitionType.INLINE, CustomDefinition.AttributeInclusion.NO);
    }

    private RecordShape.Component componentOf(FieldScope field) {
        Shape owner = shapes.get(Types.normal(field.getDeclaringType()));
        return ((RecordShape) Objects.requireNonNull(owner)).component(field.getDeclaredName());
    }

    private String nameOf(ResolvedType type) {
        return names.computeIfAbsent(type, unnamed -> unique(simpleName(type)));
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
