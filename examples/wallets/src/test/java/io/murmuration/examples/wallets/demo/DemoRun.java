package io.murmuration.examples.wallets.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.wallets.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of the demo in its own JVM, with so little memory and log that the nodes need their tables on disk. */
record DemoRun(int exitCode, String printed) {
    /** Also checks that the demo deletes its files. */
    static DemoRun in(Path directory, String... options) throws Exception {
        Path output = directory.resolve("output");
        Path data = directory.resolve("data");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "demo",
                "--dir",
                data.toString(),
                "-Dmurmuration.entities.memory-max=8MiB",
                "-Dmurmuration.tail-bytes-max=0"));
        command.addAll(List.of(options));

        Process demo = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = demo.waitFor(8, TimeUnit.MINUTES);

            String printed = Files.readString(output);
            System.out.println(printed);
            assertThat(ended).as(printed).isTrue();
            assertThat(data).isEmptyDirectory();
            return new DemoRun(demo.exitValue(), printed);
        } finally {
            demo.destroyForcibly(); // Its nodes exit with it.
        }
    }
}
