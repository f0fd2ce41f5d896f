package io.murmuration.compatibility.life.verdict;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.compatibility.life.Builds;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The source and the configuration of one release. In the template, a line that ends with "if" and some places or
 * features is kept if any of them applies, and one that ends with "unless" if none does.
 *
 * @param name that of the group or service, and of its package; it is no prefix of another
 */
record Program(String name, Edit edit, Form form) {
    private static final String CODEC = "pekko.serialization.jackson.murmuration-cbor.";
    private static final Pattern CONDITION = Pattern.compile("(?m)^(.*) // (if|unless) ([A-Z_ ]+)$");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    String mainClass() {
        return "com.example." + name + ".App";
    }

    /** Whether the group is its own, or belongs to its service. */
    boolean owns(String group) {
        return group.startsWith(name);
    }

    /** Returns the directory of its classes and its {@code application.conf}. */
    Path compile(Builds builds) {
        try (InputStream in = Program.class.getResourceAsStream("/life/Edited.template")) {
            Path classes = builds.compile(Map.of("App", fill(new String(in.readAllBytes(), UTF_8))));
            Files.writeString(classes.resolve("application.conf"), configuration());
            return classes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String configuration() {
        String setting = form.setting.isEmpty() ? "" : CODEC + form.setting + "\n";
        String migration = migrates() ? CODEC + "migrations.\"@" + form.name + "\" = \"@Migration\"\n" : "";
        return (setting + migration).replace("@", mainClass() + "$");
    }

    boolean isIndexed() {
        return edit.place() == Place.INDEX || form.has(Form.Feature.INDEXED);
    }

    private boolean migrates() {
        return form.writesVersion > 1 || !form.migration.isEmpty();
    }

    private String fill(String template) {
        Place place = edit.place();
        Set<String> words = new HashSet<>(List.of(place.name(), edit.sharded() ? "SHARDED" : "GROUP"));
        form.features.forEach(feature -> words.add(feature.name()));
        if (isIndexed()) {
            words.add(Form.Feature.INDEXED.name());
        }
        String chosen = CONDITION.matcher(template).replaceAll(line -> {
            boolean applies = List.of(line.group(3).split(" ", -1)).stream().anyMatch(words::contains);
            return applies == line.group(2).equals("if") ? "$1" : "";
        });
        Map<String, String> values = Map.of(
                "package",
                "com.example." + name,
                "name",
                name,
                "types",
                types(),
                "Stored",
                stored(),
                "make",
                make(),
                "amount",
                form.bare ? form.amount : "it.total()",
                "Entity",
                place == Place.ENTITY || place == Place.INITIAL ? stored() : "Plain",
                "Reply",
                place == Place.REPLY ? stored() : "Long",
                "Definition",
                edit.sharded() ? "ShardedGroup" : "Group");
        return VARIABLE.matcher(chosen).replaceAll(found -> Matcher.quoteReplacement(values.get(found.group(1))));
    }

    private boolean isNested() {
        return edit.nesting() != Nesting.TOP;
    }

    private boolean carriesKey() {
        return edit.place() == Place.COMMAND || edit.place() == Place.TIMER;
    }

    private String stored() {
        return form.bare ? form.fields : isNested() ? "Outer" : form.name;
    }

    private String make() {
        if (form.bare) {
            return form.arguments;
        }
        String arguments = isNested()
                ? edit.nesting().wrap.formatted("new " + form.name + "(" + form.arguments + ")")
                : form.arguments;
        return "new " + stored() + "(" + (carriesKey() ? "key, " : "") + arguments + ")";
    }

    private String types() {
        if (form.bare) {
            return "";
        }
        StringBuilder types = new StringBuilder(form.types + "\n");
        types.append(record(form.name, form.fields, form.checks, form.amount));
        if (isNested()) {
            Nesting nesting = edit.nesting();
            types.append(
                    record("Outer", nesting.type.formatted(form.name) + " inner", "", nesting.unwrap + ".total()"));
        }
        if (edit.nesting() == Nesting.SEALED) {
            types.append("sealed interface Holder {} record Held(" + form.name + " held) implements Holder {}\n");
        }
        return types + (migrates() ? """
            public static class Migration extends JacksonMigration {
                public int currentVersion() { return %d; }
                public int supportedForwardVersion() { return 2; }
                public JsonNode transform(int from, JsonNode json) {
                    ObjectNode old = (ObjectNode) json;
                    %s
                    return old;
                }
            }
            """.formatted(form.writesVersion, form.migration) : "");
    }

    private String record(String type, String fields, String checks, String amount) {
        boolean command = type.equals(stored()) && edit.place().isCommand();
        return "record %s(%s) %s { %s { %s } long total() { return %s; } %s }\n"
                .formatted(
                        type,
                        command && carriesKey() ? "String key, " + fields : fields,
                        command ? "implements Change, Command<Long>" : "",
                        type,
                        checks,
                        amount,
                        command && !carriesKey() ? "public String key() { return \"k\" + total() % EXTRA; }" : "");
    }
}
