package io.murmuration.spring.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.murmuration.bootstrap.NodeConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys that the libraries on the class path define, by their relaxed names. A path is a list of elements. */
final class KnownKeys {
    static final String MURMURATION = "murmuration";
    static final String PEKKO = "pekko";

    private static final Pattern SEPARATORS = Pattern.compile("[-_.]");

    private final ConfigObject defaults;

    /** The paths of values and empty objects, by their relaxed names and those of the options' variables. */
    private final Map<String, List<String>> leaves = new TreeMap<>();

    KnownKeys() {
        Config reference = ConfigFactory.defaultReferenceUnresolved().resolve();
        ConfigObject own = reference.getObject(MURMURATION);
        for (String section : reference.getObject(MURMURATION).keySet()) {
            if (own.get(section) instanceof ConfigObject object) {
                own = own.withValue(section, withInheritedKeys(section, object, reference));
            }
        }
        defaults = reference.root().withOnlyKey(PEKKO).withValue(MURMURATION, own);
        index(List.of(), defaults);
        NodeConfig.variables().forEach((name, key) -> leaves.put(relaxed(name), List.of(key.split("\\.", -1))));
    }

    /** Pekko reads a dispatcher or plugin with a fallback, so it accepts more keys than its section has. */
    private static ConfigObject withInheritedKeys(String name, ConfigObject section, Config reference) {
        if (section.containsKey("executor")) {
            return section.withFallback(reference.getObject("pekko.actor.default-dispatcher"))
                    .withFallback(reference.getObject("murmuration.elastic").atKey("elastic"));
        }
        String plugin = "pekko.persistence." + name + "-plugin-fallback";
        if (reference.hasPath(plugin)) {
            return section.withFallback(reference.getObject(plugin));
        }
        ConfigObject completed = section;
        for (String key : section.keySet()) {
            if (section.get(key) instanceof ConfigObject nested && nested.containsKey("executor")) {
                completed = completed.withValue(key, withInheritedKeys(key, nested, reference));
            }
        }
        return completed;
    }

    private void index(List<String> path, ConfigValue value) {
        if (value instanceof ConfigObject object && !object.isEmpty()) {
            object.forEach((key, child) -> index(append(path, key), child));
        } else {
            leaves.put(relaxed(String.join("", path)), path);
        }
    }

    static List<String> append(List<String> path, String element) {
        return Stream.concat(path.stream(), Stream.of(element)).toList();
    }

    static String relaxed(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** Spells each element as {@code reference.conf} does, as far as that defines them. */
    List<String> ofProperty(List<String> elements) {
        List<String> path = new ArrayList<>();
        for (String element : elements) {
            String spelled = element;
            if (defaultOf(path) instanceof ConfigObject section && !section.containsKey(element)) {
                spelled = section.keySet().stream()
                        .filter(key -> relaxed(key).equals(relaxed(element)))
                        .findFirst()
                        .orElse(element);
            }
            path.add(spelled);
        }
        return path;
    }

    /** Returns the path that an environment variable names, ending in an index or a map's key if it has one. */
    Optional<List<String>> ofVariable(String name) {
        List<String> whole = leaves.get(relaxed(name));
        if (whole != null) {
            return Optional.of(whole);
        }
        for (int end = name.lastIndexOf('_'); end > 0; end = name.lastIndexOf('_', end - 1)) {
            List<String> path = leaves.get(relaxed(name.substring(0, end)));
            String rest = name.substring(end + 1).toLowerCase(Locale.ROOT).replace('_', '-');
            if (path != null && (kindOf(path) == ValueKind.OBJECT || kindOf(path) == ValueKind.LIST)) {
                return Optional.of(append(path, rest));
            }
        }
        return Optional.empty();
    }

    @Nullable
    ConfigValue defaultOf(List<String> path) {
        ConfigValue value = defaults;
        for (String element : path) {
            value = value instanceof ConfigObject object ? object.get(element) : null;
        }
        return value;
    }

    ValueKind kindOf(List<String> path) {
        return ValueKind.of(path, defaultOf(path));
    }

    /** Whether the path is defined, or is in a map. Any key under {@code pekko} may mean something to an extension. */
    boolean accepts(List<String> path) {
        return path.get(0).equals(PEKKO)
                || defaultOf(path) != null
                || (defaultOf(path.subList(0, path.size() - 1)) instanceof ConfigObject parent && parent.isEmpty());
    }

    /** Returns the key of which the name is probably a misspelling. */
    Optional<String> similarTo(String name) {
        String typed = relaxed(name);
        int editsMax = Math.min(2, (typed.length() - MURMURATION.length()) / 4);
        return leaves.entrySet().stream()
                .filter(leaf -> leaf.getKey().startsWith(MURMURATION))
                .filter(leaf -> Math.abs(leaf.getKey().length() - typed.length()) <= editsMax)
                .filter(leaf -> edits(leaf.getKey(), typed) <= editsMax)
                .min(Comparator.comparingInt(leaf -> edits(leaf.getKey(), typed)))
                .map(leaf -> String.join(".", leaf.getValue()));
    }

    /** The number of insertions, deletions, substitutions and transpositions that turn one text into the other. */
    private static int edits(String from, String to) {
        int[][] cost = new int[from.length() + 1][];
        cost[0] = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 1; i <= from.length(); i++) {
            cost[i] = new int[to.length() + 1];
            cost[i][0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int substituted = cost[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(substituted, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[from.length()][to.length()];
    }
}
