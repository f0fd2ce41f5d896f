package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A JVM of a release or of this build that listens on loopback ports. Closing kills it and its descendants. */
final class ServerProcess implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final String ADMIN_TOKEN = "compatibility";

    private final Process process;
    private final Path log;

    ServerProcess(String classPath, Path directory, Class<?> main, List<String> arguments) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-Xmx512m", "-cp", classPath, main.getName()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        // Hides the examples' application.conf, also from the JVMs that this one starts.
        Path noSettings = Files.createFile(directory.resolve("empty.conf"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "\"-Dconfig.file=" + noSettings + "\"");
        builder.environment().put("MURMURATION_ADMIN_TOKEN", ADMIN_TOKEN);
        // A killed JVM leaves RocksDB's native library behind.
        builder.environment().put("ROCKSDB_SHAREDLIB_DIR", directory.toString());
        log = directory.resolve("output.log");
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Runs a program in a new directory below {@code scratch}, and requires the exit code 0. */
    static void run(String classPath, Path scratch, Class<?> main, Object... arguments) throws Exception {
        Path directory = Files.createTempDirectory(scratch, main.getSimpleName());
        List<String> words = Stream.of(arguments).map(String::valueOf).toList();
        try (ServerProcess program = new ServerProcess(classPath, directory, main, words)) {
            boolean succeeded = program.process.waitFor(8, TimeUnit.MINUTES) && program.process.exitValue() == 0;
            List<String> output = Files.readAllLines(program.log);
            output.forEach(System.out::println);
            String end = String.join("\n", output.subList(Math.max(0, output.size() - 30), output.size()));
            assertThat(succeeded)
                    .withFailMessage("%s failed. Its output ends with:%n%s", main, end)
                    .isTrue();
        }
    }

    void awaitListening(Collection<Integer> ports) throws IOException {
        try {
            await().atMost(TIMEOUT)
                    .failFast(() -> !process.isAlive())
                    .until(() -> ports.stream().allMatch(ServerProcess::listens));
        } catch (RuntimeException failure) {
            throw new AssertionError("Not all of " + ports + " are open. Output:\n" + Files.readString(log), failure);
        }
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> descendants = process.descendants().toList();
        descendants.forEach(ProcessHandle::destroyForcibly);
        // Before the parent is killed, because it reaps them.
        descendants.forEach(descendant -> descendant.onExit().join());
        process.destroyForcibly().onExit().join();
    }
}
