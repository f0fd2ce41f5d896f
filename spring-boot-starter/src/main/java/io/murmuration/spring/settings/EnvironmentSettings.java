package io.murmuration.spring.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.actor.node.SettingsCheck;
import io.murmuration.bootstrap.NodeStartException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Reads the properties under {@code murmuration} and {@code pekko} with Spring's rules: the first source that sets a
 * key wins, lists are replaced as a whole, and maps are merged. It does not use Spring's {@code Binder}, which needs a
 * class for the keys and loses their spelling. Errors name a property and its origin, but not its value, which may be a
 * secret.
 */
public final class EnvironmentSettings {
    private static final Pattern PROPERTY = Pattern.compile("(murmuration|pekko)[.\\[].*", Pattern.CASE_INSENSITIVE);
    private static final Pattern VARIABLE = Pattern.compile("(MURMURATION|PEKKO)_.*");
    private static final Pattern ELEMENT = Pattern.compile("\\[([^]]*)]|[^.\\[]+");
    private static final Pattern INDEX = Pattern.compile("\\d{1,6}");
    private static final List<String> ADDRESSES = List.of(KnownKeys.MURMURATION, "addresses");
    private static final String NOT_ADDRESSES = " must be a map, or comma-separated pairs of name=host:port.";
    private static final List<String> DATA_PATHS = List.of(
            "pekko.serialization",
            "pekko.actor.serializers",
            "pekko.actor.serialization-bindings",
            "pekko.actor.serialization-identifiers",
            "pekko.actor.allow-java-serialization",
            "murmuration.feature-level-max");
    private static final List<String> OF_THE_PROCESS = List.of(
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
            "applicationInfo");
    private static final int NO_INDEX = -1;
    private static final Logger LOG = LoggerFactory.getLogger(EnvironmentSettings.class);

    private final ConfigurableEnvironment environment;
    private final Config overrides;
    private final KnownKeys keys = new KnownKeys();
    /** The properties of the first source that sets each key, by their index in a list. */
    private final Map<List<String>, SortedMap<Integer, Property>> found = new LinkedHashMap<>();

    private final List<String> problems = new ArrayList<>();
    private final List<String> ignored = new ArrayList<>();

    private record Property(PropertySource<?> source, String name, Object value) {
        Property with(Object other) {
            return new Property(source, name, other);
        }

        String describe() {
            Origin origin = OriginLookup.getOrigin(source, name);
            return name + " (" + (origin == null ? source.getName() : origin) + ")";
        }
    }

    private EnvironmentSettings(ConfigurableEnvironment environment, Config overrides) {
        this.environment = environment;
        this.overrides = overrides;
    }

    /**
     * Reads the settings that the application has, without any defaults.
     *
     * @param overrides settings that replace the properties, whose placeholders then need not resolve
     * @throws NodeStartException if properties are unknown or malformed; the message lists them all
     */
    public static Config read(ConfigurableEnvironment environment, Config overrides) {
        return read(environment, overrides, name -> true);
    }

    /** Reads only the settings that decide how data is stored. The others may need variables that only a node has. */
    public static Config readForData(ConfigurableEnvironment environment, Config overrides) {
        return read(
                environment,
                DATA_PATHS.stream().map(overrides::withOnlyPath).reduce(ConfigFactory.empty(), Config::withFallback),
                name -> DATA_PATHS.stream()
                        .map(KnownKeys::relaxed)
                        .anyMatch(KnownKeys.relaxed(name.replaceAll("[\\[\\]]", ""))::startsWith));
    }

    /**
     * A setting that changes with the application's own properties. An index's function may read them, so a node must
     * check its indices when they change. It sees the environment and the system properties by itself.
     */
    public static Config digestOfOthers(ConfigurableEnvironment environment) {
        Map<String, String> all = new TreeMap<>();
        environment.getPropertySources().forEach(source -> addOthers(source, all));
        String digest = UUID.nameUUIDFromBytes(all.toString().getBytes(UTF_8)).toString();
        return ConfigFactory.parseMap(Map.of("spring-properties-digest", digest));
    }

    private static void addOthers(PropertySource<?> source, Map<String, String> all) {
        if (source instanceof CompositePropertySource composite) {
            composite.getPropertySources().forEach(part -> addOthers(part, all));
        } else if (source instanceof EnumerablePropertySource<?> listed && !OF_THE_PROCESS.contains(source.getName())) {
            Stream.of(listed.getPropertyNames())
                    .filter(name -> !PROPERTY.matcher(name).matches())
                    .forEach(name -> all.putIfAbsent(name, String.valueOf(listed.getProperty(name))));
        }
    }

    private static Config read(ConfigurableEnvironment environment, Config overrides, Predicate<String> wanted) {
        EnvironmentSettings settings = new EnvironmentSettings(environment, overrides);
        environment.getPropertySources().forEach(source -> settings.scan(source, wanted));
        Config config = settings.toConfig();
        if (!settings.ignored.isEmpty()) {
            LOG.warn("These are not settings of Murmuration and have no effect: {}", settings.ignored);
        }
        if (!settings.problems.isEmpty()) {
            String message = String.join(System.lineSeparator(), settings.problems);
            throw new NodeStartException(message, new IllegalArgumentException(message));
        }
        return config;
    }

    private void scan(PropertySource<?> source, Predicate<String> wanted) {
        if (source instanceof CompositePropertySource composite) {
            composite.getPropertySources().forEach(part -> scan(part, wanted));
        } else if (source instanceof EnumerablePropertySource<?> enumerable) {
            for (String name :
                    Stream.of(enumerable.getPropertyNames()).filter(wanted).toList()) {
                if (VARIABLE.matcher(name).matches()) {
                    addVariable(property(source, name));
                } else if (PROPERTY.matcher(name).matches()) {
                    List<String> elements = ELEMENT.matcher(name)
                            .results()
                            .map(element -> Objects.requireNonNullElse(element.group(1), element.group()))
                            .toList();
                    add(keys.ofProperty(elements), property(source, name));
                }
            }
        }
    }

    private static Property property(PropertySource<?> source, String name) {
        return new Property(source, name, Objects.requireNonNullElse(source.getProperty(name), ""));
    }

    private void addVariable(Property variable) {
        if (variable.name().equals("MURMURATION_BOOTSTRAP")) {
            switch (variable.value().toString()) {
                case "true" -> add(List.of(KnownKeys.MURMURATION, "bootstrap-mode"), variable.with("once"));
                case "false", "" -> {}
                default -> problems.add(variable.describe() + " must be true or false.");
            }
            return;
        }
        // The node reads this variable itself if the key is empty, so that no dump of its configuration shows it.
        boolean secret = variable.name().equals("MURMURATION_ADMIN_TOKEN") && System.getenv(variable.name()) != null;
        Optional<List<String>> path = keys.ofVariable(variable.name());
        if (path.isPresent()) {
            add(path.get(), secret ? variable.with("") : variable);
        } else if (variable.name().startsWith("MURMURATION_")) {
            unknown(List.of(KnownKeys.MURMURATION), variable);
        }
    }

    private void add(List<String> named, Property property) {
        List<String> parent = named.subList(0, named.size() - 1);
        String last = named.get(named.size() - 1);
        boolean inList = INDEX.matcher(last).matches()
                && (keys.kindOf(parent) == ValueKind.LIST || (!parent.isEmpty() && keys.defaultOf(parent) == null));
        List<String> path = inList ? parent : named;
        if (isOverridden(path)) {
            return;
        }
        if (!keys.accepts(path)) {
            unknown(path, property);
        } else if (keys.defaultOf(path) instanceof ConfigObject section) {
            addObject(path, section, property);
        } else if (parent.equals(ADDRESSES) && property.name().endsWith("[0]")) {
            problems.add(property.describe() + NOT_ADDRESSES);
        } else if (!inList && property.name().matches(".*\\[\\d+][.\\[].*")) {
            problems.add(property.describe() + " is in a list of objects; set that list in application.conf.");
        } else {
            SortedMap<Integer, Property> values = found.computeIfAbsent(path, key -> new TreeMap<>());
            if (values.values().stream().allMatch(other -> other.source().equals(property.source()))) {
                values.put(inList ? Integer.parseInt(last) : NO_INDEX, property);
            }
        }
    }

    /** An empty object among the overrides clears a map. */
    private boolean isOverridden(List<String> path) {
        ConfigValue value = overrides.root();
        for (String element : path) {
            value = value instanceof ConfigObject object ? object.get(element) : null;
            if (value instanceof ConfigObject object && object.isEmpty()) {
                return true;
            }
        }
        return value != null && !(value instanceof ConfigObject);
    }

    private void addObject(List<String> path, ConfigObject section, Property property) {
        if (property.value().toString().isEmpty()) {
            return; // An empty section of a YAML file.
        }
        if (!path.equals(ADDRESSES)) {
            problems.add(property.describe() + " is a section and takes no value; set its keys "
                    + new TreeSet<>(section.keySet()) + ".");
            return;
        }
        for (String pair : split(resolve(property))) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                add(KnownKeys.append(path, pair.substring(0, equals)), property.with(pair.substring(equals + 1)));
            } else {
                problems.add(property.describe() + NOT_ADDRESSES);
            }
        }
    }

    /** Other programs may use the prefix in a process's environment, as Kubernetes does for a service of that name. */
    private void unknown(List<String> path, Property property) {
        for (Map.Entry<String, String> former : SettingsCheck.FORMER_KEYS.entrySet()) {
            if (KnownKeys.relaxed(former.getKey()).equals(KnownKeys.relaxed(property.name()))) {
                problems.add(property.describe() + " is no longer a setting. Rename it to " + former.getValue() + ".");
                return;
            }
        }
        String source = property.source().getName();
        boolean shared = source.equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)
                || source.equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        Optional<String> similar = keys.similarTo(property.name().replaceFirst("(\\[\\d+]|_\\d+)$", ""));
        if (shared && similar.isEmpty()) {
            ignored.add(property.name());
            return;
        }
        List<String> defined = path;
        while (keys.defaultOf(defined) == null) {
            defined = defined.subList(0, defined.size() - 1);
        }
        String name = String.join(".", defined);
        String remedy = keys.defaultOf(defined) instanceof ConfigObject section
                ? similar.map(key -> "Did you mean " + key + "?")
                        .orElse(name + " has the keys " + new TreeSet<>(section.keySet()) + ".")
                : "Give " + name
                        + (keys.kindOf(defined) == ValueKind.LIST ? " a list of plain values." : " a single value.");
        problems.add(property.describe() + " is not a setting. " + remedy);
    }

    private Config toConfig() {
        Config config = overrides;
        for (Map.Entry<List<String>, SortedMap<Integer, Property>> setting : found.entrySet()) {
            ConfigValue value = valueOf(setting.getKey(), setting.getValue());
            config = config.withFallback(value.atPath(ConfigUtil.joinPath(setting.getKey())));
        }
        return config;
    }

    private ConfigValue valueOf(List<String> path, SortedMap<Integer, Property> properties) {
        Property first = properties.values().iterator().next();
        Object value;
        if (properties.firstKey() != NO_INDEX) {
            if (properties.lastKey() != properties.size() - 1) {
                problems.add(first.describe() + " is in a list with the indexes " + properties.keySet()
                        + "; give all its elements in one source, from index 0.");
            }
            value = properties.values().stream()
                    .map(element -> resolve(element).toString())
                    .toList();
        } else if (keys.kindOf(path) == ValueKind.LIST) {
            value = split(resolve(first));
        } else {
            ConfigValue byDefault = keys.defaultOf(path);
            if (first.value() instanceof Boolean
                    && path.get(0).equals(KnownKeys.MURMURATION)
                    && byDefault != null
                    && byDefault.unwrapped().equals("")) {
                problems.add(first.describe() + " takes text, but YAML reads its value as a boolean; quote it.");
            }
            value = SpringValues.toHocon(resolve(first), keys.kindOf(path));
        }
        return ConfigValueFactory.fromAnyRef(value, first.describe());
    }

    private Object resolve(Property property) {
        try {
            return property.value() instanceof CharSequence text
                    ? environment.resolveRequiredPlaceholders(text.toString())
                    : property.value();
        } catch (IllegalArgumentException unresolved) {
            problems.add(property.describe() + " has a placeholder that cannot be resolved; set what it refers to.");
            return "";
        }
    }

    private static List<String> split(Object value) {
        Stream<?> elements = value instanceof Collection<?> list
                ? list.stream()
                : Stream.of(value.toString().split(",", -1));
        return value.toString().isBlank()
                ? List.of()
                : elements.map(element -> element.toString().strip()).toList();
    }
}
