package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.cli.ShellWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an operator does with the backup of a time. If the steps are followed as printed, no timer, effect or projection
 * runs before it has been reviewed.
 *
 * @param dataDirectory that of each new node, with {@value #NODE} for its name; null for one beside the backup
 * @param connection the options with which a command reaches the nodes
 */
record RestoreSteps(TimeRestore.Written written, @Nullable String dataDirectory, List<String> connection) {
    static final String NODE = "{node}";
    static final List<String> HOLD_OPTION = List.of("--hold", "timers,effects,projections");

    /** For nodes whose addresses are unknown. */
    static final List<String> ANY_URL = List.of("--url", "URL");

    /** @param words a command, or in the step {@code start} the options of a node */
    private record Line(@Nullable String node, List<String> words) {}

    private record Step(String name, String text, List<Line> lines) {}

    /** The arguments of a command that acts on a whole group or service. */
    static List<String> command(String name, Layout layout, List<String> options, List<String> connection) {
        List<String> subject = List.of(layout.isSharded() ? "--service" : "--group", layout.name());
        return Stream.of(List.of("murmuration", name), subject, options, connection)
                .flatMap(List::stream)
                .toList();
    }

    /** Prints the steps, and adds them to the result for {@code --json}. */
    void report(Output output, ObjectNode json) {
        written.hosts().names().forEach(json.put("held", written.held()).putArray("members")::add);
        ArrayNode all = json.putArray("steps");
        output.line("");
        output.line("Next steps:");
        for (Step step : steps()) {
            ArrayNode lines = all.addObject()
                    .put("step", step.name())
                    .put("text", step.text())
                    .putArray("lines");
            output.line("%d. %s", all.size(), step.text());
            for (Line line : step.lines()) {
                String text = ShellWords.join(line.words());
                output.line("     %s%s", step.name().equals("start") ? line.node() + ": " : "", text);
                ObjectNode entry = lines.addObject().put("node", line.node()).put("line", text);
                line.words().forEach(entry.putArray("words")::add);
            }
        }
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>(List.of(stop(), restore(), start(), review()));
        if (!written.hasOutcomes()) {
            steps.add(new Step(
                    "compare",
                    "The backup lacks the outcomes of the effects. Before any release, compare the held work with "
                            + absolute(written.list())
                            + ", as \"Without the outcomes\" in docs/operations/undo.md describes.",
                    List.of()));
        }
        if (!written.held()) {
            steps.add(new Step(
                    "restart",
                    "Only then restart the nodes without --hold"
                            + (written.holdsAny() ? "." : ", which releases the work, and let the callers return."),
                    List.of()));
        }
        if (written.holdsAny()) {
            steps.add(new Step(
                    "release",
                    "Release the work, and let the callers return"
                            + (written.hasOutcomes()
                                    ? ". No repetition is delivered, and a doubtful one waits for you:"
                                    : ":"),
                    List.of(remote(
                            "release", List.of("--confirm", written.layout().name())))));
        }
        return steps;
    }

    private Step stop() {
        String stale = written.hasOutcomes()
                ? "If the old service has been released since this run, even briefly, repeat the undo first, or its"
                        + " later effects are delivered again. "
                : "";
        return new Step(
                "stop",
                stale
                        + "Stop the callers, because whatever they still write to the old service is acknowledged and"
                        + " then lost. Then stop all old nodes. Keep their data directories, and leave backup --follow"
                        + " running.",
                List.of());
    }

    private Step restore() {
        List<Line> lines = new ArrayList<>();
        for (String node : written.hosts().names()) {
            List<String> words = new ArrayList<>(List.of("murmuration", "restore", absolute(written.backup())));
            words.addAll(List.of("--data-dir", directoryOf(node), "--node", node));
            words.addAll(List.of("--members", String.join(",", written.hosts().names())));
            if (written.layout().isSharded() && !written.hosts().zoneList().isEmpty()) {
                words.addAll(List.of("--zones", written.hosts().zoneList()));
            }
            if (written.layout().isSharded()
                    && written.hosts().names().size() < written.layout().replicationFactor()) {
                words.add("--fewer-nodes");
            }
            lines.add(new Line(node, words));
        }
        return new Step(
                "restore",
                "Restore each member on its machine, as the node's user, who must be able to read the backup or a copy."
                        + (Files.exists(HoldRecord.beside(written.backup()))
                                ? " If they use copies, first run murmuration check-backup on the original."
                                : "")
                        + " If the nodes run other groups too, add a backup of each, or it starts empty:",
                lines);
    }

    private Step start() {
        List<Line> lines = new ArrayList<>();
        for (String node : written.hosts().names()) {
            List<String> words = new ArrayList<>(List.of("--data-dir", directoryOf(node)));
            if (written.layout().isSharded()) {
                words.add("-Dmurmuration.bootstrap-mode=never");
            }
            words.addAll(written.held() ? List.of() : HOLD_OPTION);
            lines.add(new Line(node, words));
        }
        return new Step(
                "start",
                "Start all members with a release that does not have the mistake, and with these options. "
                        + (written.held()
                                ? "The restored data holds timers, effects and projections:"
                                : "The restored data is NOT held, so a single node without --hold (the setting"
                                        + " murmuration.hold) does that work at once. Clients that run projections"
                                        + " need it too:"),
                lines);
    }

    private Step review() {
        return new Step(
                "review",
                "Check the data, and review the held work"
                        + (connection.containsAll(ANY_URL)
                                ? ". Replace URL with the nodes' management ports, and add any credentials:"
                                : ":"),
                List.of(remote("timers", List.of()), remote("effects", List.of())));
    }

    private Line remote(String name, List<String> options) {
        return new Line(null, command(name, written.layout(), options, connection));
    }

    private String directoryOf(String node) {
        return dataDirectory == null ? absolute(written.backup()) + "-" + node : dataDirectory.replace(NODE, node);
    }

    private static String absolute(Path path) {
        return path.toAbsolutePath().toString();
    }
}
