package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates the libraries of this build, which the gate compares with a {@link Release}. */
final class CurrentBuild {
    private CurrentBuild() {}

    /** The directories of the published modules. */
    static List<Path> libraries() throws IOException {
        try (Stream<Path> top = Files.list(Release.CHECKOUT);
                Stream<Path> framework = Files.list(Release.CHECKOUT.resolve("framework"))) {
            return Stream.concat(top, framework)
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .filter(module -> !module.endsWith("benchmarks"))
                    .sorted()
                    .toList();
        }
    }
}
