package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * JSON documents keep the fields, and their types, that each release printed. {@code -Dreleased-json.write} records
 * those of each release that has none yet.
 */
@Tag("parallel")
final class JsonCompatibilityIT {
    private static final String LIBRARIES = "json.txt";
    private static final String EXAMPLES = "json-examples.txt";
    private static final Set<Release> RELEASES = EnumSet.range(Release.V0_3_0, Release.NEWEST);

    @TempDir
    static Path directory;

    @BeforeAll
    static void writeOnRequest() throws Exception {
        for (Release release : RELEASES) {
            for (String file : List.of(LIBRARIES, EXAMPLES)) {
                if (System.getProperty("released-json.write") != null && !Files.exists(release.recording(file))) {
                    Files.write(
                            release.recording(file),
                            survey(release.classPath(), file, new JsonFields()).lines());
                }
            }
        }
    }

    @Test
    @Tag("extended")
    void keepsTheFieldsOfEveryRelease() throws Exception {
        assertThat(breaks(CurrentBuild.classPath(), LIBRARIES, RELEASES)).isEmpty();
    }

    @Test
    @Tag("slow")
    void keepsTheFieldsOfTheBankAndTheBenchmark() throws Exception {
        assertThat(breaks(CurrentBuild.classPath(), EXAMPLES, RELEASES)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {LIBRARIES, EXAMPLES})
    @Tag("slow")
    void recordsWhatTheNewestReleasePrints(String file) throws Exception {
        assertThat(breaks(Release.NEWEST.classPath(), file, Release.newest())).isEmpty();
    }

    @OnNewestRelease
    @Tag("extended")
    void recordsEveryCommandThatPrintsJson(Release release) throws Exception {
        Set<String> documents =
                new TreeSet<>(recorded(LIBRARIES, List.of(release)).names());
        documents.addAll(recorded(EXAMPLES, List.of(release)).names());
        Stream<String> commands =
                CommandSyntax.of(release.sources(), release.modules(), List.of(release.jar())).elements().stream()
                        .filter(element -> element.endsWith(" --json"))
                        .map(element -> element.replace("--json", "").replaceFirst("^run ", "benchmarks/run "));

        assertThat(commands)
                .contains("murmuration journal dump ", "bank total ")
                .allMatch(command -> documents.stream().anyMatch(name -> (name + " ").startsWith(command)));
    }

    /** The console and a backup are not JSON, and an operation has the result of the request that started it. */
    @OnNewestRelease
    @Tag("extended")
    void recordsEveryRouteOfTheAdminApi(Release release) throws Exception {
        List<String> routes = release.recorded("routes.txt").stream()
                .filter(line -> line.matches("management (GET|POST) /murmuration/(?!console|backups|operations).*"))
                .map(line -> line.split(" (/murmuration/)?", -1))
                .map(words -> AdminSurvey.nameOf(words[1], words[2]))
                .toList();

        assertThat(routes)
                .contains("admin GET /nodes")
                .isSubsetOf(recorded(LIBRARIES, List.of(release)).names());
    }

    @Test
    @Tag("slow")
    void reportsAFieldThatTheAdminApiHasRenamed(@TempDir Path changed) throws Exception {
        String source = Files.readString(Release.CHECKOUT.resolve(
                "cluster-bootstrap/src/main/java/io/murmuration/bootstrap/admin/json/GroupDocuments.java"));
        String renamed = source.replace(
                "long logBytes,", "@com.fasterxml.jackson.annotation.JsonProperty(\"size\") long logBytes,");
        assertThat(renamed).isNotEqualTo(source);
        Path file = Files.writeString(changed.resolve("GroupDocuments.java"), renamed);
        Release.run(
                "javac",
                List.of(
                        "-encoding",
                        "UTF-8",
                        "-proc:none",
                        "-cp",
                        CurrentBuild.classPath(),
                        "-d",
                        changed.toString(),
                        file.toString()));

        assertThat(breaks(changed + File.pathSeparator + CurrentBuild.classPath(), LIBRARIES, RELEASES))
                .contains(
                        "admin GET /groups/{group}: .logBytes integer",
                        "murmuration status: .nodes[].groups[].logBytes integer");
    }

    private static List<String> breaks(String classPath, String file, Collection<Release> releases) throws Exception {
        JsonFields released = recorded(file, releases);
        return survey(classPath, file, released).breaks(released, released.names());
    }

    private static JsonFields recorded(String file, Collection<Release> releases) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Release release : releases) {
            lines.addAll(release.recorded(file));
        }
        return JsonFields.parse(lines);
    }

    private static JsonFields survey(String classPath, String file, JsonFields expected) throws Exception {
        Path scratch = Files.createTempDirectory(directory, "survey");
        Path data = scratch.resolve("data");
        ReleasedData.extract(Release.V0_3_0, data);
        ReleasedData.extractEntities(Release.V0_3_0, data);
        Path seen = scratch.resolve("seen.txt");
        Class<?> main = file.equals(LIBRARIES) ? JsonSurvey.class : ExamplesSurvey.class;
        ServerProcess.run(
                classPath, scratch, main, Files.write(scratch.resolve("expected.txt"), expected.lines()), seen, data);
        return JsonFields.parse(Files.readAllLines(seen));
    }
}
