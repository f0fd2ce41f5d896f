package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.bootstrap.admin.json.GroupDocuments.PendingPage;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the {@code timers} and {@code effects} commands share: listing a page, and retrying or discarding an item. */
abstract class PendingCommand<T> extends ServiceCommand {
    enum Action {
        LIST,
        RETRY,
        DISCARD,
        COMPLETE
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "list (default), retry, discard, or for effects complete.")
    private Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "An id from the list.")
    private @Nullable String id;

    @Option(names = "--limit", paramLabel = "N", description = "The size of a page, from 1 to 1000. Default: 100.")
    private @Nullable Integer limit;

    @Option(names = "--after", paramLabel = "POSITION", description = "Lists the next page, as the last one says.")
    private @Nullable String after;

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "The group's name. Required to discard, to complete, and with --all for effects.")
    private @Nullable String confirm;

    /** "timer" or "effect". */
    private final String noun;

    private final Class<T> type;
    private final String headings;

    /** Whether an earlier shard's list has said what a hold is and how to end it. */
    private boolean holdExplained;

    PendingCommand(String noun, Class<T> type, String headings) {
        this.noun = noun;
        this.type = type;
        this.headings = headings;
    }

    /** Whether to act on all items that wait for an operator. */
    abstract boolean all();

    /** Whether the items can wait for a decision after a restore. */
    boolean canComplete() {
        return false;
    }

    abstract List<String> row(T item);

    /** What discarding an item means, as sentences. */
    abstract String consequence();

    /** Chooses the node whose list is shown. */
    Target source(List<NodeClient> nodes) {
        return locate(nodes);
    }

    /** Prints what the reader of this page must know. */
    void remark(PendingPage<T> page) {}

    @Override
    protected final Duration defaultTimeout() {
        return action == Action.LIST ? STATUS_TIMEOUT : Duration.ofSeconds(30);
    }

    @Override
    public final Integer call() {
        checkService(service);
        requireFittingArguments("\"" + noun + "s " + action.name().toLowerCase(Locale.ROOT) + "\"");
        return inGroupOrShards(this::inGroup, why -> RefusalCause.of(why) == RefusalCause.NONE_SET_ASIDE);
    }

    private boolean inGroup(List<NodeClient> nodes, Consumer<ObjectNode> result) {
        if (action == Action.LIST) {
            return list(source(nodes), result);
        }
        Target target = locate(nodes);
        String what =
                !all() ? noun + " " + id : canComplete() ? "all doubtful effects" : "the timers that were set aside";
        if (action == Action.COMPLETE || (all() && canComplete())) {
            requireConfirmed(
                    Objects.requireNonNullElse(service, target.group()),
                    confirm,
                    (action == Action.RETRY
                                    ? "This delivers " + what + ", although a receiver may have them already."
                                    : "This completes " + what + " with any listed result, without calling a handler.")
                            + (all() ? " It also applies to those that are yet to be repeated." : ""));
        }
        if (action == Action.DISCARD) {
            requireConfirmed(
                    target.group(),
                    confirm,
                    "This removes " + what + " from group " + target.group() + ". " + consequence());
        }
        ObjectNode body =
                all() ? Output.object().put("all", true) : Output.object().put("id", id);
        String path = target.path(noun + "s/" + action.name().toLowerCase(Locale.ROOT));
        result.accept(changeQuietly(target.node(), path, body, Completed.class).json());
        output.line(
                "%s %s in group %s.",
                action == Action.RETRY ? "Retrying" : action == Action.COMPLETE ? "Completing" : "Discarded",
                what,
                target.group());
        return true;
    }

    private void requireFittingArguments(String command) {
        if (action == Action.COMPLETE && !canComplete()) {
            throw CommandException.unusable("Only effects can be completed. Retry or discard a " + noun + ".");
        } else if (all() && (action == Action.LIST || action == Action.DISCARD || id != null)) {
            throw CommandException.unusable("--all belongs to \"" + noun + "s retry\""
                    + (canComplete() ? " or \"effects complete\"" : "") + ", in place of an ID.");
        } else if (action == Action.LIST && id != null) {
            throw CommandException.unusable(command + " takes no ID.");
        } else if (action != Action.LIST && id == null && !all()) {
            throw CommandException.unusable(command + " takes an ID. \"murmuration " + noun + "s"
                    + group().map(" --group "::concat).orElse("") + "\" lists them.");
        } else if (action != Action.LIST && (limit != null || after != null)) {
            throw CommandException.unusable(command + " takes neither --limit nor --after.");
        } else if (service != null && (id != null || after != null)) {
            throw CommandException.unusable("An ID or position belongs to one shard. Pass --group, not --service.");
        }
    }

    private boolean list(Target target, Consumer<ObjectNode> result) {
        List<String> query = new ArrayList<>();
        if (limit != null) {
            query.add("limit=" + limit);
        }
        if (after != null) {
            query.add("after=" + URLEncoder.encode(after, StandardCharsets.UTF_8));
        }
        ObjectNode json = target.node().get(target.path(noun + "s?" + String.join("&", query)), timeout());
        Response<PendingPage<T>> response = target.node().read(json, PendingPage.class, type);
        PendingPage<T> page = response.value();
        if (!page.items().isEmpty()) {
            output.table(headings, page.items().stream().map(this::row));
            output.line("");
        }
        String node = page.node();
        output.line(
                "%,d of %,d %ss of group %s, as %s sees them at index %d.",
                page.items().size(), page.total(), noun, target.group(), node, page.index());
        remark(page);
        if (page.hold() != null) {
            output.line("%s", holdExplained ? "This shard has a hold too." : page.hold());
            holdExplained = true;
        }
        if (page.next() != null) {
            String shard = service == null ? "" : "--group " + target.group() + " ";
            output.line("For the next page, use %s--after %s", shard, page.next());
        }
        result.accept(json);
        if (page.why() == null) {
            return true;
        }
        output.line("This list may be out of date, because %s is not healthy. %s", node, page.why());
        return false;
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
