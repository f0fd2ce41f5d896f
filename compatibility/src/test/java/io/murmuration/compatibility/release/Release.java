package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The last release, compiled from the repository's history and cached in the build directory. */
final class Release {
    static final String COMMIT = "d68322bd";
    static final List<String> MODULES =
            List.of("framework", "persistence", "cluster-bootstrap", "testkit", "examples/bank");

    /** The root of this checkout; tests run in the module's directory. */
    static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    private static final Path CACHE = Path.of("target", "release-" + COMMIT).toAbsolutePath();

    private Release() {}

    /** The release's files, as in a checkout of its commit. Skips the calling test in a checkout without history. */
    static synchronized Path sources() throws Exception {
        Path sources = CACHE.resolve("sources");
        if (!Files.isDirectory(sources)) {
            assumeTrue(
                    Files.exists(CHECKOUT.resolve(".git"))
                            && git("rev-parse", "--is-shallow-repository").equals("false"),
                    "Comparing with the release needs the full git history; run git fetch --unshallow.");
            Path archive = Files.createDirectories(CACHE).resolve("sources.zip");
            git("archive", "--format=zip", "--output=" + archive, COMMIT);
            Path unfinished = Files.createTempDirectory(CACHE, "sources");
            Zip.extract(archive, unfinished);
            Files.move(unfinished, sources);
        }
        return sources;
    }

    /** The classes of all {@link #MODULES}, without resources. */
    static synchronized Path jar() throws Exception {
        Path jar = CACHE.resolve("release.jar");
        if (!Files.exists(jar)) {
            List<String> arguments = new ArrayList<>();
            for (String module : MODULES) {
                try (Stream<Path> files = Files.walk(sources().resolve(module).resolve("src/main/java"))) {
                    files.map(Path::toString)
                            .filter(file -> file.endsWith(".java"))
                            .forEach(arguments::add);
                }
            }
            Path classes = Files.createTempDirectory(CACHE, "classes");
            arguments.addAll(List.of("--release", "17", "-encoding", "UTF-8", "-parameters", "-proc:none"));
            arguments.addAll(List.of("-d", classes.toString(), "-cp", String.join(File.pathSeparator, libraries())));
            run("javac", arguments);
            run("jar", List.of("--create", "--file", jar.toString(), "-C", classes.toString(), "."));
        }
        return jar;
    }

    /** The class path of a JVM that runs the release, with this module's test classes as its application. */
    static String classPath() throws Exception {
        List<String> entries = new ArrayList<>(List.of(locationOf(Release.class).toString(), jar().toString()));
        for (String module : MODULES) {
            entries.add(sources().resolve(module).resolve("src/main/resources").toString());
        }
        entries.addAll(libraries());
        return String.join(File.pathSeparator, entries);
    }

    /** The third-party jars on this JVM's class path. */
    static List<String> libraries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("murmuration-"))
                .toList();
    }

    /** The jar or directory that a class was loaded from. */
    static Path locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    static void run(String tool, List<String> arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
        int exit = ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments.toArray(String[]::new));
        assertThat(exit).as(() -> output.toString(StandardCharsets.UTF_8)).isZero();
    }

    private static String git(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", CHECKOUT.toString()));
        command.addAll(List.of(arguments));
        Process git = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(git.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }
}
