package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.examples.bank.fleet.ProcessRef;
import io.murmuration.examples.bank.fleet.RunFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI against real nodes: manual operations, and the death of the launcher. */
@Tag("slow")
@Tag("parallel")
class BankCliIT {
    private static final int NODES = 3;
    private static final Duration UP_WITHIN = Duration.ofSeconds(90);
    private static final Duration GONE_WITHIN = Duration.ofSeconds(15);

    @TempDir
    private Path dir;

    private final Launches launches = new Launches();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    /** The bit for signal 2 in the kernel's signal masks. */
    private static final long SIGINT = 1L << 1;

    private Process launcher;

    @AfterEach
    void end() throws Exception {
        if (launcher != null && launcher.isAlive()) {
            launcher.destroyForcibly().waitFor();
        }
    }

    @Test
    void runsABankThatIsKilledPausedRestartedAndStartedAgain() throws Exception {
        up();
        assertThat(run("open", "alice")).as(err.toString()).isZero();
        assertThat(run("deposit", "alice", "500", "--key", "k1")).isZero();
        assertThat(run("deposit", "alice", "500", "--key", "k1")).isZero();
        assertThat(run("withdraw", "alice", "501")).isEqualTo(Exit.REJECTED);
        assertThat(run("balance", "bob")).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("insufficient-funds", "no-such-account");
        loadsAFileWithBadRowsOnce();
        faults();
        List<ProcessRef> before = processes();

        interrupt();

        assertThat(launcher.waitFor(20, TimeUnit.SECONDS))
                .as("Ctrl-C stops all in order")
                .isTrue();
        assertThat(before).allSatisfy(process -> assertThat(process.find()).isEmpty());
        up();
        assertThat(cutNodes()).as("a new launcher starts healed").containsExactly(false, false, false);
        assertThat(answer("balance", "alice").get("balance").asLong()).isEqualTo(370);
        diesWithItsLauncher();
    }

    private void loadsAFileWithBadRowsOnce() throws Exception {
        Path file = dir.resolve("rows.csv");
        Files.writeString(
                file, "id,from,to,amount\nr1,,bob,50\nnot a row\nr2,alice,bob,30\nr3,alice,,100\nr4,bob,,1.5\n");

        assertThat(run("load", file.toString())).isEqualTo(Exit.REJECTED);
        assertThat(err.toString())
                .contains("line 3: expected 4 fields")
                .contains("line 6: the amount must be a positive whole number");
        assertThat(out.toString()).contains("Accepted 3, refused 0, bad 2");
        assertThat(run("load", file.toString())).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("Resuming: 3 rows were already completed");
        assertThat(answer("balance", "alice").get("balance").asLong()).isEqualTo(370);
        assertThat(answer("total").get("total").asLong()).isEqualTo(450);
    }

    private void faults() throws Exception {
        assertThat(run("kill", "n1")).isZero();
        assertThat(answer("balance", "alice").get("balance").asLong()).isEqualTo(370);
        assertThat(run("status")).isZero();
        assertThat(out.toString()).contains("is not running").contains("leader");
        assertThat(run("restart", "n1")).isZero();
        // Before it answers, n3 alone is no majority once n2 is paused.
        await().atMost(UP_WITHIN).until(() -> answer("status").size() == NODES);
        assertThat(run("pause", "n2")).isZero();
        assertThat(answer("balance", "alice").get("balance").asLong()).isEqualTo(370);
        assertThat(run("resume", "n2")).isZero();
        cuts();
        assertThat(run("pause", "n3")).isZero();
    }

    private void cuts() throws Exception {
        assertThat(run("cut", "n1")).isZero();
        assertThat(run("cut", "n2")).isZero();
        assertThat(cutNodes()).containsExactly(true, true, false);
        assertThat(run("total", "--timeout", "1s")).as("there is no quorum").isEqualTo(Exit.REJECTED);
        assertThat(run("heal", "n1")).isZero();
        assertThat(answer("total", "--timeout", "1m").get("total").asLong()).isEqualTo(450);
        assertThat(run("status")).isZero();
        assertThat(out.toString()).contains("n2 is cut off").doesNotContain("n1 is cut off");
        assertThat(run("heal")).isZero();
        assertThat(cutNodes()).containsExactly(false, false, false);
        assertThat(run("cut", "n1")).isZero();
    }

    private List<Boolean> cutNodes() throws Exception {
        JsonNode views = await().atMost(UP_WITHIN).until(() -> answer("status"), all -> all.size() == NODES);
        return views.findValues("cut").stream().map(JsonNode::asBoolean).toList();
    }

    private void diesWithItsLauncher() throws Exception {
        List<ProcessRef> nodes = processes();
        assertThat(nodes)
                .hasSize(NODES)
                .allSatisfy(node -> assertThat(node.find()).isPresent());
        assertThat(run("pause", "n2")).isZero();

        launcher.destroyForcibly().waitFor();

        await().atMost(GONE_WITHIN)
                .untilAsserted(() -> assertThat(nodes)
                        .allSatisfy(node -> assertThat(node.find()).isEmpty()));
        assertThat(run("kill", "n1")).isEqualTo(Exit.REJECTED);
    }

    private List<ProcessRef> processes() {
        return RunFile.read(dir).orElseThrow().nodes().stream()
                .map(RunFile.Running::process)
                .toList();
    }

    @Test
    void leavesNothingBehindWhenTheDemoIsInterrupted() throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("temporary"));
        Path file = dir.resolve("payments.csv");
        Files.writeString(file, "p1,,bob,50\n");
        Path log = dir.resolve("launcher.log");
        launcher = launches.start(
                List.of("-Djava.io.tmpdir=" + temporary), List.of("demo", "--file", file.toString()), log);
        await().atMost(UP_WITHIN).until(() -> Launches.read(log).contains("Starting 5 nodes"));
        assertThat(temporary).isNotEmptyDirectory();

        interrupt();

        assertThat(launcher.waitFor(20, TimeUnit.SECONDS))
                .as(Launches.read(log))
                .isTrue();
        assertThat(temporary).isEmptyDirectory();
    }

    /** A shell's background jobs and their children ignore SIGINT. SIGTERM then exercises the same path. */
    private String interruption() throws Exception {
        Path status = Path.of("/proc", Long.toString(launcher.pid()), "status");
        if (!Files.exists(status)) {
            return "INT";
        }
        long ignored = Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .mapToLong(line -> Long.parseUnsignedLong(
                        line.substring("SigIgn:".length()).trim(), 16))
                .findFirst()
                .orElse(0);
        return (ignored & SIGINT) == 0 ? "INT" : "TERM";
    }

    private void interrupt() throws Exception {
        new ProcessBuilder("/bin/sh", "-c", "kill -" + interruption() + " " + launcher.pid())
                .start()
                .waitFor();
    }

    private void up() throws IOException {
        launcher = launches.up(NODES, dir, dir.resolve("launcher.log"));
    }

    private JsonNode answer(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--json");
        out.getBuffer().setLength(0);
        assertThat(run(all.toArray(String[]::new))).as(err.toString()).isZero();
        return new ObjectMapper().readTree(out.toString());
    }

    private int run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--dir", dir.toString()));
        return BankMain.line()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(all.toArray(String[]::new));
    }
}
