package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.ShardedCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** What an operator does with the ledger's archive. It uses only the command-line tool and the metrics. */
final class Archive {
    private static final Pattern RESTORABLE =
            Pattern.compile("(?m)^murmuration_archive_restorable_timestamp_seconds\\S* (\\S+)$");

    /** A command whose statement lines for an account do not add up to its legs. */
    record BadCommand(String key, long ordered, long booked, JsonNode change) {
        Instant restoreUntil() {
            return Instant.parse(change.required("restoreUntil").asText());
        }
    }

    private final ShardedCluster cluster;
    private final Path directory;
    private final JvmNode archiver;

    /** Starts {@code backup --follow}. */
    Archive(ShardedCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
        archiver = cluster.beginRemote("backup", "--follow", "--service=ledger", "--interval=2s", "--out=" + directory);
    }

    JvmNode archiver() {
        return archiver;
    }

    /** Waits until the present can be restored. The first node must be running. */
    void awaitPresent() {
        Instant now = Instant.now();
        Calls.until("The archive does not reach " + now + ", but ends at", this::restorable, now::isBefore);
    }

    private Instant restorable() {
        if (!archiver.isRunning()) {
            throw new IllegalStateException("The archiver has exited.");
        }
        try (InputStream metrics = cluster.get("/metrics")) {
            return Instant.ofEpochMilli(RESTORABLE
                    .matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .mapToLong(seconds -> (long) (1_000 * Double.parseDouble(seconds.group(1))))
                    .max()
                    .orElse(0));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns the only interval of {@code check-backup}. Throws if the archive is damaged or has a gap. */
    JsonNode check() {
        JsonNode report = succeeded(cluster.beginTool("check-backup", directory.toString(), "--json"));
        JsonNode intervals = report.findPath("intervals");
        if (intervals.size() != 1) {
            throw new IllegalStateException("The archive should have one interval: " + report);
        }
        return intervals.get(0);
    }

    /** Reads the histories of some accounts between two times, and returns the earliest bad command in any. */
    BadCommand firstBadCommand(List<String> keys, Instant from, Instant until) {
        List<BadCommand> found = new ArrayList<>();
        for (String key : keys) {
            for (JsonNode change : history(key, from, until)) {
                long ordered = 0;
                for (JsonNode leg : change.at("/command/value/legs")) {
                    ordered += key.endsWith("/" + leg.required("account").asText())
                            ? leg.required("amount").asLong()
                            : 0;
                }
                long booked = 0;
                for (JsonNode value : change.required("values")) {
                    booked += value.path("table").asText().equals("lines")
                            ? value.requiredAt("/value/amount").asLong()
                            : 0;
                }
                if (change.at("/command/value").has("legs") && booked != ordered) {
                    found.add(new BadCommand(key, ordered, booked, change));
                }
            }
        }
        return found.stream()
                .min(Comparator.comparing(BadCommand::restoreUntil))
                .orElseThrow(() -> new IllegalStateException("The histories of " + keys + " show no bad command."));
    }

    private JsonNode history(String key, Instant from, Instant until) {
        JvmNode command = cluster.beginTool(
                "entity",
                "history",
                key,
                "--archive=" + directory,
                "--from=" + from,
                "--until=" + until,
                "--limit=50000",
                "--json");
        command.awaitExit(Calls.TIMEOUT); // 1 if the account has no changes in that time
        JsonNode history = Caller.parse(command.printed());
        if (!history.has("changes") || history.required("omitted").asLong() > 0) {
            throw new IllegalStateException("The history of " + key + " is incomplete." + command.output());
        }
        return history.required("changes");
    }

    /** Runs {@code murmuration undo}, for nodes that will keep the paths of their data directories. */
    PrintedSteps undo(Instant until, Path backup) {
        JvmNode command = cluster.beginRemote(
                "undo",
                directory.toString(),
                "--until=" + until,
                "--out=" + backup,
                "--data-dir=" + directory.resolveSibling("{node}"));
        ShardedCluster.awaitSuccess(command);
        return new PrintedSteps(command.printed());
    }

    private static JsonNode succeeded(JvmNode command) {
        ShardedCluster.awaitSuccess(command);
        return Caller.parse(command.printed());
    }
}
