package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.model.Encoded;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration entity history} command. */
@Command(
        name = "history",
        description = "Shows from an archive when an entity or its rows changed, by which command and caller, and from"
                + " what to what. Exits with 1 if there is no such change.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class HistoryCommand implements Callable<Integer> {
    private static final int LIMIT_MAX = 50_000;

    @Parameters(paramLabel = "KEY", description = "The entity's key.")
    private String key;

    @Option(
            names = "--archive",
            required = true,
            paramLabel = "DIR",
            description = "The directory of backup --follow, or a copy of it.")
    private Path directory;

    @Option(
            names = "--kind",
            paramLabel = "NAME",
            description = "The stored name of the kind of entity, which is empty for the first. Default: all kinds.")
    private @Nullable String kind;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "The earliest time, with a UTC offset. A later one needs less of the archive.")
    private @Nullable String from;

    @Option(names = "--until", paramLabel = "TIME", description = "The latest time, with a UTC offset.")
    private @Nullable String until;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "How many of the latest changes to show at most, up to 50000. Default: 100.")
    private int limit = 100;

    @Option(names = "--timeline", paramLabel = "ID", description = "Show only this history. Default: all.")
    private @Nullable String timeline;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "A directory with room for twice the backup of one shard. Default: java.io.tmpdir.")
    private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

    @Mixin
    private DefinitionOptions definition;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        EntityHistory.Search search = search();
        ObjectNode result = Failures.explained(() -> {
            try (ArchiveReader reader = new ArchiveReader(directory, scratch, output::progress);
                    Application application = definition.isGiven() ? definition.load() : null) {
                return reader.avoidingDamage(() -> collect(reader, search, application));
            }
        });
        print(result);
        output.document(result);
        return result.path("changes").isEmpty() ? ExitCodes.PROBLEM : ExitCodes.FINE;
    }

    private EntityHistory.Search search() {
        Instant first = from == null ? Instant.ofEpochMilli(Long.MIN_VALUE) : ArchiveTimes.parse("--from", from);
        Instant last = until == null ? Instant.ofEpochMilli(Long.MAX_VALUE) : ArchiveTimes.parse("--until", until);
        if (first.isAfter(last)) {
            throw CommandException.unusable("--from is " + from + ", which is after --until. Swap them.");
        } else if (limit < 1 || limit > LIMIT_MAX) {
            throw CommandException.unusable("--limit is " + limit + "; it must be from 1 to " + LIMIT_MAX + ".");
        } else if (key.isEmpty()) {
            throw CommandException.unusable("The key is empty. Name an entity.");
        } else if (!Files.isDirectory(scratch)) {
            throw CommandException.unusable("The directory " + scratch + " does not exist. Pass another --temp-dir.");
        }
        return new EntityHistory.Search(key, kind, first, last, limit);
    }

    private ObjectNode collect(ArchiveReader reader, EntityHistory.Search search, @Nullable Application application)
            throws IOException {
        Intervals choices = new Intervals(reader.archive, timeline);
        List<Interval> intervals = choices.all();
        EntityHistory history = new EntityHistory(reader, search);
        ObjectNode result = Output.object().put("key", key);
        ArrayNode spans = result.putArray("intervals");
        for (Interval interval : intervals) {
            history.add(interval);
            spans.addObject()
                    .put("timeline", interval.name())
                    .put("from", ArchiveTimes.format(interval.from()))
                    .put("until", ArchiveTimes.format(interval.until()))
                    .put("cause", interval.timeline().cause());
        }
        ArrayNode changes = result.put("omitted", history.omitted).putArray("changes");
        Map<Interval, ArchivedValues> formats = new HashMap<>();
        Map<List<Object>, Optional<Encoded>> shown = new HashMap<>();
        for (EntityHistory.Item item : history.items) {
            ArchivedValues values = formats.computeIfAbsent(
                    item.interval(),
                    interval -> new ArchivedValues(
                            application == null
                                    ? null
                                    : ValueJson.of(application.codecOf(ArchiveReader.layoutOf(interval.timeline())))));
            ObjectNode json = changes.addObject().put("interval", intervals.indexOf(item.interval()));
            add(json, item, choices);
            addValues(json, item, values, shown);
        }
        reader.archive.problems().forEach(result.putArray("problems")::add);
        return result;
    }

    private static void add(ObjectNode json, EntityHistory.Item item, Intervals choices) throws IOException {
        Instant cause = EntityHistory.timeBeforeCause(item);
        json.put("time", ArchiveTimes.format(item.timeMillis()))
                .put("restoreUntil", restorable(item.restoreUntil(), item))
                .put("causeRestoreUntil", restorable(cause, item))
                .put("group", item.group())
                .put("index", item.index())
                .put("trigger", item.trigger())
                .put("caller", item.caller())
                .put("fate", item.fate().name().toLowerCase(Locale.ROOT));
        if (choices.isAmbiguous(item.restoreUntil()) || (cause != null && choices.isAmbiguous(cause))) {
            json.put("restoreTimeline", item.interval().name());
        }
    }

    /** Adds what a value has replaced, unless that is the last one in the list. {@code shown} has those. */
    private static void addValues(
            ObjectNode json,
            EntityHistory.Item item,
            ArchivedValues values,
            Map<List<Object>, Optional<Encoded>> shown) {
        values.show(item.command(), json.putObject("command"));
        ArrayNode written = json.putArray("values");
        for (EntityHistory.Value each : item.values()) {
            ObjectNode value = written.addObject().put("kind", each.kind());
            if (!each.table().isEmpty()) {
                value.put("table", each.table()).put("row", each.row());
            }
            if (each.value() == null) {
                value.put("deleted", true);
            } else {
                values.show(each.value(), value);
            }
            List<Object> cell = List.of(item.interval(), item.group(), each.kind(), each.table(), each.row());
            boolean isListed =
                    Optional.ofNullable(each.before()).equals(shown.put(cell, Optional.ofNullable(each.value())));
            if (!isListed && each.before() == null) {
                value.putObject("before").put("absent", true);
            } else if (!isListed && each.before() != null) {
                values.show(each.before(), value.putObject("before"));
            }
        }
    }

    private static @Nullable String restorable(@Nullable Instant time, EntityHistory.Item item) {
        return time == null || time.isBefore(item.interval().from()) ? null : ArchiveTimes.format(time);
    }

    private void print(ObjectNode result) {
        if (result.path("omitted").asLong() > 0) {
            output.line(
                    "%,d earlier changes are not shown. Raise --limit, or pass an earlier --until.",
                    result.path("omitted").asLong());
        }
        JsonNode spans = result.path("intervals");
        for (int at = 0; at < spans.size(); at++) {
            JsonNode span = spans.get(at);
            if (at > 0) {
                output.line(
                        "Changes may be missing here. %s",
                        isSameTimeline(span, spans.get(at - 1))
                                ? "This copy lacks files."
                                : span.path("cause").asText());
            }
            output.line(
                    "Timeline %s, from %s to %s:",
                    span.path("timeline").asText(),
                    span.path("from").asText(),
                    span.path("until").asText());
            for (JsonNode change : result.path("changes")) {
                if (change.path("interval").asInt() == at) {
                    printChange(change);
                }
            }
        }
        if (result.path("changes").isEmpty()) {
            output.line("The archive has no change of %s in that time. Check the key and any --kind.", key);
        }
        result.path("problems")
                .forEach(each -> output.hint("Warning: The archive is damaged or incomplete: " + each.asText()));
    }

    private static boolean isSameTimeline(JsonNode one, JsonNode other) {
        return one.path("timeline").equals(other.path("timeline"));
    }

    private void printChange(JsonNode change) {
        String trigger = change.path("trigger").asText();
        String fate = change.path("fate").asText();
        String cause = trigger.equals("command") ? "" : " (" + trigger + ")";
        output.line(
                "%s  %s%s%s%s",
                change.path("time").asText(),
                describe(change.path("command")),
                cause,
                change.hasNonNull("caller") ? " by " + change.path("caller").asText() : "",
                fate.equals("kept") ? "" : " [" + fate.replace('_', ' ') + "]");
        for (JsonNode value : change.path("values")) {
            String kindName = value.path("kind").asText();
            output.line(
                    "    %s: %s",
                    value.has("table")
                            ? "row " + value.path("row").asText() + " of "
                                    + value.path("table").asText()
                            : kindName.isEmpty() ? "entity" : kindName,
                    value.has("deleted") ? "deleted" : describe(value));
            JsonNode before = value.path("before");
            if (before.isObject()) {
                output.line("      before: %s", before.has("absent") ? "absent" : describe(before));
            }
        }
        output.line(
                "    index %d of %s; %s",
                change.path("index").asLong(), change.path("group").asText(), advice(change));
    }

    /** Only a caller's command is gone after a restore to just before it. Other work is pending then. */
    private static String advice(JsonNode change) {
        if (change.path("fate").asText().equals("discarded")) {
            return "a later restore, recovery or rollback has undone it";
        } else if (!change.hasNonNull("restoreUntil")) {
            return "before the restorable times";
        }
        String chosen = change.has("restoreTimeline")
                ? " --timeline " + change.path("restoreTimeline").asText()
                : "";
        String until = "--until " + change.path("restoreUntil").asText() + chosen;
        if (change.path("trigger").asText().equals("command")) {
            return "undo with " + until;
        }
        return until + " runs it again; "
                + (change.hasNonNull("causeRestoreUntil")
                        ? "undo its cause with --until "
                                + change.path("causeRestoreUntil").asText() + chosen
                        : "to undo it, go back to before its cause");
    }

    private static String describe(JsonNode shown) {
        return ArchivedValues.simpleName(shown.path("type").asText()) + " " + shown.path("value")
                + (shown.has("error") ? " (stored form, which --definition cannot read)" : "");
    }
}
