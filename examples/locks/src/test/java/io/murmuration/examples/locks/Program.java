package io.murmuration.examples.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that is not a JVM, with its output in a file. */
final class Program implements AutoCloseable {
    private final Process process;
    private final Path output;

    Program(Path directory, List<String> command) throws IOException {
        output = Files.createTempFile(directory, "output", ".log");
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Runs a command to its end, and requires this exit code. */
    static String run(Path directory, int code, String... command) throws IOException, InterruptedException {
        try (Program program = new Program(directory, List.of(command))) {
            program.requireExit(code);
            return program.output();
        }
    }

    void requireExit(int code) throws InterruptedException {
        assertThat(process.waitFor(4, TimeUnit.MINUTES)).as(this::output).isTrue();
        assertThat(process.exitValue()).as(this::output).isEqualTo(code);
    }

    void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    void signal(String name) throws IOException, InterruptedException {
        run(output.resolveSibling(""), 0, "kill", "-" + name, String.valueOf(process.pid()));
    }

    String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rest of each line that begins with this word. */
    List<String> reported(String word) {
        return output().lines()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.substring(word.length() + 1))
                .toList();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
