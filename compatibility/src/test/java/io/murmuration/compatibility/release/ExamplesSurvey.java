package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.bank.cli.BankMain;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Like {@link JsonSurvey}, for the commands of a plain and a sharded bank, and for the counter benchmark. */
final class ExamplesSurvey {
    private static final List<String> COMMANDS = List.of(
            "open ann",
            "open bob",
            "deposit ann 100",
            "withdraw ann 1",
            "transfer ann bob 1",
            "balance ann",
            "total",
            "status",
            "explain");

    private ExamplesSurvey() {}

    public static void main(String[] files) throws Exception {
        // In 0.5.0, "bank status" blocks a thread of this pool, and the nodes need another one to answer it.
        System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "4");
        FixtureWriter.haltOnFailure();
        JsonSurvey survey = new JsonSurvey(files[0]);
        survey.add("benchmarks/run", benchmark());
        bank(survey, "plain", List.of("n1"), "");
        bank(survey, "sharded", NAMES, " --shards=2");
        survey.finish(files[1]);
    }

    private static JsonNode benchmark() throws Exception {
        String options = "--nodes=1 --from=leader --operations=add --outstanding=1 --seconds=2 --warm-up=2"
                + " --heap=256m --dir=. --json=report.json";
        CommandLine benchmark = new CommandLine(Class.forName("io.murmuration.benchmarks.CounterBenchmark"));
        assertThat(benchmark.setCaseInsensitiveEnumValuesAllowed(true).execute(options.split(" ", -1)))
                .isZero();
        return JsonSurvey.parse(Files.readString(Path.of("report.json")));
    }

    private static void bank(JsonSurvey survey, String name, List<String> nodes, String options) throws IOException {
        String members = nodes.stream()
                .map(node ->
                        " --member=" + node + "=127.0.0.1:" + FreePorts.take(1).get(0))
                .collect(Collectors.joining());
        List<String> connection = new ArrayList<>(List.of("--json", "--dir=" + name));
        for (String node : nodes) {
            List<Integer> ports = FreePorts.take(2);
            String own = " node --id=%s --dir=%s --http-port=%d --management-port=%d"
                    .formatted(node, name, ports.get(0), ports.get(1));
            MainMethods.main(new String[] {BankMain.class.getName() + own + members + options});
            connection.add("--url=http://127.0.0.1:" + ports.get(0));
        }
        Consumer<String> run = command -> survey.add(
                "bank " + command.split(" ", 2)[0] + " (" + name + ")",
                JsonSurvey.parse(JsonSurvey.output(BankMain.class, 0, command, connection.toArray())));
        COMMANDS.forEach(command -> survey.repeat(() -> run.accept(command)));
        run.accept("load " + Files.writeString(Path.of(name + ".csv"), "id,from,to,amount\np1,ann,bob,1\n"));
    }
}
