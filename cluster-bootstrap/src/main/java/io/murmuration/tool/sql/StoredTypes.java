package io.murmuration.tool.sql;

import io.murmuration.codec.cbor.Manifest;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.tool.sql.StoredType.Form;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the shapes and migrations of a {@link StoredSchema}. Not thread-safe. */
public final class StoredTypes {
    private static final Map<String, String> OPTIONAL_NUMBERS =
            Map.of("OptionalInt", "int", "OptionalLong", "long", "OptionalDouble", "double");
    private static final Pattern WORD = Pattern.compile("[^\\s:<>,\\[\\]]+");

    private final Map<String, String> shapes;
    private final @Nullable Map<String, Integer> migrations;
    private final Map<String, List<String>> bySimpleName = new HashMap<>();
    private final Map<String, Map<String, StoredType>> parts = new HashMap<>();
    private final Map<String, Boolean> current = new HashMap<>();
    private final Map<String, StoredType> byManifest = new HashMap<>();

    /** Both are by the stored names of classes. Without migrations, the values are known to have the current form. */
    public StoredTypes(Map<String, String> shapes, @Nullable Map<String, Integer> migrations) {
        this.shapes = shapes;
        this.migrations = migrations;
        shapes.keySet()
                .forEach(name -> bySimpleName
                        .computeIfAbsent(simple(name), any -> new ArrayList<>())
                        .add(name));
    }

    static String simple(String name) {
        return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
    }

    /** The type of a whole value. */
    StoredType of(String manifest) {
        return byManifest.computeIfAbsent(manifest, any -> {
            String name = manifest.replaceFirst("[#+<].*", "");
            if (name.startsWith("java.") || name.equals("[B")) {
                return parse(name.equals("[B") ? "byte[]" : manifest.replaceAll("[\\w.$]*[.$]", ""), "");
            }
            return declared(name);
        });
    }

    /** The types that the values of a relation can have, given the type of one. */
    List<StoredType> relativesOf(String name) {
        List<StoredType> all = new ArrayList<>(List.of(of(name)));
        shapes.forEach((family, shape) -> {
            if (shape.startsWith("sealed ")
                    && (family.equals(name) || partsOf(family).containsValue(all.get(0)))) {
                all.addAll(partsOf(family).values());
            }
        });
        all.removeIf(type -> type.form() == Form.SEALED);
        return all;
    }

    private StoredType declared(String name) {
        return switch (shapes.getOrDefault(name, "").split(" ", 2)[0]) {
            case "record", "class" -> StoredType.of(Form.RECORD, name);
            case "sealed" -> StoredType.of(Form.SEALED, name);
            case "enum" -> new StoredType(Form.SCALAR, "String", StoredType.of(Form.UNKNOWN, name), false);
            default -> StoredType.UNKNOWN;
        };
    }

    /** The fields of a record, or the members of a sealed type, by name. */
    Map<String, StoredType> partsOf(String owner) {
        return parts.computeIfAbsent(owner, any -> {
            Map<String, StoredType> found = new LinkedHashMap<>();
            Stream.of(shapes.getOrDefault(owner, "").split(" ", -1)).skip(1).forEach(part -> {
                int colon = part.indexOf(':');
                found.put(colon < 0 ? part : part.substring(0, colon), parse(part.substring(colon + 1), owner));
            });
            return found;
        });
    }

    private StoredType parse(String text, String owner) {
        if (text.endsWith("[]") && !text.equals("byte[]") && !text.equals("char[]")) {
            return new StoredType(Form.LIST, "", parse(text.substring(0, text.length() - 2), owner), false);
        }
        int open = text.indexOf('<');
        String name = open < 0 ? text : text.substring(0, open);
        if (bySimpleName.containsKey(name)) {
            return nearest(bySimpleName.get(name), owner);
        } else if (OPTIONAL_NUMBERS.containsKey(name)) {
            return StoredType.of(Form.SCALAR, OPTIONAL_NUMBERS.get(name)).orMissing();
        } else if (open < 0) {
            return Scalar.named(name) == null ? StoredType.UNKNOWN : StoredType.of(Form.SCALAR, name);
        }
        int comma = lastArgumentIn(text);
        StoredType last = parse(text.substring(Math.max(open, comma) + 1, text.length() - 1), owner);
        return name.equals("Optional")
                ? last.orMissing()
                : new StoredType(comma < 0 ? Form.LIST : Form.MAP, "", last, false);
    }

    /** The position of the comma before the last type argument, or -1. */
    private static int lastArgumentIn(String type) {
        for (int at = type.length() - 1, depth = 0; at > 0; at--) {
            char letter = type.charAt(at);
            depth += letter == '>' ? 1 : letter == '<' ? -1 : 0;
            if (letter == ',' && depth == 1) {
                return at;
            }
        }
        return -1;
    }

    /** Of several classes with one simple name, the one whose full name is most like that of its user. */
    private StoredType nearest(List<String> candidates, String owner) {
        Map<Integer, List<String>> byLikeness = candidates.stream()
                .collect(Collectors.groupingBy(
                        name -> Arrays.mismatch(name.toCharArray(), (owner + "$").toCharArray())));
        List<String> best = Objects.requireNonNull(byLikeness.get(Collections.max(byLikeness.keySet())));
        return best.size() == 1 ? declared(best.get(0)) : StoredType.UNKNOWN;
    }

    /** Whether a value with this manifest has the described form, so that no migration would change it. */
    public boolean isCurrent(String manifest) {
        Map<String, Integer> versions = migrations;
        if (versions == null) {
            return true;
        }
        return current.computeIfAbsent(manifest, any -> {
            Manifest parsed = Manifest.parse(manifest);
            Set<String> reachable = new HashSet<>(parsed.versions().keySet());
            addReachable(parsed.type().replaceFirst("<.*", ""), reachable, new HashSet<>());
            return reachable.stream().allMatch(name -> parsed.versionOf(name) == versions.getOrDefault(name, 1));
        });
    }

    private void addReachable(String name, Set<String> into, Set<String> visited) {
        if (visited.add(name)) {
            into.add(name);
            String shape = shapes.getOrDefault(name, "enum");
            // A shape has only simple names, and a wrong guess would show an old form as the current one.
            WORD.matcher(shape.startsWith("enum") ? "" : shape)
                    .results()
                    .flatMap(word -> bySimpleName.getOrDefault(word.group(), List.of()).stream())
                    .forEach(each -> addReachable(each, into, visited));
        }
    }
}
