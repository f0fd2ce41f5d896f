package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's Maven project in a directory outside the checkout. It resolves Murmuration only from the repository that the
 * profile "extended" or "slow" has deployed to, never from the reactor or from an earlier {@code mvn install}.
 */
final class Project implements AutoCloseable {
    static final String VERSION = System.getProperty("murmuration.version");
    static final Path STAGING = Path.of(System.getProperty("staging.repository"));
    static final Path TOOL = Path.of(
                    "../cluster-bootstrap/target/murmuration-cluster-bootstrap-" + VERSION + "-cli.jar")
            .toAbsolutePath();
    static final Path STARTER = Path.of("../examples/starter");

    private final Path directory;
    private final Path localRepository;

    Project(Path temporary) throws IOException {
        assertThat(STAGING).as("run these tests with -Pextended or -Pslow").isDirectory();
        directory = Files.createDirectory(temporary.resolve("project"));
        localRepository = temporary.resolve("repository");
        Path shared = Path.of(System.getProperty("local.repository"));
        linkAllBut("io", shared, localRepository);
        linkAllBut("murmuration", shared.resolve("io"), localRepository.resolve("io"));
    }

    /** Shares the downloads of the enclosing build. */
    private static void linkAllBut(String name, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(entry -> !entry.endsWith(name)).toList()) {
                Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
            }
        }
    }

    static String dependency(String group, String artifact, String more) {
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s</dependency>"
                .formatted(group, artifact, more);
    }

    static String murmuration(String module) {
        return dependency("io.murmuration", "murmuration-" + module, version(VERSION));
    }

    /** A dependency whose version is a property of this build, named without ".version". */
    static String library(String group, String artifact, String property) throws IOException {
        return dependency(group, artifact, version(property(property + ".version")));
    }

    /** The dependencies of a node with a validated HTTP API. */
    static String httpService() throws IOException {
        return murmuration("cluster-bootstrap")
                + murmuration("http")
                + library("org.hibernate.validator", "hibernate-validator", "hibernate-validator")
                + library("ch.qos.logback", "logback-classic", "logback");
    }

    /** Returns a version property of this build's root POM. */
    static String property(String name) throws IOException {
        Matcher property = Pattern.compile("<" + name + ">(.*)</").matcher(Files.readString(Path.of("../pom.xml")));
        assertThat(property.find()).as(name).isTrue();
        return property.group(1);
    }

    /** Both LZ4 libraries have the same file name but for the version, and the same classes. */
    static void assertOnlyTheMaintainedLz4(List<String> jarNames) throws IOException {
        assertThat(jarNames)
                .filteredOn(name -> name.contains("lz4"))
                .containsExactly("lz4-java-" + property("lz4.version") + ".jar");
    }

    static String version(String version) {
        return "<version>" + version + "</version>";
    }

    /** The parent and the plugin that package an executable jar. That parent manages an older Jackson. */
    static String springBoot(String version) {
        return """
                <parent>
                  <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
                  <version>%s</version><relativePath/>
                </parent>
                <build><plugins><plugin>
                  <groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId>
                </plugin></plugins></build>
                """.formatted(version);
    }

    static String importingMurmuration() {
        return importing("io.murmuration", "murmuration-bom", VERSION);
    }

    static String importing(String group, String bom, String version) {
        return "<dependencyManagement><dependencies>"
                + dependency(group, bom, version(version) + "<type>pom</type><scope>import</scope>")
                + "</dependencies></dependencyManagement>";
    }

    Path resolve(String path) {
        return directory.resolve(path);
    }

    void writePom(String dependencies, String more) throws IOException {
        Files.writeString(resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>com.example</groupId><artifactId>consumer</artifactId><version>1</version>
                  <repositories><repository><id>staging</id><url>%s</url></repository></repositories>
                  <dependencies>%s</dependencies>
                  %s
                </project>
                """.formatted(STAGING.toUri(), dependencies, more));
    }

    void editPom(String text, String replacement) throws IOException {
        String pom = Files.readString(resolve("pom.xml"));
        assertThat(pom).containsOnlyOnce(text);
        Files.writeString(resolve("pom.xml"), pom.replace(text, replacement));
    }

    /** Copies a file or a directory tree into the project. */
    void copy(Path from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = resolve(to).resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Runs Maven, which must succeed, and returns its output. */
    String maven(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(mavenBin().resolve("mvn").toString(), "-B", "-ntp"));
        command.addAll(List.of(arguments));
        try (Child maven = new Child(command(command))) {
            return maven.awaitExit(0);
        }
    }

    /** The jars that Maven resolves for the project. */
    List<Path> classPath() throws Exception {
        String plugin =
                "org.apache.maven.plugins:maven-dependency-plugin:" + property("maven-dependency-plugin.version");
        maven(plugin + ":build-classpath", "-Dmdep.outputFile=classpath");
        return Stream.of(Files.readString(resolve("classpath")).split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    String classPathWith(String classes) throws Exception {
        return classPath().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator, classes + File.pathSeparator, ""));
    }

    /** Compiles into the directory "classes". */
    void javac(String classPath, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-encoding",
                "UTF-8",
                "-d",
                "classes",
                "-cp",
                classPath));
        command.addAll(List.of(arguments));
        try (Child compiler = new Child(command(command))) {
            compiler.awaitExit(0);
        }
    }

    Child java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx256m");
        command.addAll(List.of(arguments));
        return new Child(command(command));
    }

    /** A process in the project's directory that uses this build's JDK and Maven. */
    ProcessBuilder command(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("MAVEN_") || name.startsWith("MURMURATION_"));
        builder.environment().put("MAVEN_OPTS", "-Dmaven.repo.local=" + localRepository);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATH", mavenBin() + File.pathSeparator + System.getenv("PATH"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        return builder;
    }

    /** Removes the links, each of which JUnit would warn of when it deletes the temporary directory. */
    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(localRepository, 2)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    private static Path mavenBin() {
        return Path.of(System.getProperty("maven.home"), "bin");
    }
}
