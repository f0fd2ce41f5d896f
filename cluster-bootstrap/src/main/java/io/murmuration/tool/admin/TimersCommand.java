package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.core.model.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration timers} command. */
@Command(
        name = "timers",
        description = "Lists a group's timers, retries those that are set aside, or discards one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration timers --url http://10.0.0.1:7626",
            "  murmuration timers retry --all --url http://10.0.0.1:7626",
            "  murmuration timers discard hold-17 --confirm shop --url http://10.0.0.1:7626"
        })
public final class TimersCommand extends PendingCommand {
    @Option(names = "--all", description = "Retries all timers that are set aside.")
    private boolean all;

    TimersCommand() {
        super("timer");
    }

    @Override
    boolean all() {
        return all;
    }

    @Override
    List<String> header() {
        return List.of("ID", "TYPE", "DUE", "STATE", "DETAIL");
    }

    @Override
    List<String> row(JsonNode timer) {
        String id = timer.path("id").asText();
        List<String> detail = new ArrayList<>();
        if (!timer.path("key").asText().equals(id)) {
            detail.add("key " + Printable.quoted(timer.path("key").asText()));
        }
        if (timer.path("waitsFor").isTextual()) {
            detail.add("waits for effect key "
                    + Printable.quoted(timer.path("waitsFor").asText()));
        }
        if (timer.path("error").isTextual()) {
            detail.add("unreadable: " + timer.path("error").asText());
        }
        long due = timer.path("dueInMillis").asLong();
        return List.of(
                id,
                timer.path("type").asText(),
                due < 0 ? time(-due) + " ago" : "in " + time(due),
                timer.path("state").asText().toLowerCase(Locale.ROOT).replace('_', '-'),
                String.join("; ", detail));
    }

    @Override
    String consequence() {
        return "Its command is never applied, and no fold is told.";
    }
}
