package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

/**
 * Builds a release from a copy of the checkout, as docs/internals/releasing.md describes, and builds the starter
 * against it.
 */
@Tag("slow")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class ReleaseIT {
    private static final String VERSION = "9.9.9";
    private static final String URL = "https://example.org/murmuration";

    @TempDir
    private Path keys;

    @Test
    void deploysSignedAndCompleteArtifactsThatTheStarterBuildsAgainst(@TempDir Path temporary) throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "gpg"))),
                "gpg is not installed");
        try (Project project = new Project(temporary)) {
            copyCheckout(project);
            assertThat(run(project, 1, "mvn", "-B", "-N", "validate", "-Prelease"))
                    .contains("Add -Drelease.url=");
            Path repository = project.resolve("target/release");
            try {
                run(project, 0, "gpg", "--batch", "--passphrase", "", "--quick-generate-key", "Test", "ed25519");
                run(project, 0, "mvn", "-B", "-ntp", "deploy", "-Prelease", "-DskipTests", "-Drelease.url=" + URL);
                String[] artifacts =
                        repository.resolve("io/murmuration").toFile().list();
                assertThat(artifacts)
                        .containsExactlyInAnyOrder(Project.STAGING
                                .resolve("io/murmuration")
                                .toFile()
                                .list());
                for (String artifact : artifacts) {
                    assertComplete(
                            project, "%s/io/murmuration/%s/%s/%2$s-%3$s".formatted(repository, artifact, VERSION));
                }
            } finally {
                run(project, 0, "gpgconf", "--kill", "all");
            }
            assertThat(project.maven(
                            "-f", "examples/starter", "package", "-Dmurmuration.repository=" + repository.toUri()))
                    .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
            assertThat(project.resolve("examples/starter/target/lib/murmuration-framework-" + VERSION + ".jar"))
                    .exists();
        }
    }

    private void assertComplete(Project project, String prefix) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(prefix + ".pom"));
        XPath xpath = XPathFactory.newInstance().newXPath();
        for (String element : List.of("name", "description", "licenses/license/url", "developers/developer/name")) {
            assertThat(xpath.evaluate("/project/" + element, pom))
                    .as("%s of %s", element, prefix)
                    .isNotBlank()
                    .doesNotContain("${");
        }
        assertThat(xpath.evaluate("/project/url", pom)).as(prefix).isEqualTo(URL);
        assertThat(xpath.evaluate("/project/scm/connection", pom)).as(prefix).isEqualTo("scm:git:" + URL + ".git");
        if (prefix.contains("murmuration-bom")) {
            assertThat(Path.of(prefix + ".pom"))
                    .content()
                    .contains("murmuration-framework")
                    .doesNotContain("<parent>", "junit", "${");
        }
        boolean onlyPom = xpath.evaluate("/project/packaging", pom).equals("pom");
        for (String suffix : onlyPom ? List.of(".pom") : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
            String file = prefix + suffix;
            assertThat(Path.of(file + ".md5")).exists();
            assertThat(Path.of(file + ".sha1")).exists();
            run(project, 0, "gpg", "--batch", "--verify", file + ".asc", file);
        }
    }

    /** Sets a version without "-SNAPSHOT", because the names of a snapshot's files differ. */
    private void copyCheckout(Project project) throws Exception {
        Path checkout = Path.of("..").toAbsolutePath();
        String files = run(project, 0, "git", "-C", checkout.toString(), "ls-files", "-co", "--exclude-standard");
        for (String file : files.lines().toList()) {
            project.copy(checkout.resolve(file), file);
            if (file.endsWith("pom.xml")) {
                Path pom = project.resolve(file);
                Files.writeString(pom, Files.readString(pom).replace(">" + Project.VERSION + "<", ">" + VERSION + "<"));
            }
        }
    }

    private String run(Project project, int exitCode, String... command) throws Exception {
        ProcessBuilder builder = project.command(List.of(command));
        builder.environment().put("GNUPGHOME", keys.toString());
        try (Child child = new Child(builder)) {
            return child.awaitExit(exitCode, Duration.ofMinutes(30));
        }
    }
}
