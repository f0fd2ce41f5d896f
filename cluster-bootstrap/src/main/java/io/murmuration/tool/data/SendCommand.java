package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.admin.StoreCommand;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.cli.TimedProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration send} command. */
@Command(
        name = "send",
        description = "Sends one command for each line of a CSV or JSON Lines file, after it has checked all of them."
                + " Repeating it with the same --run continues, and applies nothing twice. Exits with 1 unless every"
                + " line is applied. The default timeout for each batch is 1m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration send Repair fix.jsonl --dry-run --url URL",
            "  murmuration send Repair fix.jsonl --run region-eu --rate 100 --url URL"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SendCommand extends StoreCommand {
    private static final int ERRORS_SHOWN = 10;

    @Parameters(
            index = "0",
            paramLabel = "TYPE",
            description = "The command's class, which murmuration.admin.commands must allow.")
    private String type;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The lines, with the command's fields, or - for standard input.")
    private Path file;

    @Option(
            names = "--run",
            paramLabel = "NAME",
            description = "Names this run, and must be new for other work. Required, except for a dry run.")
    private @Nullable String name;

    @Option(
            names = "--results",
            paramLabel = "FILE",
            description = "Gets the outcome of each line. The input is kept in FILE.input. Default:"
                    + " NAME.results.jsonl, or for a dry run NAME.dry-run.jsonl.")
    private @Nullable Path results;

    @Option(names = "--dry-run", description = "Runs each line's fold on the current entities, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--rate", paramLabel = "N", description = "The most lines in a second. Default: 1000.")
    private int rate = 1_000;

    @Option(
            names = "--max-rejections",
            paramLabel = "N",
            description = "Stops after the batch that reaches this number. Default: 10.")
    private long rejectionsMax = 10;

    @Option(
            names = "--no-keys",
            description =
                    "Uses no idempotency keys. A line whose outcome is unknown after a failure is then not sent again.")
    private boolean noKeys;

    @Option(names = "--ignore", split = ",", paramLabel = "COLUMN", description = "Columns that are not sent.")
    private List<String> ignored = List.of();

    @Option(
            names = "--nullable",
            split = ",",
            paramLabel = "FIELD",
            description = "Fields of the command that may be null, or have null inside.")
    private List<String> nullable = List.of();

    @Option(
            names = "--encoding",
            paramLabel = "CHARSET",
            description = "That of a file without a byte order mark. Default: UTF-8.")
    private Charset encoding = UTF_8;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public Integer call() {
        String run = name == null && dryRun ? type.replaceAll(".*[.$]", "") : name;
        if (run == null || !run.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}")) {
            throw CommandException.unusable(
                    "--run must name this run, with up to 100 letters, digits, points, hyphens and underscores.");
        } else if (rate < 1 || rejectionsMax < 1) {
            throw CommandException.unusable("--rate and --max-rejections must be at least 1.");
        }
        Path target = results != null ? results : Path.of(run + (dryRun ? ".dry-run.jsonl" : ".results.jsonl"));
        try (InputText in = new InputText(file.toString().equals("-") ? Path.of("/dev/stdin") : file, encoding)) {
            if (!dryRun) {
                return send(in, run, target, target);
            }
            if (Files.exists(target.resolveSibling(target.getFileName() + ".input"))
                    || (Files.exists(target) && Files.isSameFile(target, in.file))) {
                throw CommandException.unusable(target + " belongs to a run. Give the dry run another --results.");
            }
            try (Staging staging = Staging.beside(target)) {
                Path draft = staging.directory().resolve("results");
                int code = send(in, run, draft, target);
                if (Files.exists(draft)) {
                    staging.publish(draft, target);
                }
                return code;
            }
        } catch (IOException | UncheckedIOException failure) {
            throw CommandException.problem(
                    "file", "A file cannot be used (" + failure + "). Correct that, and repeat the command.");
        }
    }

    private int send(InputText in, String runName, Path written, Path shown) throws IOException {
        restartTimeout();
        Store store = store();
        CommandRoute route = new CommandRoute(this, store, type, nullable);
        ObjectNode described = route.describe();
        List<String> fields = new ArrayList<>();
        described.path("fields").forEach(field -> fields.add(field.asText()));
        CommandFile lines = new CommandFile(in, fields, ignored);
        ObjectNode header = Output.object()
                .put("name", store.name())
                .put("type", type)
                .put("run", runName)
                .put("keys", !noKeys);
        try (SendRun run = new SendRun(written)) {
            boolean continues = run.hasBegun();
            long foreign = continues
                    ? compare(
                            lines,
                            run,
                            header,
                            Files.isRegularFile(in.file) && !file.toString().equals("-"))
                    : 0;
            if (!continues
                    && !save(
                            in,
                            lines,
                            route,
                            run,
                            header.put("separator", lines.separator())
                                    .<ObjectNode>set("keyRoom", described.path("keyRoom")))) {
                output.line("%s has no lines, so nothing was sent.", file);
                output.document(Output.object().put("lines", 0));
                return ExitCodes.FINE;
            }
            Sender sender = new Sender(
                    this,
                    route,
                    run,
                    new Sender.Options(runName, !noKeys, dryRun, rate, dryRun ? Long.MAX_VALUE : rejectionsMax));
            String full = sender.whyNoRoom();
            if (full != null) {
                if (!continues) {
                    Files.delete(run.input);
                }
                throw CommandException.problem(
                        "keys_full",
                        full + " Nothing was sent. "
                                + (continues
                                        ? "Repeat the command when older keys have expired."
                                        : "Send fewer lines, raise the limit of keys, or pass --no-keys."));
            }
            if (dryRun && !described.path("entities").asBoolean()) {
                output.line("All %,d lines are valid. A dry run cannot fold them on a plain state.", sender.total());
                output.document(Output.object().put("lines", sender.total()));
                return ExitCodes.FINE;
            }
            return report(run, sender.total(), sender.sendAll(), foreign, shown);
        }
    }

    /** Checks all lines, and makes them the input of the run. Returns false if there are none. */
    private boolean save(InputText in, CommandFile lines, CommandRoute route, SendRun run, ObjectNode header)
            throws IOException {
        try (Staging staging = Staging.beside(run.input)) {
            Path draft = Staging.newFile(staging.directory().resolve("input"));
            TimedProgress checked = new TimedProgress(output::progress);
            long count = 0;
            long invalid = 0;
            try (Writer out = Files.newBufferedWriter(draft)) {
                out.write(header + "\n");
                for (List<CommandFile.Line> batch = nextBatch(lines);
                        !batch.isEmpty() && invalid < ERRORS_SHOWN;
                        batch = nextBatch(lines)) {
                    JsonNode outcomes = route.check(batch, lines.separator());
                    for (int at = 0; at < batch.size(); at++) {
                        JsonNode outcome = outcomes.path(at);
                        SendRun.write(out, outcome.path("shard").asInt(), batch.get(at));
                        if (!outcome.path("outcome").asText().equals("valid") && ++invalid <= ERRORS_SHOWN) {
                            output.progress(BadField.place(file, batch.get(at).number(), "") + ": "
                                    + outcome.path("reason").asText());
                        }
                    }
                    count += batch.size();
                    checked.accept(String.format(Locale.ROOT, "%,d lines are checked.", count));
                }
            }
            if (invalid > 0) {
                throw CommandException.unusable(file + " has invalid lines, so nothing was sent.");
            } else if (!Files.isRegularFile(in.file) && !in.endsLine() && !lines.isArray()) {
                throw CommandException.unusable("The input ends without a line break, so its writer may have died."
                        + " Nothing was sent. Repeat the command, or if the input is complete, end its last line.");
            }
            if (count > 0) {
                staging.publish(draft, run.input);
            }
            return count > 0;
        }
    }

    private List<CommandFile.Line> nextBatch(CommandFile lines) throws IOException {
        List<CommandFile.Line> batch = new ArrayList<>();
        for (int chars = 0; batch.size() < CommandRoute.LINES_MAX && chars < CommandRoute.CHARS_MAX; ) {
            CommandFile.Line line = lines.next();
            if (line == null) {
                break;
            } else if (line.chars() > 4 * CommandRoute.CHARS_MAX) {
                throw CommandException.unusable(BadField.place(file, line.number(), "") + " has more than "
                        + 4 * CommandRoute.CHARS_MAX + " characters.");
            }
            batch.add(line);
            chars += line.chars();
        }
        return batch;
    }

    /** A query that runs again can give other lines for the same work. Returns how many are not part of the run. */
    private long compare(CommandFile lines, SendRun run, ObjectNode header, boolean isEditable) throws IOException {
        JsonNode saved = run.header();
        if (!header.properties().stream().allMatch(field -> field.getValue().equals(saved.path(field.getKey())))) {
            throw CommandException.unusable(
                    run.results + " belongs to the run " + saved.path("run").asText() + ", which sends "
                            + saved.path("type").asText() + " to "
                            + saved.path("name").asText() + (saved.path("keys").asBoolean() ? " with" : " without")
                            + " keys. Repeat that command, or choose another --run.");
        }
        Set<UUID> ids;
        try (Stream<SendRun.Saved> all = run.lines()) {
            ids = all.map(each -> each.line().id()).collect(Collectors.toCollection(HashSet::new));
        }
        long foreign = 0;
        for (CommandFile.Line line = lines.next(); line != null; line = lines.next()) {
            foreign += ids.remove(line.id()) ? 0 : 1;
        }
        try (Stream<SendRun.Saved> all = run.lines()) {
            if (isEditable
                    && all.anyMatch(each ->
                            !run.isFinished(each) && ids.contains(each.line().id()))) {
                throw CommandException.unusable(
                        file + " lacks lines that this run has yet to send, so nothing was sent."
                                + " To finish the original lines, pass /dev/null as the file. Otherwise"
                                + " remove the lines that "
                                + run.results + " lists as applied or unknown, and send the rest with another --run.");
            }
        }
        output.progress("Continuing with the lines that the run began with, in " + run.input + ".");
        return foreign;
    }

    private int report(SendRun run, long total, @Nullable String stop, long foreign, Path shown) {
        long applied = run.count("applied");
        long unknown = run.count("unknown");
        long unsent = total - applied - run.count("rejected") - unknown;
        String lines = String.format(Locale.ROOT, "%,d lines", total);
        output.line(
                "%s: %,d applied, %,d rejected, %,d unknown, %,d not applied. The outcomes are in %s.",
                dryRun ? "Dry run of " + lines + ", which changed nothing" : lines,
                applied,
                run.count("rejected"),
                unknown,
                unsent,
                shown);
        if (stop != null) {
            output.line("%s", stop);
        } else if (unknown > 0) {
            output.line("Check the entities of the unknown lines, and send what is missing as a new run.");
        }
        if (foreign > 0) {
            output.line(
                    "%,d lines of this input are not part of the run, and were not sent. If they are still"
                            + " needed, choose another --run.",
                    foreign);
        }
        output.document(Output.object()
                .put("lines", total)
                .put("applied", applied)
                .put("rejected", run.count("rejected"))
                .put("unknown", unknown)
                .put("notApplied", unsent)
                .put("notInRun", foreign)
                .put("stopped", stop)
                .put("results", shown.toString()));
        return unknown > 0
                ? ExitCodes.UNKNOWN_OUTCOME
                : applied == total && foreign == 0 ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }
}
