package io.murmuration.actor.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import io.murmuration.GroupSettings;
import io.murmuration.actor.transport.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Checks the settings that only an actor, a thread pool or a plugin reads. There, an invalid value would fail long
 * after the start, or silently. Code that reads a setting on the thread that starts a group checks its range itself.
 *
 * <p>All methods throw an {@link IllegalArgumentException} that names the key and its valid values. They skip absent
 * keys, which belong to a module that is not on the class path.
 */
public final class SettingsCheck {
    /** The valid values of a key. The test may also refuse a value by throwing a {@link ConfigException}. */
    private record Rule(String valid, BiPredicate<Config, String> test) {}

    /** Former keys with their current names. Ignoring one, like any unknown key, would restore an unsafe default. */
    public static final Map<String, String> FORMER_KEYS = Map.of(
            "murmuration.found", "murmuration.bootstrap-mode",
            "murmuration.gather-from-groups", "murmuration.batching.min-busy-groups");

    private static final Rule SWITCH = readable("on or off", Config::getBoolean);
    private static final Rule INTEGER = readable("a whole number", Config::getInt);
    private static final Rule DURATION = readable("a duration, such as 10s", Config::getDuration);
    private static final Rule LIST = readable("a list of strings, such as [\"a\", \"b\"]", Config::getStringList);
    private static final Rule SIZE =
            new Rule("a size that is not negative, such as 64 MiB", (config, key) -> config.getBytes(key) >= 0);
    private static final Rule NOT_NEGATIVE = new Rule(
            "a duration of 0 or more, such as 25ms",
            (config, key) -> !config.getDuration(key).isNegative());
    private static final Rule POSITIVE = new Rule(
            "a positive duration, such as 10s",
            (config, key) -> config.getDuration(key).compareTo(Duration.ZERO) > 0);
    private static final Rule PORT = new Rule(
            "a port from 0 to 65535",
            (config, key) -> config.getString(key).matches("\\d{1,5}") && config.getInt(key) <= 65_535);
    private static final Rule ADDRESS = new Rule(
            "host:port, for example \"10.0.0.1:25520\"", (config, key) -> HostPort.isValid(config.getString(key)));
    private static final Rule REPLAY_MODE = new Rule(
            "fail, warn, repair-by-discard-old or off",
            (config, key) -> Set.of("fail", "warn", "repair-by-discard-old", "off")
                    .contains(config.getString(key).toLowerCase(Locale.ROOT)));

    /** By their path below {@code murmuration}. */
    private static final Map<String, Rule> NODE = Map.ofEntries(
            Map.entry("addresses", readable("an object, such as { n1 = \"10.0.0.1:25520\" }", Config::getObject)),
            Map.entry("election-timeout", DURATION),
            Map.entry("reset-silent-connections", SWITCH),
            Map.entry("links.enabled", SWITCH),
            Map.entry("links.port", PORT),
            Map.entry("links.bind-port", or("", PORT)),
            Map.entry("accept-changed-replay", LIST),
            Map.entry("accept-missing-hashes", LIST),
            Map.entry("accept-dropped-fields", LIST),
            Map.entry("disk-reserve-bytes", SIZE),
            Map.entry("entities.key-bytes-max", SIZE),
            Map.entry("waiters.max", INTEGER),
            Map.entry("waiters.bytes-max", SIZE),
            Map.entry("waiters.cpu-percent", INTEGER),
            Map.entry("metrics.enabled", SWITCH),
            Map.entry("journal.queue-bytes", SIZE),
            Map.entry(
                    "journal.segment-bytes",
                    new Rule(
                            "1 byte to 1 GiB",
                            (config, key) -> config.getBytes(key) >= 1 && config.getBytes(key) <= 1 << 30)),
            Map.entry("journal.replay-filter.mode", REPLAY_MODE),
            Map.entry("journal.recovery-event-timeout", POSITIVE));

    /** By their path in any of the {@link #sections}. Pekko gives a meaning to a throughput or deadline below 1. */
    private static final Map<String, Rule> SECTION = Map.ofEntries(
            Map.entry("throughput", INTEGER),
            Map.entry("throughput-deadline-time", DURATION),
            Map.entry("fork-join-executor.parallelism-min", INTEGER),
            Map.entry("fork-join-executor.parallelism-factor", factor()),
            Map.entry("fork-join-executor.parallelism-max", atLeast(1)),
            Map.entry("loops.parallelism-min", INTEGER),
            Map.entry("loops.parallelism-factor", factor()),
            Map.entry("loops.parallelism-max", atLeast(1)),
            Map.entry("loops.turn-max", NOT_NEGATIVE),
            Map.entry("thread-pool-executor.fixed-pool-size", or("off", atLeast(1))),
            Map.entry("thread-pool-executor.allow-core-timeout", SWITCH),
            Map.entry("thread-pool-executor.keep-alive-time", keepAlive()),
            Map.entry("elastic.check-interval", POSITIVE),
            Map.entry("elastic.busy-timeout", or("off", NOT_NEGATIVE)),
            Map.entry("elastic.threads-max", atLeast(0)),
            Map.entry(
                    "elastic.sized-by",
                    new Rule(
                            "fork-join-executor or thread-pool-executor",
                            (config, key) -> config.getString(key).matches("(fork-join|thread-pool)-executor"))),
            Map.entry("circuit-breaker.max-failures", atLeast(0)),
            Map.entry("circuit-breaker.call-timeout", NOT_NEGATIVE),
            Map.entry("circuit-breaker.reset-timeout", NOT_NEGATIVE));

    private static final List<String> DISPATCHERS = Stream.of(
                    "loops",
                    "callers-dispatcher",
                    "disk-space-dispatcher",
                    "effects-dispatcher",
                    "entities.fold-dispatcher",
                    "entities.hash-dispatcher",
                    "entities.io-dispatcher",
                    "lookup-dispatcher",
                    "machine-dispatcher",
                    "node-dispatcher",
                    "remoting-dispatcher",
                    "snapshot-dispatcher",
                    "storage-dispatcher")
            .map(name -> "murmuration." + name)
            .toList();

    private SettingsCheck() {}

    /** Checks what needs no ActorSystem, whose own start already uses some of the dispatchers. */
    public static void requireValid(Config config) {
        FORMER_KEYS.forEach((former, current) -> {
            if (config.hasPath(former)) {
                throw new IllegalArgumentException(
                        former + " (" + config.getValue(former).origin().description()
                                + ") is no longer a setting. Rename it to " + current + ".");
            }
        });
        requireAll(config, "murmuration", NODE);
        sections().forEach(section -> requireAll(config, section, SECTION));
        if (config.hasPath("murmuration.addresses")) {
            for (String node : config.getObject("murmuration.addresses").keySet()) {
                require(config, ConfigUtil.joinPath("murmuration", "addresses", node), ADDRESS);
            }
        }
    }

    /** Checks the values, and that Pekko can create each dispatcher. That starts none of their threads. */
    static void requireValid(ActorSystem<?> system) {
        Config config = system.settings().config();
        requireValid(config);
        require(config, "murmuration.dispatcher", dispatcherOf(system));
        for (String id : DISPATCHERS) {
            try {
                if (config.hasPath(id)) {
                    var _ = system.classicSystem().dispatchers().lookup(id);
                }
            } catch (ConfigurationException | ConfigException | IllegalArgumentException unusable) {
                throw new IllegalArgumentException(
                        "The dispatcher " + id + " cannot be created (" + unusable.getMessage() + "). Remove " + id
                                + ".type and " + id + ".executor to use the defaults, and check its other settings.",
                        unusable);
            }
        }
    }

    /** Checks the plugins of a replica. A node with only clients needs none. */
    static void requirePlugins(ActorSystem<?> system, GroupSettings settings) {
        requirePlugin(system, "murmuration.journal-plugin", settings.journalPlugin());
        requirePlugin(system, "murmuration.snapshot-plugin", settings.snapshotPlugin());
    }

    private static void requirePlugin(ActorSystem<?> system, String setting, String id) {
        if (id.isEmpty()) {
            return; // Pekko's default plugin
        }
        Config config = system.settings().config();
        String valid = "the path of a Pekko Persistence plugin's section, which has a class";
        require(config, setting, new Rule(valid, (all, key) -> all.hasPath(id + ".class")));
        var classes = ((ExtendedActorSystem) system.classicSystem()).dynamicAccess();
        require(
                config,
                id + ".class",
                new Rule("a class on the class path", (all, key) -> classes.classIsOnClasspath(all.getString(key))));
        if (id.startsWith("murmuration.")) {
            Stream.of("plugin", "replay", "io")
                    .forEach(use -> require(config, id + "." + use + "-dispatcher", dispatcherOf(system)));
        }
    }

    /** The sections that configure a dispatcher or a plugin, or hold their defaults. */
    private static Stream<String> sections() {
        return Stream.concat(
                Stream.of("murmuration", "murmuration.journal", "murmuration.snapshot-store"), DISPATCHERS.stream());
    }

    private static void requireAll(Config config, String section, Map<String, Rule> rules) {
        rules.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(rule -> require(config, section + "." + rule.getKey(), rule.getValue()));
    }

    private static void require(Config config, String key, Rule rule) {
        if (config.hasPathOrNull(key) && !holds(config, key, rule)) {
            String value = config.getIsNull(key) ? "null" : config.getValue(key).render(ConfigRenderOptions.concise());
            throw new IllegalArgumentException(key + " is " + value + "; it must be " + rule.valid() + ".");
        }
    }

    private static boolean holds(Config config, String key, Rule rule) {
        try {
            return rule.test().test(config, key);
        } catch (ConfigException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    private static Rule readable(String valid, BiFunction<Config, String, ?> getter) {
        return new Rule(valid, (config, key) -> getter.apply(config, key) != null);
    }

    private static Rule atLeast(int min) {
        return new Rule("a whole number of " + min + " or more", (config, key) -> config.getInt(key) >= min);
    }

    private static Rule or(String word, Rule rule) {
        return new Rule(
                rule.valid() + ", or " + (word.isEmpty() ? "empty" : word),
                (config, key) ->
                        config.getString(key).equals(word) || rule.test().test(config, key));
    }

    /** A pool needs a thread, which either the factor or the minimum can provide. */
    private static Rule factor() {
        return new Rule("a number, and positive unless parallelism-min is", (config, key) -> {
            String min = sibling(key, "parallelism-min");
            return config.getDouble(key) > 0 || !config.hasPath(min) || config.getInt(min) > 0;
        });
    }

    /** The JDK refuses 0 if core threads time out, as they do by default. */
    private static Rule keepAlive() {
        return new Rule("a positive duration, or 0 with allow-core-timeout = off", (config, key) -> {
            String timesOut = sibling(key, "allow-core-timeout");
            boolean mayBeZero = config.hasPath(timesOut) && !config.getBoolean(timesOut);
            return (mayBeZero ? NOT_NEGATIVE : POSITIVE).test().test(config, key);
        });
    }

    private static Rule dispatcherOf(ActorSystem<?> system) {
        return new Rule(
                "the path of a dispatcher's section, such as \"murmuration.loops\"",
                (config, key) -> system.classicSystem().dispatchers().hasDispatcher(config.getString(key)));
    }

    private static String sibling(String key, String name) {
        return key.substring(0, key.lastIndexOf('.') + 1) + name;
    }
}
