package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Backup;
import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged tool in a directory of its own, with a heap that is smaller than the backup it takes. */
@Tag("extended")
@Tag("parallel")
final class CliJarIT {
    private static final int STATE_MEBIBYTES = 64;

    @TempDir
    private Path directory;

    record Pages(List<String> pages) {}

    @Test
    void takesABackupAndReadsAJournalWithoutACheckout() throws Exception {
        Path classes = Path.of(MurmurationCommand.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        File[] jars = classes.getParent().toFile().listFiles((parent, name) -> name.endsWith("-cli.jar"));
        assertThat(jars).as("the jar that mvn package builds").hasSize(1);
        Files.copy(jars[0].toPath(), directory.resolve("cli.jar"));
        Pages state = new Pages(Collections.nCopies(STATE_MEBIBYTES, "x".repeat(1 << 20)));
        StateMachine<Pages> machine = StateMachine.startingFrom(new Pages(List.of()))
                .on(AdminNodes.Add.class, (pages, add, meta) -> Applied.of(new Pages(List.copyOf(state.pages())), 0L))
                .covering(AdminNodes.Add.class);

        try (AdminNodes nodes = new AdminNodes(directory, "n1")) {
            AdminNodes.result(
                    nodes.start("n1").start(Group.of("large", machine)).ask(new AdminNodes.Add(7), AdminNodes.LONG));
            assertThat(run("backup", "--url", nodes.url("n1"), "--out", "large.backup"))
                    .startsWith("Wrote large.backup");
        }

        assertThat(Backup.check(directory.resolve("large.backup")).bytes()).isGreaterThan(STATE_MEBIBYTES << 20);
        assertThat(run("--version").strip()).isEqualTo("Murmuration " + VersionTest.ofThePom());
        assertThat(run("journal", "inspect", "n1")).contains("large");
        assertThat(run("journal", "dump", "n1", "--group", "large", "--records"))
                .contains("Add")
                .doesNotContain("Add[amount=7]");
        String application = classes.resolveSibling("test-classes").toString();
        assertThat(run("journal", "dump", "n1", "--group", "large", "--records", "--class-path", application))
                .contains("Add[amount=7]");
    }

    private String run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx40m", "-jar", "cli.jar"));
        command.addAll(List.of(arguments));
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("MURMURATION_ADMIN_TOKEN", AdminNodes.TOKEN);
        builder.environment().remove("CLASSPATH");
        Process process = builder.start();
        try {
            assertThat(process.waitFor()).as(Files.readString(err)).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(err).content().doesNotContain("SLF4J");
        return Files.readString(out);
    }
}
