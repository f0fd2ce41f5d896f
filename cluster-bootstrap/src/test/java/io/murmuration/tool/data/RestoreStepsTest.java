package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement.Node;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.tool.cli.Output;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

final class RestoreStepsTest {
    private static final List<Node> NODES = List.of(
            new Node("a", "east 1", "UP", 2, 1, false),
            new Node("b", "", "UNREACHABLE", 2, 0, false),
            new Node("c", "west", "DRAINED", 0, 0, false),
            new Node("d", "west", "DEAD", 1, 0, false));

    private final ObjectNode json = Output.object();

    @Command
    static final class Printer {
        @Mixin
        final Output output = new Output();
    }

    @Test
    void deadAndDrainedNodesAreNoMembersBecauseTheServiceWouldWaitForThem() {
        assertThat(hosts().names()).containsExactly("a", "b");
    }

    @Test
    void eachMemberGetsItsOwnCommandQuotedForAShell() {
        assertThat(print(true, true, true))
                .contains(
                        "murmuration restore '/it'\\''s/$x' --data-dir /data/b --node b --members a,b"
                                + " --zones 'a=east 1'\n",
                        "b: --data-dir /data/b -Dmurmuration.bootstrap-mode=never\n",
                        "murmuration release --service shop --confirm shop --url URL\n")
                .doesNotContain("--hold");
        assertThat(json.findValuesAsText("step")).containsExactly("stop", "restore", "start", "review", "release");
        assertThat(json.at("/steps/1/lines/0/words/2").asText()).isEqualTo("/it's/$x");
    }

    @Test
    void theFirstStepSaysWhenTheOutcomesAreStale() {
        print(true, true, true);

        assertThat(json.at("/steps/0/text").asText()).contains("has been released", "repeat the undo");
    }

    @Test
    void aBackupThatIsNotHeldStartsWithTheSettingAndNeedsNoRelease() {
        assertThat(print(true, false, false).lines().filter(line -> line.contains(": --data-dir")))
                .hasSize(2)
                .allMatch(line -> line.endsWith("--hold timers,effects,projections"));
        assertThat(json.findValuesAsText("step")).endsWith("review", "restart");
    }

    @Test
    void aBackupWithoutAHoldOrOutcomesNeedsAComparisonAndNoRelease() {
        assertThat(print(false, false, false)).contains("--hold timers").doesNotContain("murmuration release");
        assertThat(json.findValuesAsText("step")).endsWith("compare", "restart");
    }

    @Test
    void aHoldOfSomeWorkIsReleasedAfterTheRestart() {
        assertThat(print(true, false, true)).contains("--hold timers");
        assertThat(json.findValuesAsText("step")).endsWith("review", "restart", "release");
    }

    private static Hosts hosts() {
        return Hosts.of(new ServicePlacement("shop", 3, true, null, 0, 0, List.of(), NODES, List.of(), List.of()));
    }

    private String print(boolean hasOutcomes, boolean held, boolean holdsAny) {
        Printer printer = new Printer();
        StringWriter text = new StringWriter();
        new CommandLine(printer).setOut(new PrintWriter(text, true));
        Layout layout = new Layout("shop", 2, 2, Partitions.NONE);
        var written = new TimeRestore.Written(
                Path.of("/it's/$x"), Path.of("/list"), layout, hosts(), hasOutcomes, held, holdsAny, json);
        new RestoreSteps(written, "/data/{node}", RestoreSteps.ANY_URL).report(printer.output, json);
        return text.toString();
    }
}
