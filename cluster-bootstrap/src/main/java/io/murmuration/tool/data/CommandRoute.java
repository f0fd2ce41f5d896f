package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.admin.StoreCommand;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls the route for operators' commands, and turns to the next node if one fails. Not thread-safe. */
final class CommandRoute {
    static final int LINES_MAX = 256;

    /** Escapes can multiply this before it reaches the node's limit. */
    static final int CHARS_MAX = 256 << 10;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final RemoteCommand command;
    private final String path;
    private final String type;
    private final String nullable;
    private final List<NodeClient> nodes;
    private int current;

    CommandRoute(RemoteCommand command, StoreCommand.Store store, String type, List<String> nullable) {
        this.command = command;
        this.path = store.path("commands");
        this.type = type;
        this.nullable = String.join(",", nullable);
        this.nodes = command.connection.open();
        this.current = Math.max(
                0,
                nodes.stream()
                        .map(NodeClient::url)
                        .toList()
                        .indexOf(store.node().url()));
    }

    /** Returns the command's fields, and each shard's room for keys. */
    ObjectNode describe() {
        return repeating(Output.object().put("action", "describe"));
    }

    /** Returns the outcome of each line's check. */
    JsonNode check(List<CommandFile.Line> lines, String separator) {
        command.restartTimeout();
        return repeating(bodyOf("check", lines, separator, line -> null)).path("results");
    }

    /** Makes one attempt, and returns an outcome for each line, also if the request fails. */
    List<ObjectNode> send(
            String action,
            List<CommandFile.Line> lines,
            String separator,
            Function<CommandFile.Line, @Nullable String> keys) {
        try {
            List<ObjectNode> outcomes = new ArrayList<>();
            post(bodyOf(action, lines, separator, keys))
                    .path("results")
                    .forEach(each -> outcomes.add((ObjectNode) each));
            if (outcomes.size() != lines.size()) {
                throw nodes.get(current).notAdminApi("unexpected JSON");
            }
            return outcomes;
        } catch (CommandException failure) {
            boolean refused = NodeClient.couldNotConnect(failure)
                    || failure.exitCode() == ExitCodes.UNAUTHORIZED
                    || failure.exitCode() == ExitCodes.UNUSABLE
                    || failure.code().equals("declined")
                    || !action.equals("apply");
            return Collections.nCopies(
                    lines.size(),
                    Output.object()
                            .put("outcome", refused ? "not-applied" : "unknown")
                            .put("reason", failure.getMessage()));
        }
    }

    private static ObjectNode bodyOf(
            String action,
            List<CommandFile.Line> lines,
            String separator,
            Function<CommandFile.Line, @Nullable String> keys) {
        ObjectNode body = Output.object().put("action", action).put("separator", separator);
        ArrayNode list = body.putArray("lines");
        for (CommandFile.Line line : lines) {
            ObjectNode json = list.addObject();
            Optional.ofNullable(keys.apply(line)).ifPresent(key -> json.put("key", key));
            line.fields().forEach(json.putObject("fields")::put);
        }
        return body;
    }

    private ObjectNode repeating(ObjectNode body) {
        for (int attempts = 1; ; attempts++) {
            try {
                return post(body);
            } catch (CommandException failure) {
                boolean lasts = failure.exitCode() != ExitCodes.UNREACHABLE && attempts >= nodes.size();
                if (lasts || !awaitRetry(String.valueOf(failure.getMessage()))) {
                    throw failure;
                }
            }
        }
    }

    /** Pauses, or returns false if the command's timeout has passed. */
    boolean awaitRetry(String reason) {
        return command.awaitRetry(RETRY_PAUSE, reason);
    }

    private ObjectNode post(ObjectNode body) {
        try {
            return nodes.get(current).post(path, body.put("type", type).put("nullable", nullable), REQUEST_TIMEOUT);
        } catch (CommandException failure) {
            turn();
            throw failure;
        }
    }

    /** The node may be cut off from the others. */
    void turn() {
        current = (current + 1) % nodes.size();
    }
}
