package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates the libraries of this build, which the gate compares with a {@link Release}. */
final class CurrentBuild {
    private CurrentBuild() {}

    /** The directories of the published modules in a checkout. */
    static List<Path> libraries(Path checkout) throws IOException {
        try (Stream<Path> top = Files.list(checkout);
                Stream<Path> framework = Files.list(checkout.resolve("framework"))) {
            return Stream.concat(top, framework)
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .filter(module -> !module.endsWith("benchmarks"))
                    .sorted()
                    .toList();
        }
    }

    /** The libraries and their dependencies. It has no example and no test, which could stand in for a release's. */
    static List<Path> classPath() throws Exception {
        // Every module has the same build directory as this one.
        Path classes = Release.CHECKOUT
                .resolve("compatibility")
                .relativize(Release.locationOf(CurrentBuild.class).resolveSibling("classes"));
        return Stream.concat(
                        libraries(Release.CHECKOUT).stream().map(module -> module.resolve(classes)),
                        Release.libraries().stream().map(Path::of))
                .toList();
    }
}
