package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.consumer.programs.EmbeddedProgram;
import io.murmuration.compatibility.consumer.programs.EntitiesProgram;
import io.murmuration.compatibility.consumer.programs.FoldProgram;
import io.murmuration.compatibility.consumer.programs.HttpProgram;
import io.murmuration.compatibility.consumer.programs.JournalProgram;
import io.murmuration.compatibility.consumer.programs.NodeProgram;
import io.murmuration.compatibility.consumer.programs.ShardedProgram;
import io.murmuration.compatibility.consumer.programs.TestkitProgram;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The deployed artifacts work as the dependencies of a project that does not inherit this build's versions. */
@Tag("slow")
@Tag("parallel")
final class ArtifactsIT {
    private static final String SUCCESS = "sum = 12";

    private Project project;

    @BeforeEach
    void createProject(@TempDir Path temporary) throws IOException {
        project = new Project(temporary);
    }

    @AfterEach
    void closeProject() throws IOException {
        project.close();
    }

    static Stream<Arguments> artifacts() {
        return Stream.of(
                Arguments.of("framework", EmbeddedProgram.class),
                Arguments.of("persistence", JournalProgram.class),
                Arguments.of("sharding", ShardedProgram.class),
                Arguments.of("cluster-bootstrap", NodeProgram.class),
                Arguments.of("http", HttpProgram.class),
                Arguments.of("rocksdb", EntitiesProgram.class),
                Arguments.of("testkit", TestkitProgram.class));
    }

    @ParameterizedTest
    @MethodSource("artifacts")
    void worksAsTheOnlyDependencyWithTheVersionsThatThisBuildTests(String module, Class<?> program) throws Exception {
        project.writePom(Project.murmuration(module), "");

        List<Path> jars = project.classPath();

        assertThat(thirdParty(jars)).isNotEmpty().isSubsetOf(thirdParty(ownClassPath()));
        assertThat(jars).noneMatch(jar -> jar.toString().contains("/org/lz4/"));
        assertThat(thirdParty(jars)).noneMatch(name -> name.contains("testkit"));
        assertThat(run(program, jars, 0)).contains(SUCCESS);
    }

    @Test
    void aDomainModuleCompilesAndRunsItsFoldsWithoutPekkoOrJackson() throws Exception {
        project.writePom(Project.murmuration("machine"), "");
        Path programs =
                Path.of("src/test/java", FoldProgram.class.getPackageName().replace('.', '/'));
        project.copy(programs.resolve("Sum.java"), "Sum.java");
        project.copy(programs.resolve("FoldProgram.java"), "FoldProgram.java");

        String classPath = project.classPathWith("classes");
        project.javac(classPath, "-Xlint:all,-path", "-Werror", "Sum.java", "FoldProgram.java");

        assertThat(classPath.split(File.pathSeparator, -1))
                .extracting(entry -> new File(entry).getName().replaceAll("-\\d.*", ""))
                .containsExactlyInAnyOrder("classes", "murmuration-machine", "jspecify");
        try (Child java = project.java("-cp", classPath, FoldProgram.class.getName())) {
            assertThat(java.awaitExit(0)).contains(SUCCESS);
        }
    }

    @Test
    void theBomAlignsVersionsAndExportsNoTestLibraries() throws Exception {
        project.writePom(
                Project.dependency("org.apache.pekko", "pekko-serialization-jackson_2.13", "")
                        + Project.dependency("com.fasterxml.jackson.core", "jackson-databind", "")
                        + Project.dependency("io.murmuration", "murmuration-cluster-bootstrap", "")
                        + Project.dependency("io.murmuration", "murmuration-testkit", ""),
                Project.importingMurmuration());

        List<Path> jars = project.classPath();

        assertThat(thirdParty(jars)).isSubsetOf(thirdParty(ownClassPath()));
        Project.assertOnlyTheMaintainedLz4(thirdParty(jars));
        assertThat(run(NodeProgram.class, jars, 0)).contains(SUCCESS);
        assertThat(deployed("bom", ".pom")).content().doesNotContain("<parent>", "junit", "${");
    }

    /** This build's own tests may use older test kits, with which a user's ActorSystem would refuse to start. */
    @Test
    void theBomGivesPekkosTestKitsTheVersionOfItsOtherModules() throws IOException {
        Pattern module = Pattern.compile("<artifactId>(pekko-(?!http).*)</artifactId>\\s*<version>(.*)</version>");
        Map<String, String> versions = module.matcher(Files.readString(deployed("bom", ".pom")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));

        assertThat(versions).containsKeys("pekko-actor_2.13", "pekko-testkit_2.13", "pekko-actor-testkit-typed_2.13");
        assertThat(versions.values()).containsOnly(Project.property("pekko.version"));
    }

    @Test
    void theBomKeepsRocksDbBesideALibraryThatBringsAnOlderOne() throws Exception {
        project.writePom(
                Project.dependency("org.apache.kafka", "kafka-streams", Project.version("4.1.1"))
                        + Project.dependency("io.murmuration", "murmuration-rocksdb", ""),
                Project.importingMurmuration());

        assertThat(thirdParty(project.classPath()))
                .filteredOn(name -> name.startsWith("rocksdbjni"))
                .containsExactly("rocksdbjni-" + Project.property("rocksdb.version") + ".jar");
    }

    /** Micrometer 1.13 is the version of Spring Boot 3.3, and the oldest with this Prometheus registry. */
    @Test
    void worksWithTheOldestMicrometer() throws Exception {
        project.writePom(
                Project.murmuration("cluster-bootstrap"),
                Project.importing("io.micrometer", "micrometer-bom", "1.13.15"));

        List<Path> jars = project.classPath();

        assertThat(thirdParty(jars))
                .contains("micrometer-core-1.13.15.jar", "micrometer-registry-prometheus-1.13.15.jar");
        assertThat(run(NodeProgram.class, jars, 0)).contains(SUCCESS, "murmuration_asks_total{");
    }

    @ParameterizedTest
    @CsvSource({
        "com.fasterxml.jackson.core, jackson-databind, 2.19.2",
        "com.fasterxml.jackson.core, jackson-core, 2.17.2",
        "org.apache.pekko, pekko-actor_2.13, 1.6.0",
        "org.apache.pekko, pekko-slf4j_2.13, 1.7.0"
    })
    void namesTheBomThatFixesAnOlderModule(String group, String artifact, String version) throws Exception {
        project.writePom(
                Project.murmuration("cluster-bootstrap")
                        + Project.dependency(group, artifact, Project.version(version)),
                "");

        assertThat(run(NodeProgram.class, project.classPath(), 1)).contains(" cannot ", version, "murmuration-bom");
    }

    /** The module brings an older Jackson, which Maven prefers because it is nearer to the project. */
    @Test
    void namesTheBomToAProjectThatDeclaresPekkosJacksonModule() throws Exception {
        String version = Project.version(Project.property("pekko.version"));
        project.writePom(
                Project.murmuration("cluster-bootstrap")
                        + Project.dependency("org.apache.pekko", "pekko-serialization-jackson_2.13", version),
                "");

        assertThat(run(NodeProgram.class, project.classPath(), 1))
                .contains("Murmuration needs Jackson 2.", "murmuration-bom");
    }

    /** SpringBootIT runs the guide's project, which follows that advice. */
    @ParameterizedTest
    @ValueSource(classes = {NodeProgram.class, EmbeddedProgram.class})
    void refusesTheJacksonOfSpringBootsParent(Class<?> program) throws Exception {
        project.writePom(
                Project.murmuration("cluster-bootstrap"), Project.springBoot(Project.property("spring-boot.version")));

        assertThat(run(program, project.classPath(), 1)).contains("Murmuration needs Jackson 2.", "murmuration-bom");
    }

    @ParameterizedTest
    @CsvSource({
        "machine, io/murmuration/machine/StateMachine",
        "framework, io/murmuration/Replica",
        "persistence, io/murmuration/persistence/MurmurationStorage",
        "cluster-bootstrap, io/murmuration/bootstrap/MurmurationNode",
        "testkit, io/murmuration/testkit/StateMachineTestKit",
        "sharding, io/murmuration/sharding/Sharding",
        "spring-boot-starter, io/murmuration/spring/test/MurmurationTest",
        "http, io/murmuration/http/HttpApi",
        "rocksdb, io/murmuration/rocksdb/RocksDbEngine",
        "projections, io/murmuration/projection/JdbcProjection",
        "chaos, io/murmuration/chaos/Chaos"
    })
    void comesWithSourcesAndJavadoc(String module, String type) throws IOException {
        try (ZipFile sources = new ZipFile(deployed(module, "-sources.jar").toFile());
                ZipFile javadoc = new ZipFile(deployed(module, "-javadoc.jar").toFile())) {
            assertThat(sources.getEntry(type + ".java")).isNotNull();
            assertThat(javadoc.getEntry(type + ".html")).isNotNull();
        }
    }

    /** Maven Central also requires a Javadoc jar of an artifact without an API. */
    @ParameterizedTest
    @CsvSource({
        "machine, io/murmuration/machine/internal/",
        "raft, io/murmuration/core/",
        "state, io/murmuration/core/",
        "framework, io/murmuration/codec/",
        "http, io/murmuration/http/json/"
    })
    void hasAJavadocJarWithoutItsInternalPackages(String module, String internal) throws IOException {
        try (ZipFile sources = new ZipFile(deployed(module, "-sources.jar").toFile());
                ZipFile javadoc = new ZipFile(deployed(module, "-javadoc.jar").toFile())) {
            assertThat(sources.stream()).anyMatch(entry -> entry.getName().startsWith(internal));
            assertThat(javadoc.stream()).noneMatch(entry -> entry.getName().startsWith(internal));
        }
    }

    @Test
    void deploysOnlyTheLibraries() {
        assertThat(Project.STAGING.resolve("io/murmuration").toFile().list())
                .extracting(name -> name.replace("murmuration-", ""))
                .containsExactlyInAnyOrder(
                        "parent",
                        "bom",
                        "machine",
                        "raft",
                        "state",
                        "framework",
                        "persistence",
                        "sharding",
                        "cluster-bootstrap",
                        "http",
                        "projections",
                        "rocksdb",
                        "testkit",
                        "spring-boot-starter",
                        "chaos");
    }

    private String run(Class<?> program, List<Path> jars, int exitCode) throws Exception {
        Path programs = Path.of(
                program.getProtectionDomain().getCodeSource().getLocation().toURI());
        String classPath = Stream.concat(jars.stream(), Stream.of(programs))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String[] ports = FreePorts.take(3).stream().map(String::valueOf).toArray(String[]::new);
        try (Child java = project.java("-cp", classPath, program.getName(), ports[0], ports[1], ports[2])) {
            return java.awaitExit(exitCode);
        }
    }

    /** The newest file with this suffix: each deployment of a snapshot adds a timestamped one. */
    private static Path deployed(String module, String suffix) throws IOException {
        try (Stream<Path> files =
                Files.list(Project.STAGING.resolve("io/murmuration/murmuration-" + module + "/" + Project.VERSION))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }

    private static List<Path> ownClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    private static List<String> thirdParty(List<Path> jars) {
        return jars.stream()
                .map(jar -> jar.getFileName().toString())
                .filter(name -> !name.startsWith("murmuration-"))
                .toList();
    }
}
