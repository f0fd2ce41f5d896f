package io.murmuration.benchmarks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates the compiled libraries in another checkout of this repository. */
public final class Checkouts {
    private static final List<String> FRAMEWORK =
            List.of("framework/machine", "framework/raft", "framework/state", "framework/runtime");

    private Checkouts() {}

    /** The class directories of the framework, which is one module up to 0.5.0, and of these other modules. */
    public static List<Path> classes(Path checkout, List<String> others) {
        boolean divided = Files.exists(checkout.resolve("framework/runtime/pom.xml"));
        List<String> framework = divided ? FRAMEWORK : List.of("framework");
        return Stream.concat(framework.stream(), others.stream())
                .map(module -> checkout.resolve(module).resolve("target/classes"))
                .toList();
    }
}
