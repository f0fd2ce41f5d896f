package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.bootstrap.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs scripts in Bash, with the real {@code murmuration} and {@code rclone}, and none of the user's settings. */
final class OperatorShell {
    private static final String PRELUDE = """
            murmuration() { "$JAVA" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 %s "$@"; }
            """.formatted(MurmurationCommand.class.getName());

    private final Path directory;
    private final Map<String, String> environment;

    OperatorShell(Path directory, String rcloneConfiguration) throws IOException {
        this.directory = directory;
        this.environment = Map.of(
                "PATH", InstalledPrograms.find("rclone").getParent() + ":/usr/bin:/bin",
                "HOME", directory.toString(),
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "CLASSPATH", System.getProperty("java.class.path"),
                "RCLONE_CONFIG",
                        Files.writeString(directory.resolve("rclone.conf"), rcloneConfiguration)
                                .toString());
    }

    /** Each variable is written as NAME=VALUE. */
    CommandRun run(String script, String... variables) throws IOException, InterruptedException {
        Path out = directory.resolve("shell.out");
        Path err = directory.resolve("shell.err");
        ProcessBuilder builder = new ProcessBuilder("bash", "--norc", "-uc", PRELUDE + script)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            builder.environment().put(parts[0], parts[1]);
        }
        Process bash = builder.start();
        try {
            assertThat(bash.waitFor(3, TimeUnit.MINUTES)).as(script).isTrue();
        } finally {
            bash.descendants().forEach(ProcessHandle::destroyForcibly);
            bash.destroyForcibly();
        }
        CommandRun run = new CommandRun(bash.exitValue(), Files.readString(out), Files.readString(err));
        System.out.println("$ " + script.strip() + "\n" + run.err() + "exit " + run.code());
        return run;
    }
}
