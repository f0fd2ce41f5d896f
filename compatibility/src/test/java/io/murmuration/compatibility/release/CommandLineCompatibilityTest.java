package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.murmuration.bootstrap.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command line that a release accepts is still accepted: by picocli, by a node and by the launcher scripts. */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class CommandLineCompatibilityTest {
    private static final Pattern NODE_OPTION = Pattern.compile("\"(--[a-z-]+)\"(, )?");
    private static final Pattern CASE_LABEL = Pattern.compile("(?m)^\\s+([\\w=*|-]+)\\)");

    @OnNewestRelease
    void keepsCommandsOptionsAndTheirArity(Release release) throws Exception {
        CommandSyntax released = CommandSyntax.of(release.sources(), release.modules(), List.of(release.jar()));
        List<String> successors = CurrentBuild.successorsOf(release);
        CommandSyntax current = CommandSyntax.of(Release.CHECKOUT, successors, CurrentBuild.modules());

        assertThat(released.elements())
                .contains("murmuration journal inspect", "bank up --nodes", "simulate --seeds", "idle --help");
        if (release != Release.V0_1_0) {
            assertThat(released.elements()).contains("chaos --minutes", "murmuration backup --url");
        }
        assertThat(current.breaks(released)).isEmpty();
    }

    @Test
    void tellsBreaksFromAdditions() {
        CommandSyntax released = tool(OptionSpec.builder("--a").arity("1"));

        assertThat(tool(OptionSpec.builder("--b", "--a").arity("0..1")).breaks(released))
                .isEmpty();
        assertThat(tool(OptionSpec.builder("--b").arity("1")).breaks(released)).containsExactly("tool --a is missing");
        assertThat(tool(OptionSpec.builder("--a").arity("2")).breaks(released))
                .containsExactly("tool --a takes 2 values instead of 1");
        assertThat(tool(OptionSpec.builder("--a").arity("1").required(true)).breaks(released))
                .containsExactly("tool --a has become required");
    }

    @OnNewestRelease
    void keepsTheOptionsOfANode(Release release) throws Exception {
        String source = Files.readString(
                release.sources().resolve("cluster-bootstrap/src/main/java/io/murmuration/bootstrap/NodeConfig.java"));
        // An option that takes a value is listed with its key.
        List<String> options = NODE_OPTION
                .matcher(source)
                .results()
                .map(option -> option.group(1) + (option.group(2) == null ? "" : " n1=127.0.0.1:1"))
                .toList();

        assertThat(options).contains("--data-dir n1=127.0.0.1:1").allMatch(CommandLineCompatibilityTest::nodeAccepts);
        assertThat(List.of("--unknown value", "--data-dir", "--bootstrap value"))
                .noneMatch(CommandLineCompatibilityTest::nodeAccepts);
    }

    @OnNewestRelease
    void keepsTheLaunchersAndTheArgumentsThatTheyHandle(Release release) throws Exception {
        List<String> released = launchers(release.sources(), release.modules());

        assertThat(released)
                .contains("examples/bank/bank", "cluster-bootstrap/murmuration --class-path", "benchmarks/run journal");
        assertThat(launchers(Release.CHECKOUT, release.modules())).containsAll(released);
    }

    @OnEarlierReleases
    void keepsTheCommandLinesOfEarlierReleases(Release release) throws Exception {
        keepsCommandsOptionsAndTheirArity(release);
        keepsTheOptionsOfANode(release);
        keepsTheLaunchersAndTheArgumentsThatTheyHandle(release);
    }

    /** Whether a node reads past these arguments, and so refuses the one that follows them. */
    private static boolean nodeAccepts(String arguments) {
        Throwable refusal = catchThrowable(() -> NodeConfig.load((arguments + " --next").split(" ", -1)));
        return String.valueOf(refusal).contains("\"--next\"");
    }

    /** Each script, and each label of its case statements. Running a script would start a build. */
    private static List<String> launchers(Path checkout, List<String> modules) throws IOException {
        List<String> found = new ArrayList<>();
        for (String module : modules) {
            try (Stream<Path> files = Files.list(checkout.resolve(module))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String name = module + "/" + file.getFileName();
                    String text = name.contains(".") ? "" : Files.readString(file);
                    if (text.startsWith("#!")) {
                        found.add(name);
                        CASE_LABEL
                                .matcher(text)
                                .results()
                                .flatMap(labels -> Stream.of(labels.group(1).split("\\|", -1)))
                                .filter(label -> !label.equals("*"))
                                .forEach(label -> found.add(name + " " + label));
                    }
                }
            }
        }
        return found;
    }

    private static CommandSyntax tool(OptionSpec.Builder option) {
        return new CommandSyntax(List.of(CommandSpec.create().name("tool").addOption(option.build())));
    }
}
