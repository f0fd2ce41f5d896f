package io.murmuration.examples.bank.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.murmuration.examples.bank.client.NodeExplanation;
import io.murmuration.examples.bank.fleet.RunFile;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints each node's diagnosis of the group. The leader's is the most complete. */
@Command(name = "explain", description = "Shows each node's diagnosis of the group.", mixinStandardHelpOptions = true)
final class ExplainCommand implements Callable<Integer> {
    private static final Duration RESPONSE_TIMEOUT_MAX = Duration.ofSeconds(3);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin
    private final Connection connection = new Connection();

    private record Diagnosis(String name, Optional<NodeExplanation> explanation) {}

    @Override
    public Integer call() {
        List<Diagnosis> diagnoses = ask();
        PrintWriter out = spec.commandLine().getOut();
        if (connection.json()) {
            ArrayNode all = new ObjectMapper().createArrayNode();
            diagnoses.forEach(one -> one.explanation().ifPresent(explanation -> all.add(explanation.json())));
            out.println(all);
        } else {
            for (Diagnosis one : diagnoses) {
                List<String> sentences = one.explanation()
                        .map(NodeExplanation::sentences)
                        .orElse(List.of("This node does not respond: start it, or check that its port is reachable."));
                sentences.forEach(sentence -> out.printf("%-5s %s%n", one.name(), sentence));
            }
        }
        return diagnoses.stream().anyMatch(one -> one.explanation().isPresent()) ? Exit.DONE : Exit.REJECTED;
    }

    private List<Diagnosis> ask() {
        Duration limit =
                connection.timeout().compareTo(RESPONSE_TIMEOUT_MAX) < 0 ? connection.timeout() : RESPONSE_TIMEOUT_MAX;
        Optional<RunFile> runFile = RunFile.read(connection.dir());
        List<CompletableFuture<Diagnosis>> asked = new ArrayList<>();
        for (URI url : connection.urls()) {
            asked.add(CompletableFuture.supplyAsync(
                    () -> diagnose(url, runFile, limit), task -> new Thread(task).start()));
        }
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private static Diagnosis diagnose(URI url, Optional<RunFile> runFile, Duration limit) {
        String name = runFile.flatMap(file -> file.nodes().stream()
                        .filter(node -> node.spec().url().equals(url))
                        .findFirst())
                .map(node -> node.spec().id())
                .orElse(url.getAuthority());
        Optional<NodeExplanation> explanation = NodeExplanation.of(url, limit);
        return new Diagnosis(explanation.map(NodeExplanation::node).orElse(name), explanation);
    }
}
