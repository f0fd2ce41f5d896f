package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No load of {@link SmallHeapNode} exhausts a heap of 128 MB with default settings. */
@Tag("slow")
@Tag("parallel")
final class SmallHeapIT {

    @ParameterizedTest
    @EnumSource
    void aNodeEvictsSlowsOrRefuses(SmallHeapNode.Load load, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapNode.class.getName(),
                        load.name(),
                        "--node",
                        "n1",
                        "--members",
                        "n1",
                        "--addresses",
                        "n1=127.0.0.1:" + FreePorts.take(1).get(0),
                        "--data-dir",
                        directory.resolve("n1").toString(),
                        "-Dmurmuration.bootstrap.management=off",
                        "-Dmurmuration.ask-timeout=4m")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(node.waitFor()).as(Files.readString(output)).isZero();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
