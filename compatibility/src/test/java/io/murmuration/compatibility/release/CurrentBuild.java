package io.murmuration.compatibility.release;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Locates the classes of this build that the gates compare with a {@link Release}. */
final class CurrentBuild {
    private static final List<String> FRAMEWORK =
            List.of("framework/machine", "framework/raft", "framework/state", "framework/runtime");

    private CurrentBuild() {}

    /** The directories that hold the sources of a release's modules now. Up to 0.5.0, the framework is one module. */
    static List<String> successorsOf(Release release) throws Exception {
        return release.modules().stream()
                .flatMap(module -> module.equals("framework") ? FRAMEWORK.stream() : Stream.of(module))
                .toList();
    }

    /** The jars or class directories of the libraries, the examples and the benchmarks. */
    static List<Path> modules() throws Exception {
        Path tests = Release.locationOf(CurrentBuild.class);
        List<Path> modules = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && !Release.libraries().contains(entry) && !tests.equals(Path.of(entry))) {
                modules.add(Path.of(entry));
            }
        }
        // The other modules have the same build directory as this one, which compiles the starter.
        Path classes = Release.CHECKOUT.resolve("compatibility").relativize(tests.resolveSibling("classes"));
        for (String name : successorsOf(Release.NEWEST)) {
            Path module = Release.CHECKOUT.resolve(name);
            if (!name.equals("examples/starter") && modules.stream().noneMatch(entry -> entry.startsWith(module))) {
                modules.add(module.resolve(classes));
            }
        }
        return modules;
    }

    /** The counterpart of {@link Release#classPath}. It includes each example's {@code application.conf}. */
    static String classPath() throws Exception {
        return Stream.of(List.of(Release.locationOf(CurrentBuild.class)), modules(), Release.libraries())
                .flatMap(List::stream)
                .map(Object::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }
}
