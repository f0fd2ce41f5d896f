package io.murmuration.spring.settings;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.murmuration.codec.cbor.Parsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes {@code spring-configuration-metadata.json}, from which IDEs complete and explain properties. The build runs
 * it, so the keys, defaults and comments are always those of the {@code reference.conf} files.
 */
public final class SettingsMetadata {
    private static final ObjectMapper JSON = new ObjectMapper(Parsers.json());

    private SettingsMetadata() {}

    /** Writes the file that the only argument names. */
    public static void main(String[] arguments) throws IOException {
        ConfigObject reference = ConfigFactory.parseResources("reference.conf")
                .withOnlyPath(KnownKeys.MURMURATION)
                .resolve(ConfigResolveOptions.noSystem())
                .getObject(KnownKeys.MURMURATION);
        ObjectNode metadata = JSON.createObjectNode();
        ArrayNode properties = metadata.putArray("properties");
        describe(List.of(KnownKeys.MURMURATION), reference, "", properties);
        properties
                .addObject()
                .put("name", "management.health.murmuration.enabled")
                .put("type", Boolean.class.getName())
                .put("description", "Whether to enable the health indicator of the node.")
                .put("defaultValue", true);
        Files.writeString(Path.of(arguments[0]), metadata.toPrettyString());
    }

    /** A key without a comment gets that of its section. */
    private static void describe(List<String> path, ConfigValue value, String inherited, ArrayNode properties) {
        String own = value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
        String description = own.isEmpty() ? inherited : own;
        if (value instanceof ConfigObject section && !section.isEmpty()) {
            new TreeMap<>(section)
                    .forEach((key, child) -> describe(
                            KnownKeys.append(path, key), child, path.size() == 1 ? "" : description, properties));
            return;
        }
        ValueKind kind = ValueKind.of(path, value);
        ObjectNode property = properties.addObject().put("name", String.join(".", path));
        String type = javaType(kind, value, own);
        property.put("type", type).put("description", description);
        Object byDefault = value.unwrapped();
        if (type.equals(Boolean.class.getName())) {
            property.put("defaultValue", byDefault.equals("on") || byDefault.equals(true));
        } else if (kind == ValueKind.SIZE || kind == ValueKind.DURATION) {
            property.put("defaultValue", byDefault.toString().replace(" ", "").replace("iB", "B"));
        } else if (kind != ValueKind.OBJECT) {
            property.set("defaultValue", JSON.valueToTree(byDefault));
        }
    }

    /** A key that takes either off or a value is text, or an IDE would mark one of the two as an error. */
    private static String javaType(ValueKind kind, ConfigValue value, String comment) {
        return switch (kind) {
            case LIST -> "java.util.List<java.lang.String>";
            case OBJECT -> "java.util.Map<java.lang.String,java.lang.String>";
            case SIZE -> "org.springframework.util.unit.DataSize";
            case DURATION -> comment.matches(".*\\boff\\b.*") ? "java.lang.String" : "java.time.Duration";
            case NUMBER ->
                value.render(ConfigRenderOptions.concise()).contains(".") ? "java.lang.Double" : "java.lang.Integer";
            case SWITCH -> comment.contains("off, or") ? "java.lang.String" : "java.lang.Boolean";
            case TEXT -> "java.lang.String";
        };
    }
}
