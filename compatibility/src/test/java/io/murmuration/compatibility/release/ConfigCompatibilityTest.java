package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import io.murmuration.GroupSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each key that a release defines, reads or documents is still a setting. */
@Tag("extended")
final class ConfigCompatibilityTest {
    private static final Pattern NAMED = Pattern.compile("(?:[\"`]|-D)(murmuration(?:\\.[a-z][a-z0-9-]*)+)");

    /** Names that look like keys. */
    private static final Pattern NO_KEY = Pattern.compile("murmuration\\.("
            + "addresses\\.\\w+" // the user's node names
            + "|datadir" // an example of a misspelled key
            + "|asks|ask\\.duration|pending\\.timers|certificate\\.(expiring|remaining)" // metrics
            + "|fsync\\.duration|snapshots" // likewise
            + "|call|http\\.request" // observations
            + "|build" // a resource bundle
            + "|repository" // a Maven property of the starter
            + "|verify)"); // a manifest

    @OnNewestRelease
    void keepsTheKeysThatHaveDefaults(Release release) throws Exception {
        List<String> keys = keys(List.of(), defaults(release).root());

        assertThat(keys).contains("murmuration.data-dir", "murmuration.addresses");
        assertThat(missing(keys)).as("released keys that are missing").isEmpty();
    }

    @OnNewestRelease
    void keepsTheKeysThatCodeAndDocsName(Release release) throws Exception {
        Set<String> keys = named(release.sources());

        assertThat(keys).contains("murmuration.journal.segment-bytes");
        assertThat(missing(keys)).as("released keys that are missing").isEmpty();
    }

    @OnNewestRelease
    void acceptsTheDefaultsOfTheRelease(Release release) throws Exception {
        Config config = ConfigFactory.parseString("murmuration { node = n1, members = [n1] }")
                .withFallback(defaults(release))
                .withFallback(ConfigFactory.defaultReference());

        assertThat(GroupSettings.from(config).initialMembers()).containsExactly("n1");
    }

    @OnEarlierReleases
    void keepsTheKeysOfEarlierReleases(Release release) throws Exception {
        keepsTheKeysThatHaveDefaults(release);
        keepsTheKeysThatCodeAndDocsName(release);
        acceptsTheDefaultsOfTheRelease(release);
    }

    @Test
    void reportsAnUnknownKey() {
        assertThat(missing(List.of("murmuration.node", "murmuration.unknown"))).containsExactly("murmuration.unknown");
    }

    private static List<String> missing(Collection<String> keys) {
        Config current = ConfigFactory.defaultReference();
        return keys.stream().filter(key -> !current.hasPath(key)).toList();
    }

    private static Config defaults(Release release) throws Exception {
        Config defaults = ConfigFactory.empty();
        for (String module : release.modules()) {
            Path path = release.sources().resolve(module).resolve("src/main/resources/reference.conf");
            defaults = defaults.withFallback(ConfigFactory.parseFile(path.toFile()));
        }
        return defaults.resolve(ConfigResolveOptions.noSystem());
    }

    /** Unlike {@link Config#entrySet}, this includes empty objects, which users fill with keys of their own. */
    private static List<String> keys(List<String> path, ConfigObject object) {
        List<String> keys = new ArrayList<>();
        object.forEach((name, value) -> {
            List<String> child = Stream.concat(path.stream(), Stream.of(name)).toList();
            keys.add(ConfigUtil.joinPath(child));
            if (value instanceof ConfigObject nested) {
                keys.addAll(keys(child, nested));
            }
        });
        return keys;
    }

    private static Set<String> named(Path sources) throws IOException {
        Set<String> keys = new TreeSet<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.toList()) {
                if (sources.relativize(file).toString().matches(".*\\.md|.*src.main.*\\.java")) {
                    NAMED.matcher(Files.readString(file)).results().forEach(key -> keys.add(key.group(1)));
                }
            }
        }
        keys.removeIf(NO_KEY.asMatchPredicate());
        return keys;
    }
}
