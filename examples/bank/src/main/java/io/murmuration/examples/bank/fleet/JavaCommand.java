package io.murmuration.examples.bank.fleet;

import io.murmuration.testkit.jvm.JvmNetwork;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The command that starts a node's JVM.
 *
 * @param classPath the class path
 * @param options the JVM options
 * @param main the main class, followed by its arguments
 */
public record JavaCommand(String classPath, List<String> options, List<String> main) {
    /**
     * Tuned for a quick start and a small initial heap, because five nodes share one machine. The maximum heap fits a
     * ledger that remembers the maximum number of payments.
     */
    private static final List<String> OPTIONS =
            List.of("-Xms64m", "-Xmx1g", "-Xss512k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

    /**
     * Uses this process's JVM and class path.
     *
     * @param main the main class, followed by its arguments
     * @return the command
     */
    public static JavaCommand likeThisOne(String... main) {
        return new JavaCommand(System.getProperty("java.class.path", ""), OPTIONS, List.of(main));
    }

    /**
     * Returns a copy with another class path.
     *
     * @param other the class path
     * @return the command
     */
    public JavaCommand withClassPath(String other) {
        return new JavaCommand(other, options, main);
    }

    /** Returns a copy with further JVM options. */
    public JavaCommand withOptions(List<String> more) {
        return new JavaCommand(
                classPath, Stream.concat(options.stream(), more.stream()).toList(), main);
    }

    /** Returns the command line. */
    public List<String> line() {
        return with(List.of(), List.of());
    }

    /** Returns a copy without the test kit on its class path. Only the launcher needs it. */
    public JavaCommand withoutTestKit() {
        Path testKit;
        try {
            testKit = Path.of(JvmNetwork.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            return this;
        }
        List<String> rest = Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !Path.of(entry).toAbsolutePath().normalize().equals(testKit))
                .toList();
        // A single jar holds the bank too.
        return rest.isEmpty() ? this : withClassPath(String.join(File.pathSeparator, rest));
    }

    List<String> with(List<String> moreOptions, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(options);
        command.addAll(moreOptions);
        command.add("-cp");
        command.add(classPath);
        command.addAll(main);
        command.addAll(arguments);
        return command;
    }
}
