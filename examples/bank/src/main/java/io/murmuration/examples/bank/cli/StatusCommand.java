package io.murmuration.examples.bank.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.ReplicaRole;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.client.Placements;
import io.murmuration.examples.bank.fleet.NodeState;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints a table of each node's view of the group. The views may differ. */
@Command(name = "status", description = "Shows each node's view of the group.", mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    private static final Duration RESPONSE_TIMEOUT_MAX = Duration.ofSeconds(3);
    private static final String ROW = "%-5s %-13s %5s %-7s %9s %9s %9s %6s %10s%n";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin
    private final Connection connection = new Connection();

    private record Line(String name, URI url, Optional<NodeView> view, String otherwise, boolean cut) {}

    @Override
    public Integer call() throws InterruptedException {
        List<Line> lines = fetch();
        PrintWriter out = spec.commandLine().getOut();
        if (connection.json()) {
            ArrayNode views = new ObjectMapper().createArrayNode();
            lines.forEach(line -> line.view()
                    .ifPresent(
                            view -> views.add(view.json().<ObjectNode>deepCopy().put("cut", line.cut()))));
            out.println(views);
        } else if (lines.stream()
                .anyMatch(line -> line.view().filter(NodeView::isSharded).isPresent())) {
            printSharded(out, lines);
        } else {
            print(out, lines);
        }
        return lines.stream().anyMatch(line -> line.view().isPresent()) ? Exit.DONE : Exit.REJECTED;
    }

    private Duration limit() {
        return connection.timeout().compareTo(RESPONSE_TIMEOUT_MAX) < 0 ? connection.timeout() : RESPONSE_TIMEOUT_MAX;
    }

    private List<Line> fetch() {
        Duration limit = limit();
        List<URI> urls = connection.urls();
        List<NodeState> states = NodeState.of(connection.dir());
        List<CompletableFuture<Line>> asked = new ArrayList<>();
        for (URI url : urls) {
            asked.add(CompletableFuture.supplyAsync(() -> line(url, states, limit), task -> new Thread(task).start()));
        }
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private static Line line(URI url, List<NodeState> states, Duration limit) {
        Optional<NodeState> state =
                states.stream().filter(node -> node.spec().url().equals(url)).findFirst();
        String name = state.map(node -> node.spec().id()).orElse(url.getAuthority());
        Optional<NodeView> view = NodeView.of(url, limit);
        String otherwise = state.map(node -> switch (node.process()) {
                    case RUNNING -> "does not respond";
                    case PAUSED -> "does not respond: it is paused";
                    case STOPPED -> "is not running";
                })
                .orElse("cannot be reached");
        return new Line(
                view.map(NodeView::node).orElse(name),
                url,
                view,
                otherwise,
                state.map(NodeState::cut).orElse(false));
    }

    private static void print(PrintWriter out, List<Line> lines) {
        long furthest = lines.stream()
                .flatMap(line -> line.view().stream())
                .mapToLong(view -> view.number("last"))
                .max()
                .orElse(0);
        out.printf(ROW, "node", "role", "term", "leader", "last", "commit", "applied", "lag", "disk");
        printEach(out, lines, (name, view) -> print(out, name, view, furthest));
    }

    private void printSharded(PrintWriter out, List<Line> lines) throws InterruptedException {
        ShardTables tables = new ShardTables(out);
        tables.printHeading();
        printEach(out, lines, tables::printNode);
        List<URI> responding = lines.stream()
                .filter(line -> line.view().isPresent())
                .map(Line::url)
                .toList();
        try (BankClient client = new BankClient(responding, RESPONSE_TIMEOUT_MAX)) {
            tables.printPlacement(Placements.read(client, limit()));
        }
    }

    private static void printEach(PrintWriter out, List<Line> lines, BiConsumer<String, NodeView> row) {
        for (Line line : lines) {
            line.view()
                    .ifPresentOrElse(
                            view -> row.accept(line.name(), view),
                            () -> out.printf("%-5s %s%n", line.name(), line.otherwise()));
            if (line.cut()) {
                out.println(
                        "      " + line.name() + " is cut off; reconnect it with \"bank heal " + line.name() + "\".");
            }
        }
    }

    private static void print(PrintWriter out, String name, NodeView view, long furthest) {
        out.printf(
                ROW,
                name,
                view.role(),
                view.number("term"),
                view.leader().isEmpty() ? "-" : view.leader(),
                view.number("last"),
                view.number("commit"),
                view.number("applied"),
                furthest - view.number("applied"),
                String.format(Locale.ROOT, "%.1f MiB", view.number("diskBytes") / 1048576.0));
        notes(view).forEach(note -> out.println("      " + note));
    }

    /** Returns the details that have no column in the table. */
    private static List<String> notes(NodeView view) {
        List<String> notes = new ArrayList<>();
        List<String> learners = view.names("learners");
        List<String> outgoing = view.names("outgoing");
        if (view.replicaRole() == ReplicaRole.LEADER && !learners.isEmpty()) {
            notes.add("learners: " + String.join(", ", learners));
        }
        if (view.replicaRole() == ReplicaRole.LEADER && !outgoing.isEmpty()) {
            notes.add("until the membership change completes, a quorum also needs a majority of: "
                    + String.join(", ", outgoing));
        }
        if (!view.change().isEmpty()) {
            notes.add(view.change());
        }
        if (!view.why().isEmpty()) {
            notes.add(view.why());
        }
        return notes;
    }
}
