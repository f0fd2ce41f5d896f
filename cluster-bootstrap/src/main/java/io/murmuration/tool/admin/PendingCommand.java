package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the {@code timers} and {@code effects} commands share: listing a page, and retrying or discarding an item. */
abstract class PendingCommand extends RemoteCommand {
    enum Action {
        LIST,
        RETRY,
        DISCARD
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), retry or discard.")
    private Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "An id from the list.")
    private @Nullable String id;

    @Option(names = "--limit", paramLabel = "N", description = "The size of a page, from 1 to 1000. Default: 100.")
    private @Nullable Integer limit;

    @Option(names = "--after", paramLabel = "POSITION", description = "Lists the next page, as the last one says.")
    private @Nullable String after;

    @Option(names = "--confirm", paramLabel = "NAME", description = "The group's name. Required to discard.")
    private @Nullable String confirm;

    /** "timer" or "effect". */
    private final String noun;

    PendingCommand(String noun) {
        this.noun = noun;
    }

    /** Whether to retry all items. */
    abstract boolean all();

    abstract List<String> header();

    abstract List<String> row(JsonNode item);

    /** What discarding an item means, as sentences. */
    abstract String consequence();

    /** Chooses the node whose list is shown. */
    Target source(List<NodeClient> nodes) {
        return locate(nodes);
    }

    /** Prints what the reader of this page must know. */
    void remark(JsonNode page) {}

    @Override
    protected final Duration defaultTimeout() {
        return action == Action.LIST ? STATUS_TIMEOUT : Duration.ofSeconds(30);
    }

    @Override
    public final Integer call() {
        String name = action.name().toLowerCase(Locale.ROOT);
        requireFittingArguments("\"" + noun + "s " + name + "\"");
        if (action == Action.LIST) {
            return list(source(connection.open()));
        }
        Target target = locate(connection.open());
        String what = all() ? "the " + noun + "s that were set aside" : noun + " " + id;
        if (action == Action.DISCARD) {
            requireConfirmed(
                    target, confirm, "This removes " + what + " from group " + target.group() + ". " + consequence());
        }
        ObjectNode body =
                all() ? Output.object().put("all", true) : Output.object().put("id", id);
        output.document(change(target.node(), target.path(noun + "s/" + name), body));
        output.line("%s %s in group %s.", action == Action.RETRY ? "Retrying" : "Discarded", what, target.group());
        return ExitCodes.FINE;
    }

    private void requireFittingArguments(String command) {
        if (all() && (action != Action.RETRY || id != null)) {
            throw CommandException.unusable("--all belongs to \"" + noun + "s retry\", in place of an ID.");
        } else if (action == Action.LIST && id != null) {
            throw CommandException.unusable(command + " takes no ID.");
        } else if (action != Action.LIST && id == null && !all()) {
            throw CommandException.unusable(command + " takes an ID. \"murmuration " + noun + "s"
                    + group().map(" --group "::concat).orElse("") + "\" lists them.");
        } else if (action != Action.LIST && (limit != null || after != null)) {
            throw CommandException.unusable(command + " takes neither --limit nor --after.");
        }
    }

    private int list(Target target) {
        List<String> query = new ArrayList<>();
        if (limit != null) {
            query.add("limit=" + limit);
        }
        if (after != null) {
            query.add("after=" + URLEncoder.encode(after, StandardCharsets.UTF_8));
        }
        ObjectNode page = target.node().get(target.path(noun + "s?" + String.join("&", query)), timeout());
        if (!page.path("items").isArray()) {
            throw target.node().notAdminApi("unexpected JSON");
        }
        List<List<String>> rows = new ArrayList<>(List.of(header()));
        page.path("items").forEach(item -> rows.add(row(item)));
        if (rows.size() > 1) {
            output.table(rows);
            output.line("");
        }
        String node = page.path("node").asText();
        output.line(
                "%,d of %,d %ss of group %s, as %s sees them at index %d.",
                rows.size() - 1,
                page.path("total").asLong(),
                noun,
                target.group(),
                node,
                page.path("index").asLong());
        remark(page);
        if (page.path("next").isTextual()) {
            output.line("For the next page, use --after %s", page.path("next").asText());
        }
        output.document(page);
        if (!page.path("why").isTextual()) {
            return ExitCodes.FINE;
        }
        output.line(
                "This list may be out of date, because %s is not healthy. %s",
                node, page.path("why").asText());
        return ExitCodes.PROBLEM;
    }

    /** Rounds a time down to its largest unit of which there are at least two. */
    static String time(long millis) {
        Duration time = Duration.ofMillis(millis);
        if (time.toMinutes() < 2) {
            return time.toSeconds() + "s";
        } else if (time.toHours() < 2) {
            return time.toMinutes() + "m";
        }
        return time.toDays() < 2 ? time.toHours() + "h" : time.toDays() + "d";
    }
}
