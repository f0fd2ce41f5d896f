package io.murmuration.tool.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.NodeDocuments.RequestState;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.NodeClient.Response;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/** An admin request with a timeout of its own, for a command that sends many, from several threads. */
public final class TimedRequest {
    private TimedRequest() {}

    /** Follows the request to its result. While there is none, {@code check} runs every second and may throw. */
    public static ObjectNode run(NodeClient node, String path, ObjectNode body, Duration timeout, Runnable check) {
        long end =
                System.nanoTime() + timeout.plus(RemoteCommand.STATUS_TIMEOUT).toNanos();
        body.put("timeoutMillis", Math.max(1, timeout.toMillis()));
        ObjectNode response = node.post(path + "?wait=1", body, RemoteCommand.STATUS_TIMEOUT);
        return follow(node, response, RemoteCommand.STATUS_TIMEOUT, progress -> {
                    if (System.nanoTime() - end > 0) {
                        throw CommandException.problem(
                                "timeout", node.url() + " has not finished " + path + " in time.");
                    }
                    check.run();
                })
                .json();
    }

    /** Polls until the response is a result. {@code running} receives the progress meanwhile, and may throw. */
    static Response<RequestState> follow(NodeClient node, ObjectNode first, Duration limit, Consumer<String> running) {
        Response<RequestState> response = node.read(first, RequestState.class);
        while (response.value().operation() != null) {
            running.accept(Objects.toString(response.value().progress(), ""));
            String id = RemoteCommand.id(node, response.value().operation());
            response = node.read(node.get("operations/" + id + "?wait=1", limit), RequestState.class);
        }
        return response;
    }
}
