package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process of a consumer project, with its output in a file. Closing kills it and its descendants. */
final class Child implements AutoCloseable {
    /** Long enough for a build that downloads its dependencies. */
    static final Duration TIMEOUT = Duration.ofMinutes(8);

    private final Process process;
    private final Path log;

    Child(ProcessBuilder builder) throws IOException {
        log = Files.createTempFile(builder.directory().toPath(), "output", ".log");
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process.getOutputStream().close();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    void awaitOutput(String text) throws IOException {
        await().atMost(TIMEOUT).until(() -> !process.isAlive() || output().contains(text));
        assertThat(output()).contains(text);
    }

    /** Waits for the exit, checks its code and returns the output. */
    String awaitExit(int code) throws IOException, InterruptedException {
        return awaitExit(code, TIMEOUT);
    }

    String awaitExit(int code, Duration timeout) throws IOException, InterruptedException {
        boolean exited = process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS);
        assertThat(exited).as("exited; output:%n%s", output()).isTrue();
        assertThat(process.exitValue()).as("exit code; output:%n%s", output()).isEqualTo(code);
        return output();
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Sends SIGKILL to one of its descendants and waits for the end. */
    void killDescendant(long pid) {
        ProcessHandle descendant = process.descendants()
                .filter(handle -> handle.pid() == pid)
                .findFirst()
                .orElseThrow();
        descendant.destroyForcibly();
        descendant.onExit().join();
    }

    @Override
    public void close() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
