package io.murmuration.compatibility.release;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.data.archive.Archive;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the tool shows of a {@link Treasury}'s archive. The lines are recorded, so their fields must not change. */
final class ArchiveListing {
    static final String FILE = "listing.txt";

    private ArchiveListing() {}

    /** A line for each restorable interval, and one for each change of a wallet. */
    static List<String> of(Path archive) throws IOException {
        List<String> lines = new ArrayList<>();
        for (JsonNode interval : json("check-backup " + archive).at("/backups/0/intervals")) {
            lines.add("timeline " + fields(interval, "timeline", "from", "until"));
        }
        for (String tenant : TreasuryRecording.TENANTS) {
            String history = "entity history " + tenant + ResultsWriter.LARGE + " --archive " + archive;
            for (JsonNode change : json(history).get("changes")) {
                lines.add(
                        "change " + fields(change, "interval", "group", "index", "restoreUntil", "trigger", "caller"));
            }
        }
        return lines;
    }

    /** Returns a restorable time that follows all earlier commands, and precedes all later ones. */
    static Instant awaitRestorableTime(Path archive) {
        awaitRestorable(archive, Instant.now());
        Instant time = Instant.ofEpochMilli(System.currentTimeMillis());
        awaitRestorable(archive, time.plusMillis(1));
        return time;
    }

    private static void awaitRestorable(Path archive, Instant time) {
        await().ignoreExceptions()
                .until(() -> Archive.read(archive, _ -> {}).intervals().stream()
                        .anyMatch(interval -> !interval.until().isBefore(time)));
    }

    private static String fields(JsonNode object, String... names) {
        return Stream.of(names).map(name -> object.get(name).asText()).collect(Collectors.joining(" "));
    }

    private static JsonNode json(String line) throws IOException {
        ToolRun run = ToolRun.of(line + " --json");
        run.succeeds();
        return new ObjectMapper().readTree(run.printed());
    }
}
