package io.murmuration.compatibility.release;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the settings, metrics, commands, options and routes from the tables of a manual. Other tests generate the first
 * four from the code, and {@code HttpMethodsTest} requests the routes.
 */
final class ReferenceNames {
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| (.*?) \\|");
    private static final Pattern OPTION = Pattern.compile("(?<!\\S)--?[a-z][\\w-]*");

    private ReferenceNames() {}

    static Set<Name> of(Manual manual) throws IOException {
        Set<Name> names = new LinkedHashSet<>();
        listedIn(manual.page("reference/settings.md")).forEach(key -> names.add(new Name("setting", key)));
        listedIn(manual.page("reference/metrics.md")).forEach(metric -> names.add(new Name("metric", metric)));
        names.addAll(commands(manual.page("reference/cli.md")));
        for (String page : manual.pages()) {
            for (String table : page.split("\n\n", -1)) {
                names.addAll(routes(table));
            }
        }
        return names;
    }

    private static List<Name> commands(String page) {
        List<Name> names = new ArrayList<>();
        List<String> shared = List.of();
        for (String section : page.split("\n#{2,} ", -1)) {
            String title = section.lines().findFirst().orElseThrow();
            List<String> options = new ArrayList<>(OPTION.matcher(String.join(" ", listedIn(section)))
                    .results()
                    .map(option -> option.group())
                    .toList());
            options.forEach(option -> names.add(new Name("option", option)));
            if (title.equals("Connection options")) {
                shared = options;
            } else if (section.contains("\nmurmuration " + title)) {
                options.addAll(section.contains("(#connection-options)") ? shared : List.of());
                names.add(new Name("command", title));
                options.forEach(option -> names.add(new Name("option", title, option)));
            }
        }
        return names;
    }

    /** A table's heading may name the method. In a row, {@code .../b} is a sibling of the path before it. */
    private static List<Name> routes(String table) {
        List<Name> names = new ArrayList<>();
        String method = table.startsWith("| POST |") ? "POST" : "GET";
        String path = "";
        for (String span : listedIn(table)) {
            if (span.startsWith("/") || span.startsWith(".../")) {
                String end = span.replaceFirst("^\\.{3}", "");
                path = span.equals(end) ? span : path.replaceFirst(end.replaceAll("/[^/]+", "/[^/]+") + "$", "") + end;
                names.add(new Name("route", method, path));
            }
        }
        return names;
    }

    /** The code spans in the first column of each table. */
    private static List<String> listedIn(String text) {
        return FIRST_CELL
                .matcher(text)
                .results()
                .flatMap(cell -> Manual.spans(cell.group(1)).stream())
                .toList();
    }
}
