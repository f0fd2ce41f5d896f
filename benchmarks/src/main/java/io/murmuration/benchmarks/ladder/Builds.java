package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.Checkouts;
import io.murmuration.testkit.jvm.JvmChild;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The class paths with which this build's benchmarks run on a build of the libraries. */
public final class Builds {
    static final String OWN = System.getProperty("java.class.path");

    private static final List<String> MODULES =
            List.of("persistence", "sharding", "cluster-bootstrap", "http", "rocksdb");

    private Builds() {}

    /** Takes a release, a compiled checkout or a class path. This build's libraries and their defaults are left out. */
    public static String classPath(String build) throws Exception {
        List<String> libraries = List.of(build.split(File.pathSeparator, -1));
        Path checkout = build.matches("\\d+\\.\\d+\\.\\d+") ? release(build) : Path.of(libraries.get(0));
        if (Files.exists(checkout.resolve("pom.xml"))) {
            libraries = Checkouts.classes(checkout, MODULES).stream()
                    .map(Path::toString)
                    .toList();
            libraries.forEach(classes -> require(Files.isDirectory(Path.of(classes)), classes + " is missing."));
        }
        require(Files.exists(checkout), checkout + " does not exist.");
        List<String> entries = new ArrayList<>(List.of(location(Builds.class), location(JvmChild.class)));
        entries.addAll(libraries);
        Stream.of(OWN.split(File.pathSeparator, -1))
                .filter(entry -> new File(entry).getName().matches("(?!murmuration-).*\\.jar"))
                .forEach(entries::add);
        return String.join(File.pathSeparator, entries);
    }

    /** The driver of the comparisons builds it once, from the git history. */
    private static Path release(String version) throws Exception {
        String driver = System.getProperty("benchmarks.driver", "benchmarks/peers/drive");
        require(
                new ProcessBuilder(driver, "--check", version)
                                .inheritIO()
                                .start()
                                .waitFor()
                        == 0,
                version + " could not be built.");
        return Path.of(driver).resolveSibling("../target/releases/" + version);
    }

    private static String location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(
                    problem + " Use a release from 0.4.0 on, a checkout after \"mvn compile\", or a class path.");
        }
    }
}
