package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.release.Manual.Sample;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples and samples of the previous release work with this build, after each {@link UpgradeStep}. */
@Tag("extended")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class PreviousProgramsIT {
    private static final String QUICK = "!extended & !slow";
    private static final String LONG = "extended | slow";

    private PreviousPrograms programs;

    @BeforeEach
    void copyTheRelease(@TempDir Path directory) throws Exception {
        programs = PreviousPrograms.copy(Release.NEWEST, directory);
    }

    /** The library of the demos is compiled with them. */
    static Stream<String> examples() throws Exception {
        return Release.NEWEST.modules().stream()
                .filter(module -> module.startsWith("examples/") && !module.endsWith("demo-support"));
    }

    /** Where the other samples are, apart from the HOCON. */
    static Stream<String> sampleDirectories() throws Exception {
        Manual manual = new Manual(Release.NEWEST.sources());
        List<String> examples = examples().toList();
        return manual.samples().stream()
                .filter(sample -> !isConfig(sample))
                .map(sample -> PreviousPrograms.directoryOf(sample, manual))
                .filter(directory -> examples.stream().noneMatch(example -> directory.startsWith(example + "/src/")))
                .distinct()
                .sorted();
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExamplePassesItsQuickTests(String example) throws Exception {
        assertThat(programs.testExample(example, QUICK))
                .filteredOn(PreviousProgramsIT::failed)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("examples")
    @Tag("slow")
    void anExamplePassesItsLongTests(String example) throws Exception {
        assertThat(programs.testExample(example, LONG))
                .filteredOn(PreviousProgramsIT::failed)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("sampleDirectories")
    void theSamplesCompile(String directory) throws Exception {
        assertThat(programs.compileSamples(directory).output()).isDirectoryRecursivelyContaining("glob:**.class");
    }

    @ParameterizedTest
    @MethodSource("sampleDirectories")
    @Tag("slow")
    void theSamplesPassTheirTests(String directory) throws Exception {
        assertThat(programs.testSamples(directory))
                .filteredOn(PreviousProgramsIT::failed)
                .isEmpty();
    }

    @Test
    void theConfigurationSamplesLoad() throws Exception {
        assertThat(programs.manual().samples())
                .filteredOn(PreviousProgramsIT::isConfig)
                .isNotEmpty()
                .allSatisfy(sample -> {
                    assertThat(sample.regions()).isNotEmpty();
                    ConfigSample.check(sample.text());
                });
    }

    private static boolean isConfig(Sample sample) {
        return sample.file().toString().endsWith(".conf");
    }

    private static boolean failed(String outcome) {
        return outcome.startsWith("FAILED");
    }
}
