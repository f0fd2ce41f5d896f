package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * those of the newest release, if it has none yet.
 */
@Tag("parallel")
final class JsonCompatibilityIT {
    private static final String LIBRARIES = "json.txt";
    private static final String EXAMPLES = "json-examples.txt";

    @TempDir
    static Path directory;

    @BeforeAll
    static void writeOnRequest() throws Exception {
        for (String file : List.of(LIBRARIES, EXAMPLES)) {
            Path recording = Release.NEWEST.recording(file);
            if (System.getProperty("released-json.write") != null && !Files.exists(recording)) {
                Files.write(
                        recording,
                        survey(Release.NEWEST.classPath(), file, new JsonFields())
                                .lines());
            }
        }
    }

    @Test
    @Tag("extended")
    void keepsTheFieldsOfEveryRelease() throws Exception {
        assertKeepsTheFields(LIBRARIES);
    }

    @Test
    @Tag("slow")
    void keepsTheFieldsOfTheBankAndTheBenchmark() throws Exception {
        assertKeepsTheFields(EXAMPLES);
    }

    @ParameterizedTest
    @ValueSource(strings = {LIBRARIES, EXAMPLES})
    @Tag("slow")
    void recordsWhatTheNewestReleasePrints(String file) throws Exception {
        JsonFields recorded = recorded(file, Release.NEWEST);

        assertThat(survey(Release.NEWEST.classPath(), file, recorded).missing(recorded.qualified()))
                .isEmpty();
    }

    @OnNewestRelease
    @Tag("extended")
    void recordsEveryCommandThatPrintsJson(Release release) throws Exception {
        Set<String> documents = new TreeSet<>(recorded(LIBRARIES, release).names());
        documents.addAll(recorded(EXAMPLES, release).names());
        Stream<String> commands =
                CommandSyntax.of(release.sources(), release.modules(), List.of(release.jar())).elements().stream()
                        .filter(element -> element.endsWith(" --json"))
                        .map(element -> element.replace("--json", "").replaceFirst("^run ", "benchmarks/run "));

        assertThat(commands)
                .contains("murmuration journal dump ", "bank total ")
                .allMatch(command -> documents.stream().anyMatch(name -> (name + " ").startsWith(command)));
    }

    /**
     * The console, a backup and log entries are not JSON, and an operation has the result of the request that started
     * it.
     */
    @OnNewestRelease
    @Tag("extended")
    void recordsEveryRouteOfTheAdminApi(Release release) throws Exception {
        List<String> routes = release.recorded("routes.txt").stream()
                .filter(line -> line.matches("management (GET|POST) /murmuration/(?!console|backups|operations).*"))
                .filter(line -> !line.contains("/log/entries "))
                .map(line -> line.split(" (/murmuration/)?", -1))
                .map(words -> AdminClient.nameOf(words[1], words[2]))
                .toList();

        assertThat(routes)
                .contains("admin GET /nodes")
                .isSubsetOf(recorded(LIBRARIES, release).names());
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

        // Without expected fields, the survey does not wait for the missing one.
        JsonFields seen = survey(changed + File.pathSeparator + CurrentBuild.classPath(), LIBRARIES, new JsonFields());

        assertThat(seen.qualified()).contains("admin GET /groups/{group}: .size integer");
        assertThat(seen.missing(Expectations.of(LIBRARIES).required()))
                .contains(
                        "admin GET /groups/{group}: .logBytes integer",
                        "murmuration status: .nodes[].groups[].logBytes integer");
    }

    /** One survey of this build serves for the records of all releases. */
    private static void assertKeepsTheFields(String file) throws Exception {
        Expectations expected = Expectations.of(file);
        expected.check(survey(CurrentBuild.classPath(), file, JsonFields.parseQualified(expected.required()))::missing);
    }

    private static JsonFields recorded(String file, Release release) throws IOException {
        return JsonFields.parse(release.recorded(file));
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
