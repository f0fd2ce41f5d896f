package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.ReferencePage.header;
import static io.murmuration.bootstrap.ReferencePage.markdown;
import static io.murmuration.bootstrap.ReferencePage.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the settings reference from the libraries' {@code reference.conf} files. A block with a comment becomes a
 * section. In a comment, an indented assignment is an example, and {@code value: meaning} starts a new line.
 */
final class SettingsReferenceTest {
    private static final String FILE = "src/main/resources/reference.conf";
    private static final List<String> LIBRARIES =
            List.of("framework/runtime", "persistence", "cluster-bootstrap", "sharding", "http");

    private static final List<String> ESSENTIAL = List.of(
            "murmuration.node",
            "murmuration.members",
            "murmuration.addresses",
            "murmuration.data-dir",
            "murmuration.bootstrap-mode",
            "murmuration.election-timeout",
            "murmuration.heap-bytes-max",
            "murmuration.entities.storage",
            "murmuration.admin.token",
            "murmuration.tls.certificate",
            "murmuration.tls.key",
            "murmuration.tls.ca");

    private static final String INTRODUCTION = """
            # Settings reference

            This page lists every key in the libraries' `reference.conf` files, with its default. Override a key in your
            `application.conf`. [Deployment](../operations/deployment.md) shows how to configure a node, and
            [memory](../operations/memory.md) and [tuning](../operations/tuning.md) explain when to change the limits.

            ## The settings that operators need

            Start with these twelve. They name the node and its peers, place its data, size it and secure it.
            """;

    private static final String ADVANCED = """

            ## Thread pools and Pekko

            These settings connect Murmuration to Pekko, and rarely need a change. Most keys without a description are
            Pekko's own settings for dispatchers, serializers and persistence plugins.
            """;

    private record Setting(String key, String value, String meaning) {}

    private record Section(String key, String introduction, List<Setting> settings) {
        boolean isAdvanced() {
            return key.matches("pekko\\..*|.*(dispatcher|loops|elastic|circuit-breaker|snapshot-store)");
        }
    }

    private record Block(String prefix, Section section) {}

    @Test
    void theReferenceCoversEveryLibrary() throws IOException {
        Path root = Path.of("..");
        try (Stream<Path> top = Files.list(root);
                Stream<Path> framework = Files.list(root.resolve("framework"))) {
            assertThat(Stream.concat(top, framework).filter(module -> Files.exists(module.resolve(FILE))))
                    .containsExactlyInAnyOrderElementsOf(
                            LIBRARIES.stream().map(root::resolve).toList());
        }
    }

    @Test
    void theReferenceMatchesTheConfigurationFiles() throws IOException {
        StringBuilder common = new StringBuilder();
        StringBuilder advanced = new StringBuilder(ADVANCED);
        Map<String, Setting> byKey = new HashMap<>();
        for (String library : LIBRARIES) {
            common.append("\n## The library `murmuration-" + Path.of(library).getName(0) + "`\n");
            String text = Files.readString(Path.of("..", library, FILE));
            StringBuilder listed = new StringBuilder();
            for (Section section : parse(text)) {
                StringBuilder part = section.isAdvanced() ? advanced : common;
                part.append(section.introduction()).append(table(section.settings()));
                for (Setting setting : section.settings()) {
                    byKey.put(setting.key(), setting);
                    listed.append(setting.key() + " = " + setting.value() + "\n");
                }
            }
            assertThat(resolve(listed.toString()))
                    .as("the settings listed for %s", library)
                    .isEqualTo(resolve(text));
        }

        assertThat(byKey.keySet()).containsAll(ESSENTIAL);
        String essential = table(ESSENTIAL.stream().map(byKey::get).toList());
        ReferencePage.check("settings.md", INTRODUCTION + essential + common + advanced);
    }

    private static Config resolve(String text) {
        return ConfigFactory.parseString(text).resolve(ConfigResolveOptions.noSystem());
    }

    /** Reads line by line, because a {@link Config} keeps neither the order of keys nor the spelling of values. */
    private static List<Section> parse(String text) {
        Section top = new Section("", "", new ArrayList<>());
        List<Section> sections = new ArrayList<>(List.of(top));
        Deque<Block> open = new ArrayDeque<>(List.of(new Block("", top)));
        List<String> comment = new ArrayList<>();
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.startsWith("#")) {
                comment.add(line.replaceFirst("# ?", ""));
                continue;
            }
            String key = open.element().prefix() + line.replaceFirst(" .*", "");
            Section section = open.element().section();
            if (line.equals("}")) {
                open.pop();
            } else if (line.endsWith("{")) {
                if (!comment.isEmpty()) {
                    section = new Section(key, "\n### `" + key + "`\n\n" + describe(comment) + "\n", new ArrayList<>());
                    sections.add(section);
                }
                open.push(new Block(key + ".", section));
            } else if (!line.isEmpty() && !line.contains("${?")) {
                section.settings().add(new Setting(key, line.replaceFirst("\\S+ (= )?", ""), describe(comment)));
            } else if (!comment.isEmpty()) {
                sections.add(sections.indexOf(top), new Section("", "\n" + describe(comment) + "\n", List.of()));
            }
            comment.clear();
        }
        return sections;
    }

    private static String describe(List<String> comment) {
        String text = "";
        for (String line : comment) {
            if (line.matches(" +\\S.* = .*")) {
                text += "<br>`" + line.strip() + "`<br>";
            } else if ((text.isEmpty() || text.endsWith(".")) && line.matches("[a-z-]+(, the default)?: .*|/.*")) {
                text += markdown(line).replaceFirst("[a-z/-]+", "<br>`$0`");
            } else {
                text += " " + markdown(line.strip());
            }
        }
        return text.replaceAll("(<br> ?)+", "<br>")
                .replaceAll("^<br>|<br>$", "")
                .strip();
    }

    private static String table(List<Setting> settings) {
        if (settings.isEmpty()) {
            return "";
        }
        boolean described =
                settings.stream().anyMatch(setting -> !setting.meaning().isEmpty());
        StringBuilder table =
                new StringBuilder(described ? header("Key", "Default", "Meaning") : header("Key", "Default"));
        for (Setting setting : settings) {
            String key = "`" + setting.key() + "`";
            String value = "`" + setting.value() + "`";
            table.append(described ? row(key, value, setting.meaning()) : row(key, value));
        }
        return table.toString();
    }
}
