package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The releases, compiled from the repository's history and cached in {@code ~/.cache/murmuration}. */
enum Release {
    V0_1_0,
    V0_2_0,
    V0_3_0,
    V0_4_0,
    V0_5_0,
    V0_6_0;

    static final Release NEWEST = values()[values().length - 1];

    /** The root of this checkout; tests run in the module's directory. */
    static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    private static final String TABLE = "docs/operations/upgrades.md";
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\| `(\\p{XDigit}{8,})` \\| (\\d+) \\|");

    /** Such as {@code 0.1.0}. */
    String version() {
        return name().substring(1).replace('_', '.');
    }

    String commit() {
        return row().group(2);
    }

    boolean isAtLeast(Release other) {
        return compareTo(other) >= 0;
    }

    /** The highest feature level. */
    int featureLevel() {
        return Integer.parseInt(row().group(3));
    }

    /** The directories of all modules with Java sources, except the benchmarks' adapters for other systems. */
    List<String> modules() throws Exception {
        Path root = sources();
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(path -> path.endsWith("src/main/java"))
                    .map(path -> root.relativize(path.resolve("../../..").normalize()))
                    .filter(module -> !module.startsWith("benchmarks/peers"))
                    .map(module -> module.toString().replace(File.separatorChar, '/'))
                    .sorted()
                    .toList();
        }
    }

    /**
     * The release's files, as in a checkout of its commit. In a checkout without history, this skips the calling test,
     * or fails it if {@code CI=true}.
     */
    Path sources() throws Exception {
        return BuildCache.get(cache().resolve("sources"), (scratch, sources) -> {
            requireHistory();
            Path archive = scratch.resolve("sources.zip");
            git("archive", "--format=zip", "--output=" + archive, commit());
            Zip.extract(archive, sources);
        });
    }

    /** The classes of all {@link #modules}, without resources. */
    Path jar() throws Exception {
        String name = "release-%x.jar".formatted(modules().hashCode());
        return BuildCache.get(cache().resolve(name), (scratch, jar) -> {
            Path classes = scratch.resolve("classes");
            compile(Files.createDirectory(classes), scratch.resolve("arguments"));
            run("jar", List.of("--create", "--no-compress", "--file", jar.toString(), "-C", classes.toString(), "."));
        });
    }

    /** The class path of a JVM that runs the release, with this module's test classes as its application. */
    String classPath() throws Exception {
        List<String> entries = new ArrayList<>(List.of(locationOf(Release.class).toString(), jar().toString()));
        for (String module : modules()) {
            Path resources = sources().resolve(module).resolve("src/main/resources");
            entries.add(resources + "-filtered");
            // An example's application.conf would configure every program on this class path.
            if (!Files.exists(resources.resolve("application.conf"))) {
                entries.add(resources.toString());
            }
        }
        entries.addAll(libraries());
        return String.join(File.pathSeparator, entries);
    }

    @Override
    public String toString() {
        return version();
    }

    static List<Release> newest() {
        return List.of(NEWEST);
    }

    private MatchResult row() {
        return Objects.requireNonNull(rows().get(version()), () -> TABLE + " has no row for " + version());
    }

    /** The table of releases, by version. */
    static Map<String, MatchResult> rows() {
        try {
            Map<String, MatchResult> rows = new LinkedHashMap<>();
            ROW.matcher(Files.readString(CHECKOUT.resolve(TABLE)))
                    .results()
                    .forEach(row -> rows.put(row.group(1), row));
            return rows;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private Path cache() {
        String home = System.getenv("XDG_CACHE_HOME");
        Path root = home == null || home.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(home);
        return root.resolve("murmuration/releases").resolve(commit()).toAbsolutePath();
    }

    /** Runs javac in a JVM of its own, because it finishes before the optimizing compiler would pay off. */
    private void compile(Path classes, Path argumentFile) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--release", isAtLeast(V0_6_0) ? "25" : "17"));
        arguments.addAll(List.of("-encoding", "UTF-8", "-parameters"));
        arguments.addAll(List.of("-proc:none", "-nowarn", "-d", classes.toString()));
        arguments.addAll(List.of("-cp", String.join(File.pathSeparator, libraries())));
        for (String module : modules()) {
            try (Stream<Path> files = Files.walk(sources().resolve(module).resolve("src/main/java"))) {
                // The benchmarks repeat some of the libraries' package-info.java files.
                files.map(Path::toString)
                        .filter(file -> file.endsWith(".java") && !file.endsWith("package-info.java"))
                        .forEach(arguments::add);
            }
        }
        Files.write(
                argumentFile,
                arguments.stream()
                        .map(argument -> '"' + argument.replace("\\", "\\\\") + '"')
                        .toList());
        String javac = Path.of(System.getProperty("java.home"), "bin", "javac").toString();
        execute(List.of(javac, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Xms512m", "@" + argumentFile));
    }

    private static void requireHistory() throws Exception {
        boolean complete = Files.exists(CHECKOUT.resolve(".git"))
                && git("rev-parse", "--is-shallow-repository").equals("false");
        String remedy = "Comparing with a release needs the full git history. Clone it, or run git fetch --unshallow.";
        assumeTrue(complete || "true".equals(System.getenv("CI")), remedy);
        assertThat(complete).withFailMessage(remedy).isTrue();
    }

    private static String git(String... arguments) throws Exception {
        return execute(Stream.concat(Stream.of("git", "-C", CHECKOUT.toString()), Stream.of(arguments))
                .toList());
    }

    private static String execute(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }
}
