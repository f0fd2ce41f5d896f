package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts the bank's launchers as processes, always on the same free ports. */
final class Launches {
    private static final int NODES_MAX = 5;
    private static final Duration UP_WITHIN = Duration.ofMinutes(3);

    private final List<String> ports = ports();

    /** Returns when the nodes have a leader. */
    Process up(int nodes, Path dir, Path log) throws IOException {
        Process launcher =
                start(List.of(), List.of("up", "--nodes", Integer.toString(nodes), "--dir", dir.toString()), log);
        try {
            await().atMost(UP_WITHIN).until(() -> read(log).contains("All nodes are running.") || !launcher.isAlive());
            assertThat(read(log)).contains("is the leader.");
            return launcher;
        } catch (RuntimeException | AssertionError e) {
            launcher.destroyForcibly();
            throw e;
        }
    }

    Process start(List<String> options, List<String> arguments, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), BankMain.class.getName()));
        command.addAll(arguments);
        command.addAll(ports);
        Files.deleteIfExists(log);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Three blocks of consecutive ports. Node i listens on a block's first port plus i - 1. */
    private static List<String> ports() {
        List<String> options = new ArrayList<>();
        for (String option : List.of("--http-port", "--remoting-port", "--management-port")) {
            List<Integer> block = FreePorts.take(NODES_MAX);
            while (block.get(NODES_MAX - 1) - block.get(0) != NODES_MAX - 1) {
                block = FreePorts.take(NODES_MAX);
            }
            options.addAll(List.of(option, Integer.toString(block.get(0))));
        }
        return options;
    }
}
