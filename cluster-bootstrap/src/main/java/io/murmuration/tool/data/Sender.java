package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the unfinished lines of a run, one batch after the other. A line that may have been applied is sent again only
 * while the service certainly has its idempotency key, so none is applied twice. Not thread-safe.
 */
final class Sender {
    private static final int FAILURES_SHOWN = 10;
    private static final long INTERVAL_NANOS = 5_000_000_000L;
    private static final int KEY_BYTES = IdempotencyKeys.sizeOf(IdempotencyKeys.BULK_PREFIX + new UUID(0, 0));

    /** {@code name} is that of the run, and {@code rate} counts the lines in a second. */
    record Options(String name, boolean keyed, boolean dryRun, int rate, long rejectionsMax) {}

    private final RemoteCommand command;
    private final CommandRoute route;
    private final SendRun run;
    private final Options options;
    private final JsonNode header;

    /** For each shard with unfinished lines, those that will add a key. */
    private final Map<Integer, Long> unsent = new TreeMap<>();

    private final Map<Integer, Duration> keyTimes = new TreeMap<>();

    private long total;
    private long rejections;
    private long roomCheckedAt;
    private long reportedAt = System.nanoTime();

    Sender(RemoteCommand command, CommandRoute route, SendRun run, Options options) throws IOException {
        this.command = command;
        this.route = route;
        this.run = run;
        this.options = options;
        this.header = run.header();
        try (Stream<SendRun.Saved> lines = run.lines()) {
            lines.forEach(line -> {
                total++;
                if (!run.isFinished(line)) {
                    unsent.merge(line.shard(), run.openSince(line) != null ? 0L : 1L, Long::sum);
                }
            });
        }
    }

    long total() {
        return total;
    }

    /**
     * Returns why the keys of the unsent lines would displace those of callers, or null.
     *
     * @throws CommandException if a shard is unavailable, or is not the one that the run began with
     */
    @Nullable
    String whyNoRoom() {
        JsonNode rooms = rooms();
        roomCheckedAt = System.nanoTime();
        String why = null;
        for (int shard = 0; options.keyed() && shard < rooms.size(); shard++) {
            JsonNode room = rooms.get(shard);
            long needed = unsent.getOrDefault(shard, 0L);
            long keys = room.path("bytes").asLong() / KEY_BYTES;
            keyTimes.put(shard, keyTimeOf(room, header.path("keyRoom").path(shard)));
            if (needed > keys) {
                why = String.format(
                        Locale.ROOT,
                        "The run needs %,d more idempotency keys in shard %d, which has room for %,d without"
                                + " dropping those of callers.",
                        needed,
                        shard,
                        keys);
            }
        }
        return why;
    }

    /** Otherwise the run would skip lines that this data has not got, and report them as applied. */
    private void requireSameShards(JsonNode rooms) {
        JsonNode atStart = header.path("keyRoom");
        boolean same = rooms.size() == atStart.size();
        for (int shard = 0; same && shard < rooms.size(); shard++) {
            JsonNode then = atStart.get(shard).get("group");
            JsonNode now = rooms.get(shard).get("group");
            same = then == null || now == null || then.equals(now);
        }
        if (!same) {
            throw CommandException.unusable(run.results + " has the results of another installation, or of this one"
                    + " before a restore, so the run cannot continue. Check which entities still need the command,"
                    + " and send those with another --results file.");
        }
    }

    /** Waits until each shard of the run has answered. */
    private JsonNode rooms() {
        command.restartTimeout();
        while (true) {
            JsonNode rooms = route.describe().path("keyRoom");
            requireSameShards(rooms);
            String why = null;
            for (int shard = 0; shard < rooms.size(); shard++) {
                if (rooms.get(shard).has("error") && unsent.containsKey(shard)) {
                    why = "Shard " + shard + " is unavailable: "
                            + rooms.get(shard).path("error").asText();
                }
            }
            if (why == null) {
                return rooms;
            } else if (!route.awaitRetry(why)) {
                throw CommandException.problem("unavailable", why + " Repeat the command to continue.");
            }
            route.turn();
        }
    }

    /**
     * For how long a shard has certainly kept every key. A full one drops keys early, and so may one whose limits were
     * lower at any time since the run began. Half of the retention leaves room for clocks that differ.
     */
    private static Duration keyTimeOf(JsonNode room, JsonNode atStart) {
        long millis = room.path("bytes").asLong() == 0 ? 0 : room.path("millis").asLong() / 2;
        boolean sameLimits = Stream.of("millis", "limitBytes")
                .allMatch(limit ->
                        room.path(limit).asLong() == atStart.path(limit).asLong());
        boolean keptAll = sameLimits
                && room.path("keptFrom").asLong() <= atStart.path("end").asLong();
        return Duration.ofMillis(
                keptAll ? millis : Math.min(millis, room.path("oldestMillis").asLong()));
    }

    /** Returns why it has stopped early, or null. */
    @Nullable
    String sendAll() throws IOException {
        try (Stream<SendRun.Saved> lines = run.lines()) {
            Iterator<SendRun.Saved> rest =
                    lines.filter(line -> !run.isFinished(line)).iterator();
            long next = System.nanoTime();
            // The first batches are small, so that a wrong file stops after few commands.
            for (int size = 1;
                    rest.hasNext();
                    size = Math.min(2 * size, Math.min(CommandRoute.LINES_MAX, 1 + options.rate() / 10))) {
                String why = System.nanoTime() - roomCheckedAt < INTERVAL_NANOS ? null : whyNoRoom();
                if (why != null) {
                    return why + " Repeat the command when older keys have expired.";
                }
                List<SendRun.Saved> batch = nextBatch(rest, size);
                RemoteCommand.pause(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
                next = Math.max(next, System.nanoTime() - 1_000_000) + batch.size() * 1_000_000_000L / options.rate();
                why = send(batch);
                if (why != null) {
                    return why + " Repeat the command to continue.";
                } else if (rejections >= options.rejectionsMax() && rest.hasNext()) {
                    return "It has stopped after " + rejections
                            + " rejections. To continue, repeat the command with a higher --max-rejections.";
                }
            }
        } catch (CommandException failure) {
            // The operator needs the summary of the earlier lines, whatever has stopped the run.
            return failure.getMessage();
        }
        return null;
    }

    private List<SendRun.Saved> nextBatch(Iterator<SendRun.Saved> rest, int size) throws IOException {
        List<SendRun.Saved> batch = new ArrayList<>();
        for (int chars = 0; batch.size() < size && chars < CommandRoute.CHARS_MAX && rest.hasNext(); ) {
            SendRun.Saved line = rest.next();
            if (maySend(line)) {
                batch.add(line);
                chars += line.line().chars();
                unsent.merge(line.shard(), run.openSince(line) == null ? -1L : 0L, Long::sum);
            } else {
                run.ended(line, unknown("It may have been applied, and the service has no key that would tell."));
            }
        }
        return batch;
    }

    private boolean maySend(SendRun.Saved line) {
        Instant openSince = run.openSince(line);
        return openSince == null
                || Duration.between(openSince, Instant.now())
                                .abs()
                                .compareTo(keyTimes.getOrDefault(line.shard(), Duration.ZERO))
                        < 0;
    }

    /** Repeats the lines without an outcome until the timeout. Returns why some are left, or null. */
    private @Nullable String send(List<SendRun.Saved> batch) throws IOException {
        command.restartTimeout();
        for (List<SendRun.Saved> lines = batch; !lines.isEmpty(); ) {
            List<Boolean> wasOpen =
                    lines.stream().map(line -> run.openSince(line) != null).toList();
            if (!options.dryRun()) {
                run.sending(lines);
            }
            List<ObjectNode> outcomes = route.send(
                    options.dryRun() ? "preview" : "apply",
                    lines.stream().map(SendRun.Saved::line).toList(),
                    header.path("separator").asText(),
                    this::keyOf);
            List<SendRun.Saved> left = new ArrayList<>();
            String why = null;
            for (int at = 0; at < lines.size(); at++) {
                SendRun.Saved line = lines.get(at);
                ObjectNode outcome = outcomes.get(at);
                String reason = outcome.path("reason").asText();
                if (!record(line, outcome, wasOpen.get(at))) {
                    left.add(line);
                    why = why == null ? "Line " + line.line().number() + ": " + reason : why;
                }
            }
            if (why != null) {
                route.turn();
                if (left.size() < lines.size()) {
                    command.restartTimeout();
                }
                if (!left.stream().allMatch(this::maySend) || !route.awaitRetry(why)) {
                    return why;
                }
            }
            lines = left;
        }
        return null;
    }

    /** Returns whether the line is finished. That this attempt had no effect says nothing about an earlier one. */
    private boolean record(SendRun.Saved line, ObjectNode outcome, boolean wasOpen) throws IOException {
        String word = outcome.path("outcome").asText();
        String reason = outcome.path("reason").asText();
        if (word.equals("applied") || word.equals("rejected")) {
            run.ended(line, outcome);
        } else {
            run.ended(
                    line,
                    wasOpen || word.equals("unknown")
                            ? unknown(reason)
                            : outcome.deepCopy().put("outcome", "not-applied"));
        }
        if (word.equals("rejected") && ++rejections <= FAILURES_SHOWN) {
            command.output.progress("Line " + line.line().number() + (options.dryRun() ? " would be" : " was")
                    + " rejected: " + reason);
        }
        report();
        return run.isFinished(line);
    }

    private void report() {
        if (System.nanoTime() - reportedAt >= INTERVAL_NANOS) {
            reportedAt = System.nanoTime();
            command.output.progress(String.format(
                    Locale.ROOT, "%,d of %,d lines are done.", run.count("applied") + run.count("rejected"), total));
        }
    }

    private static ObjectNode unknown(String reason) {
        return Output.object().put("outcome", "unknown").put("reason", reason);
    }

    private @Nullable String keyOf(CommandFile.Line line) {
        return options.keyed()
                ? IdempotencyKeys.BULK_PREFIX
                        + CommandFile.idOf(new Digest()
                                .text(options.name())
                                .text(header.path("type").asText())
                                .uuid(line.id()))
                : null;
    }
}
