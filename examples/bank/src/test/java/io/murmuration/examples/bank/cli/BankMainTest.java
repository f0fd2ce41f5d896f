package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.bank.fleet.JavaCommand;
import io.murmuration.examples.bank.fleet.ProcessRef;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmNetwork;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;
import picocli.CommandLine;

class BankMainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void printsTheVersionOfThePom() throws Exception {
        String version = XPathFactory.newInstance()
                .newXPath()
                .evaluate("/*/*[local-name()='parent']/*[local-name()='version']", new InputSource("pom.xml"));

        assertThat(run("--version")).isZero();
        assertThat(out.toString().strip()).isEqualTo("Murmuration bank " + version);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nonsense | nonsense",
                "'' | Specify a command",
                "deposit a | CENTS",
                "deposit a ten | ten",
                "deposit a 0 | positive",
                "deposit a -5 | positive",
                "deposit a 1.5 | 1.5",
                "open a/b | account id",
                "transfer a a 1 | must differ",
                "total --timeout soon | 500ms",
                "total --url nowhere | http://127.0.0.1:8081",
                "up --nodes 0 | --nodes",
                "up --nodes many | many",
                "node --id n9 | members",
                "node --id n1 --member n1 | n1=127.0.0.1:25521",
                "node --id n1 --origin bank.example | is not an origin",
                "up --shards 0 | --shards must be from 1",
                "up --shards 4 --nodes 2 | at least 3 nodes",
                "demo --shards 4 --file x | omit --file",
                "node --id n9 --shards 4 | --join",
                "node --id n9 --join 127.0.0.1:1 | needs --shards",
                "node --id n1 --shards 4 --join 127.0.0.1:1 | is an initial member",
                "node --id n9 --shards 4 --join nowhere | must look like",
                "load | FILE",
                "load x --in-flight 0 | --in-flight",
                "cut | NODE",
                "kill | NODE"
            })
    void wrongUsageExitsWithTwoAndAReason(String arguments, String why) {
        assertThat(run(arguments.isEmpty() ? new String[0] : arguments.split(" ", -1)))
                .isEqualTo(Exit.USAGE);
        assertThat(err.toString()).contains(why).doesNotContain("Exception");
    }

    @Test
    void helpIsExitCodeZero() {
        assertThat(run("--help")).isZero();
        assertThat(run("deposit", "--help")).isZero();
        assertThat(out.toString()).contains("demo", "--key");
    }

    @Test
    void aPortThatIsTakenIsAClearError(@TempDir Path dir) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            assertThat(run("up", "--nodes", "1", "--dir", dir.toString(), "--http-port", Integer.toString(port)))
                    .isEqualTo(Exit.REJECTED);
            assertThat(err.toString())
                    .contains("bank: Port " + port + " (HTTP of n1) on 127.0.0.1 is taken")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void directoryWithoutABankIsAClearError(@TempDir Path dir) {
        assertThat(run("kill", "n1", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(run("restart", "n1", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(run("cut", "n1", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(run("heal", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(err.toString().lines())
                .hasSize(4)
                .allSatisfy(line -> assertThat(line).contains("No bank is running in", "bank up"));
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void theNodesOfAnOlderLauncherHaveAStatusButCannotBeCutOff(@TempDir Path dir) throws Exception {
        ProcessRef launcher = ProcessRef.of(ProcessHandle.current());
        Files.writeString(dir.resolve("bank.json"), """
                {"launcher": {"pid": %d, "startMillis": %d},
                 "nodes": [{"id": "n1", "host": "127.0.0.1", "httpPort": %d, "remotingPort": 2, "managementPort": 3}]}
                """.formatted(
                launcher.pid(), launcher.startMillis(), FreePorts.take(1).get(0)));

        assertThat(run("status", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(out.toString()).contains("n1    is not running");
        assertThat(run("cut", "n1", "--dir", dir.toString())).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("cannot be cut off", "bank up");
    }

    @Test
    void theNodesDoNotGetTheTestKit() {
        String testKit = Path.of(JvmNetwork.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath())
                .toString();
        JavaCommand command = JavaCommand.likeThisOne().withClassPath("bank.jar" + File.pathSeparator + testKit);

        assertThat(command.withoutTestKit().classPath()).isEqualTo("bank.jar");
    }

    @Test
    void aFileThatIsNotThereIsAClearError(@TempDir Path dir) {
        assertThat(run("load", dir.resolve("none.csv").toString())).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("cannot be read");
    }

    @Test
    void aBankThatCannotBeReachedIsExitCodeOneSinceNothingHappened() throws Exception {
        String url;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            url = "http://127.0.0.1:" + socket.getLocalPort();
        }

        assertThat(run("deposit", "a", "1", "--url", url, "--timeout", "300ms")).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("had no effect");
    }

    private int run(String... arguments) {
        CommandLine line = BankMain.line().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
