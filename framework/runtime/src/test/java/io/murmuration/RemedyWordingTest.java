package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A data directory holds every group of its node, so no message or page may advise discarding it for one of them. */
final class RemedyWordingTest {
    private static final Pattern WIPES = Pattern.compile("(?i)\\b(empty|wipe|erase|delete|clear) (its|their|the|this)"
            + "( node's)? (data )?director(y|ies)|data director(y|ies) (away|aside)|murmuration erase\\\\?\"");

    /** A quoted command that a node with several groups refuses, or that lacks another required argument. */
    private static final Pattern INCOMPLETE = Pattern.compile("\\\\\"murmuration ("
            + "(members|erase|reseed|snapshot|verify|timers|effects|recover)(?![^\\\\]*--(group|service) )"
            + "|(erase|\\w+ discard)(?![^\\\\]*--confirm )"
            + "|recover(?![^\\\\]*--data-dir )"
            + "|journal \\w+\\\\)");

    @Test
    void noTextAdvisesWipingANodeOrErasingWithoutNamingTheGroup() throws IOException {
        assertThat(find(WIPES))
                .as("Name the command that erases one replica; see Remedy")
                .isEmpty();
    }

    @Test
    void everyQuotedCommandHasItsRequiredArguments() throws IOException {
        assertThat(find(INCOMPLETE)).isEmpty();
    }

    private static List<String> find(Pattern wording) throws IOException {
        List<String> found = new ArrayList<>();
        int files = 0;
        for (String folder : List.of(
                "framework/machine/src/main",
                "framework/raft/src/main",
                "framework/state/src/main",
                "framework/runtime/src/main",
                "persistence/src/main",
                "sharding/src/main",
                "rocksdb/src/main",
                "projections/src/main",
                "cluster-bootstrap/src/main",
                "monitoring",
                "docs/operations")) {
            try (Stream<Path> all = Files.walk(Path.of("../..", folder))) {
                for (Path file : all.filter(path -> path.toString().matches(".*\\.(java|js|conf|yml|md)"))
                        .toList()) {
                    String text = Files.readString(file)
                            .replaceAll("\"\\s*\\+ \"", "")
                            .replaceAll("\\s+", " ");
                    wording.matcher(text).results().forEach(match -> found.add(file + ": " + match.group()));
                    files++;
                }
            }
        }

        assertThat(files).isGreaterThan(100);
        return found;
    }
}
