package io.murmuration.compatibility.life;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The source files and the {@code application.conf} of a release. In a template, a line that ends with "for each" and
 * the name of a list is repeated for each number in that list, which replaces {@code #}.
 */
record Sources(String mainClass, Map<String, String> files, String aliases, String migrations) {
    private static final String CODEC = "pekko.serialization.jackson.murmuration-cbor.";
    private static final String FIRST_PACKAGE = "com.example.life0";
    private static final Pattern REPEATED = Pattern.compile("(?m)^(.*) // for each (\\w+)$");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    static Sources of(Release release) {
        Map<String, String> files = new TreeMap<>();
        List.of("Shop", "Customers", "Product", "Card").forEach(name -> files.put(name, fill(template(name), release)));
        files.put("Price" + release.renames, fill(template("Price"), release));
        for (int kind : release.vouchers.keySet()) {
            files.put("Voucher" + kind, fill(template("Voucher").replace("${n}", "" + kind), release));
        }
        String aliases = "";
        if (release.moves > 0 && release.packageAlias) {
            aliases += entry("aliases", "${package}.*", FIRST_PACKAGE + ".*");
        }
        if (release.renames > 0) {
            aliases += entry("aliases", "${package}.${Price}", FIRST_PACKAGE + ".Price0")
                    + entry("aliases", "${package}.${Price}#${amount}", "amount${form}")
                    + entry("aliases", "${package}.${Price}$Currency#${HOME}", "HOME0");
        }
        String migrations = release.readsUpTo > 1
                ? entry("migrations", "${package}.${Price}", "${package}.${Price}$Migration")
                : "";
        return new Sources(fill("${package}.Shop", release), files, fill(aliases, release), fill(migrations, release));
    }

    String configuration() {
        return aliases + migrations;
    }

    private static String entry(String section, String key, String value) {
        return CODEC + section + ".\"" + key + "\" = \"" + value + "\"\n";
    }

    static String fill(String template, Release release) {
        Map<String, Collection<Integer>> lists = Map.of(
                "tag", IntStream.rangeClosed(1, release.tags).boxed().toList(),
                "currency", IntStream.rangeClosed(1, release.currencies).boxed().toList(),
                "structure", release.structures,
                "voucher", release.vouchers.keySet());
        Map<String, Object> values = Map.of(
                "package",
                "com.example.life" + release.moves,
                "Price",
                "Price" + release.renames,
                "HOME",
                "HOME" + release.renames,
                "amount",
                release.renames == 0 ? "amount" + release.form : "sum" + release.renames,
                "number",
                release.wide ? "long" : "int",
                "form",
                release.form,
                "migratesTo",
                release.migratesTo,
                "readsUpTo",
                release.readsUpTo);
        String filled = VARIABLE.matcher(template)
                .replaceAll(name -> values.get(name.group(1)).toString());
        return REPEATED.matcher(filled)
                .replaceAll(line -> lists.get(line.group(2)).stream()
                        .map(number -> line.group(1).replace("#", number.toString()))
                        .collect(Collectors.joining("\n")));
    }

    /** A price as a file for that release has it. */
    static String json(Application.Money price, Release release) {
        String tag = price.tag() == 0 ? "" : "\"tag" + price.tag() + "\": \"set\", ";
        String currency = price.currency() == 0 ? "${HOME}" : "FOREIGN" + price.currency();
        int amount = price.cents() + 1000 * release.form;
        return fill("{%s\"${amount}\": %d, \"currency\": \"%s\"}".formatted(tag, amount, currency), release);
    }

    private static String template(String name) {
        try (InputStream in = Sources.class.getResourceAsStream("/life/" + name + ".template")) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
