package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.murmuration.GroupSettings;
import io.murmuration.machine.internal.HeldWork;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a node's configuration from these sources, in order of precedence:
 *
 * <ol>
 *   <li>command-line options;
 *   <li>system properties;
 *   <li>the application's {@code application.conf};
 *   <li>the environment, which has a variable for each option: {@code MURMURATION_DATA_DIR} for {@code --data-dir};
 *   <li>this module's {@code murmuration-node.conf};
 *   <li>the libraries' {@code reference.conf}.
 * </ol>
 *
 * <p>The node's listen address and cluster role are derived from {@code murmuration.node} and
 * {@code murmuration.addresses}. So are the cluster's seed nodes and the address of Pekko Management, unless one of the
 * first four sources sets them. With discovery, the settings of Pekko Cluster Bootstrap are derived instead of seed
 * nodes. A warning is logged for each environment variable that {@code application.conf} overrides. No source overrides
 * {@code MURMURATION_BOOTSTRAP=true}, which is set for the first start only.
 */
public final class NodeConfig {
    private static final Logger LOG = LoggerFactory.getLogger(NodeConfig.class);

    private static final String NODE = "murmuration.node";
    private static final String MEMBERS = "murmuration.members";
    private static final String BOOTSTRAP_MODE = "murmuration.bootstrap-mode";
    private static final String ADDRESSES = "murmuration.addresses";
    private static final String ROLES = "pekko.cluster.roles";
    private static final String DERIVED = "derived from " + ADDRESSES;
    private static final Map<String, String> KEYS = new TreeMap<>(Map.ofEntries(
            Map.entry("--node", NODE),
            Map.entry("--members", MEMBERS),
            Map.entry("--addresses", ADDRESSES),
            Map.entry("--data-dir", "murmuration.data-dir"),
            Map.entry("--zone", "murmuration.sharding.zone"),
            Map.entry("--hold", HeldWork.KEY),
            Map.entry("--advertise", ListenConfig.ADVERTISE),
            Map.entry("--bind", ListenConfig.BIND),
            Map.entry("--discovery", DiscoveryConfig.METHOD),
            Map.entry("--discovery-service", DiscoveryConfig.SERVICE),
            Map.entry("--contact-points", DiscoveryConfig.CONTACT_POINTS),
            Map.entry("--tls-certificate", "murmuration.tls.certificate"),
            Map.entry("--tls-key", "murmuration.tls.key"),
            Map.entry("--tls-ca", "murmuration.tls.ca"),
            Map.entry("--read-only-ca", "murmuration.admin.read-only-ca"),
            Map.entry("--tokens-file", "murmuration.admin.tokens-file")));

    /** A valid node name. Names are used in file names, actor paths, roles and HOCON keys. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /** A bracketed IPv6 address, or a list that begins with one, which must not be parsed as a HOCON list. */
    private static final Pattern IPV6 = Pattern.compile("\\[[\\p{XDigit}.]*:[\\p{XDigit}:.]*](:\\d+)?(\\s*,.*)?");

    private NodeConfig() {}

    /**
     * Reads the configuration of this process.
     *
     * @param options {@code --node n1}, {@code --members n1,n2,n3}, {@code --addresses n1=host:port,n2=host:port},
     *     {@code --data-dir DIR}, {@code --zone ZONE}, {@code --bootstrap} (for {@code murmuration.bootstrap-mode =
     *     once}), {@code --advertise HOST[:PORT]}, {@code --bind HOST[:PORT]}, {@code --discovery METHOD},
     *     {@code --discovery-service NAME}, {@code --contact-points host:port,host:port}, {@code --tls-certificate
     *     PEM}, {@code --tls-key PEM}, {@code --tls-ca PEM}, {@code --read-only-ca PEM}, {@code --tokens-file FILE},
     *     {@code --hold timers,effects,projections}, and {@code -Dkey=value} for any other key; later options override
     *     earlier ones
     * @return the complete configuration
     * @throws NodeStartException if an option is unknown, or a value is missing or invalid; the message gives the
     *     remedy
     */
    public static Config load(String... options) {
        return load(System.getenv(), options);
    }

    static Config load(Map<String, String> environment, String... options) {
        return complete(
                environment,
                () -> firstStart(environment)
                        .withFallback(fromOptions(options))
                        .withFallback(expanded(ConfigFactory.defaultOverrides(), "system properties")));
    }

    /**
     * Completes the settings of a framework that reads the command line, system properties and environment itself. They
     * replace the options, the {@link #variables}, and the system properties under {@code murmuration} and
     * {@code pekko}. The other sources and the derived settings apply as in {@link #load}.
     *
     * @param settings override {@code application.conf}
     * @return the complete configuration
     * @throws NodeStartException if a value is missing or invalid; the message gives the remedy
     */
    public static Config from(Config settings) {
        return complete(
                Map.of(),
                () -> expanded(settings, "the settings")
                        .withFallback(ConfigFactory.defaultOverrides()
                                .withoutPath("murmuration")
                                .withoutPath("pekko")));
    }

    /**
     * {@return the key that each option's environment variable sets, by the variable's name} It omits
     * {@code MURMURATION_BOOTSTRAP}, whose value is not that of a key.
     */
    public static Map<String, String> variables() {
        return KEYS.keySet().stream().collect(Collectors.toUnmodifiableMap(NodeConfig::variable, KEYS::get));
    }

    private static Config complete(Map<String, String> environment, Supplier<Config> overrides) {
        ConfigFactory.invalidateCaches();
        try {
            ClassPathCheck.requireUsable();
            Config explicit = overrides.get();
            Config variables = fromEnvironment(environment);
            Config own = explicit.withFallback(expanded(ConfigFactory.defaultApplication(), "application.conf"))
                    .withFallback(variables);
            Config defaults = ConfigFactory.parseResources("murmuration-node.conf")
                    .withFallback(ConfigFactory.defaultReferenceUnresolved());
            Config all = own.withFallback(defaults).resolve();
            warnOfOverriddenVariables(variables.resolveWith(all), explicit, all);
            Config alone = alone(all);
            GroupSettings settings = GroupSettings.from(alone.withFallback(all));
            requireNames(settings);
            Map<String, String> addresses = addresses(all);
            ListenConfig listen = new ListenConfig(all, addresses.get(settings.node()));
            DiscoveryConfig discovery = new DiscoveryConfig(all);
            List<String> seeds = discovery.enabled() ? List.of() : all.getStringList(MEMBERS);
            return hard(settings, addresses, all, discovery.enabled())
                    .withFallback(listen.overrides())
                    .withFallback(discovery.overrides())
                    .withFallback(alone)
                    .withFallback(own)
                    .withFallback(soft(settings.node(), seeds, addresses))
                    .withFallback(listen.defaults())
                    .withFallback(discovery.defaults())
                    .withFallback(defaults)
                    .resolve();
        } catch (ConfigException | IllegalArgumentException unusable) {
            throw new NodeStartException(
                    "The configuration of this node cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Finds the keys under {@code murmuration} that no library on the class path defines. They have no effect, and most
     * are typos: a node with a misspelled {@code data-dir} would silently use another directory.
     *
     * @param all the complete configuration
     * @return their paths, sorted
     */
    static List<String> unknownKeys(Config all) {
        Config known = ConfigFactory.defaultReferenceUnresolved().resolve(); // without system properties
        return Stream.of(
                        "murmuration",
                        "murmuration.links",
                        "murmuration.batching",
                        "murmuration.waiters",
                        "murmuration.elastic",
                        "murmuration.entities",
                        "murmuration.metrics",
                        "murmuration.admin",
                        "murmuration.sharding",
                        "murmuration.bootstrap",
                        "murmuration.bootstrap.discovery")
                .flatMap(path -> all.getObject(path).keySet().stream()
                        .filter(key -> !known.getObject(path).containsKey(key))
                        .map(key -> path + "." + key))
                .sorted()
                .toList();
    }

    /** Operators expect the environment to override a file in the jar, and would not notice that it does not. */
    private static void warnOfOverriddenVariables(Config variables, Config explicit, Config all) {
        KEYS.forEach((option, key) -> {
            for (Map.Entry<String, ConfigValue> set :
                    variables.withOnlyPath(key).entrySet()) {
                String path = set.getKey();
                if (!all.hasPath(path) || !explicit.withOnlyPath(path).root().isEmpty()) {
                    continue;
                }
                ConfigValue effective = all.getValue(path);
                String wanted = String.valueOf(set.getValue().unwrapped());
                if (!wanted.equals(String.valueOf(effective.unwrapped()))) {
                    LOG.warn(
                            "{} sets {} to {}, but application.conf overrides it with {} ({}). Remove the key from that"
                                    + " file, or pass {}.",
                            variable(option),
                            path,
                            wanted,
                            effective.unwrapped(),
                            effective.origin().description(),
                            option);
                }
            }
        });
    }

    private static String variable(String option) {
        return "MURMURATION_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Defaults the members of a node without storage to its own name, as for any client. It bootstraps no group. */
    private static Config alone(Config all) {
        boolean hasStorage = all.getBoolean("murmuration.bootstrap.storage");
        return hasStorage || !all.getStringList(MEMBERS).isEmpty()
                ? ConfigFactory.empty()
                : single(MEMBERS, List.of(all.getString(NODE)), "the node itself");
    }

    /** Returns derived settings that override all sources, so that the node listens where the others expect it. */
    private static Config hard(GroupSettings settings, Map<String, String> addresses, Config all, boolean discovers) {
        List<String> roles = new ArrayList<>(all.getStringList(ROLES));
        roles.add("murmuration-node-" + settings.node());
        Config hard = single(ROLES, roles, "derived from " + NODE);
        String address = addresses.get(settings.node());
        if (addresses.isEmpty() || (address == null && discovers)) {
            return hard;
        }
        if (address == null) {
            throw new IllegalArgumentException(ADDRESSES + " lists " + addresses.keySet() + ", but not this node, \""
                    + settings.node() + "\"; add its host:port, or correct " + NODE + ".");
        }
        return hard.withFallback(single("pekko.remote.artery.canonical.hostname", host(address), DERIVED))
                .withFallback(single("pekko.remote.artery.canonical.port", port(address), DERIVED));
    }

    /** Returns derived settings that the application may override. */
    private static Config soft(String node, List<String> members, Map<String, String> addresses) {
        List<String> seeds = new ArrayList<>();
        for (String member : members) {
            String address = addresses.get(member);
            if (address != null) {
                seeds.add("pekko://" + MurmurationNode.SYSTEM + "@" + address);
            }
        }
        Config soft = single("pekko.cluster.seed-nodes", seeds, DERIVED);
        String address = addresses.get(node);
        return address == null
                ? soft
                : soft.withFallback(single("pekko.management.http.hostname", host(address), DERIVED));
    }

    private static void requireNames(GroupSettings settings) {
        List<String> names = new ArrayList<>(settings.initialMembers());
        names.add(settings.node());
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("The node name \"" + name
                        + "\" is invalid; use 1 to 64 letters, digits, hyphens and underscores.");
            }
        }
    }

    private static Map<String, String> addresses(Config all) {
        Map<String, String> addresses = new TreeMap<>();
        Map<String, String> nodes = new HashMap<>();
        all.getObject(ADDRESSES).forEach((node, value) -> {
            String address = String.valueOf(value.unwrapped());
            int colon = address.lastIndexOf(':');
            String port = address.substring(colon + 1);
            boolean bare = address.indexOf(':') < colon && !address.startsWith("[");
            if (colon <= 0 || bare || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
                throw new IllegalArgumentException("The address of " + node + " is \"" + address
                        + "\"; it must be host:port, for example \"10.0.0.1:25520\" or \"[2001:db8::1]:25520\".");
            }
            if (!isHost(address)) {
                throw new IllegalArgumentException("The address of " + node + " is \"" + address
                        + "\", which has an invalid host name; use only letters, digits, hyphens and dots, and no"
                        + " underscores.");
            }
            String other = nodes.put(address, node);
            if (other != null) {
                throw new IllegalArgumentException(
                        other + " and " + node + " both have the address " + address + "; each node needs its own.");
            }
            addresses.put(node, address);
        });
        return addresses;
    }

    /** Pekko addresses are URIs, and Pekko fails silently on a host that is not valid in a URI. */
    private static boolean isHost(String address) {
        try {
            return new URI("pekko://" + MurmurationNode.SYSTEM + "@" + address).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    static String usage() {
        StringBuilder text = new StringBuilder("Each of these options takes a value, and overrides a setting:\n");
        KEYS.forEach((option, key) -> text.append(String.format(Locale.ROOT, "  %-20s %s\n", option, key)));
        return text + "-Dkey=value overrides any other. Add --bootstrap to the first start of the first member only.\n";
    }

    private static Config fromOptions(String... options) {
        Config config = ConfigFactory.empty();
        for (int i = 0; i < options.length; i++) {
            String option = options[i];
            String key = KEYS.get(option);
            int equals = option.indexOf('=');
            if (option.equals("--bootstrap")) {
                config = value(BOOTSTRAP_MODE, "once", option).withFallback(config);
            } else if (option.startsWith("-D") && equals > 2) {
                config = value(option.substring(2, equals), option.substring(equals + 1), option.substring(0, equals))
                        .withFallback(config);
            } else if (key == null) {
                throw new IllegalArgumentException("The option \"" + option + "\" is unknown; the options are "
                        + String.join(", ", KEYS.keySet()) + ", --bootstrap and -Dkey=value.");
            } else if (i + 1 == options.length) {
                throw new IllegalArgumentException("The option " + option + " needs a value.");
            } else {
                i++;
                config = value(key, options[i], option).withFallback(config);
            }
        }
        return config;
    }

    private static Config fromEnvironment(Map<String, String> environment) {
        Config config = ConfigFactory.empty();
        for (Map.Entry<String, String> key : KEYS.entrySet()) {
            String name = variable(key.getKey());
            String value = environment.get(name);
            if (value != null) {
                config = value(key.getValue(), value, name).withFallback(config);
            }
        }
        return config;
    }

    private static Config firstStart(Map<String, String> environment) {
        String name = variable("--bootstrap");
        String value = environment.getOrDefault(name, "");
        return switch (value) {
            case "true" -> value(BOOTSTRAP_MODE, "once", name);
            case "false", "" -> ConfigFactory.empty();
            default -> throw new IllegalArgumentException(name + " is \"" + value + "\"; it must be true or false.");
        };
    }

    /** Expands lists and addresses that are given as one string, as they must be in a system property. */
    private static Config expanded(Config layer, String source) {
        Config config = layer;
        for (String key : List.of(MEMBERS, ADDRESSES, DiscoveryConfig.CONTACT_POINTS)) {
            if (layer.isResolved() && layer.hasPath(key) && layer.getValue(key).valueType() == ConfigValueType.STRING) {
                config = value(key, layer.getString(key), source).withFallback(config.withoutPath(key));
            }
        }
        return config;
    }

    private static Config value(String key, String value, String source) {
        // Other values are not parsed as HOCON, where "//" in a path would begin a comment.
        if ((value.startsWith("[") || value.startsWith("{"))
                && !IPV6.matcher(value).matches()) {
            return ConfigFactory.parseString(key + " = " + value);
        }
        return switch (key) {
            case MEMBERS -> single(key, List.of(value.strip().split("\\s*,\\s*", -1)), source);
            case DiscoveryConfig.CONTACT_POINTS ->
                single(key, value.isBlank() ? List.of() : List.of(value.strip().split("\\s*,\\s*", -1)), source);
            case ADDRESSES -> addresses(value, source);
            default -> single(key, value, source);
        };
    }

    private static Config addresses(String value, String source) {
        Config config = ConfigFactory.empty();
        for (String pair : value.strip().split("\\s*,\\s*", -1)) {
            int equals = pair.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(source + " has \"" + pair
                        + "\"; it must be name=host:port, or a comma-separated list of such pairs.");
            }
            String key = ConfigUtil.joinPath("murmuration", "addresses", pair.substring(0, equals));
            config = single(key, pair.substring(equals + 1), source).withFallback(config);
        }
        return config;
    }

    private static Config single(String key, Object value, String source) {
        return ConfigFactory.empty().withValue(key, ConfigValueFactory.fromAnyRef(value, source));
    }
}
