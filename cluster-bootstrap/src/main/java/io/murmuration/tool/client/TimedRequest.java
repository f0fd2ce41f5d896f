package io.murmuration.tool.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import java.time.Duration;

/** An admin request with a timeout of its own, for a command that sends many, from several threads. */
public final class TimedRequest {
    private TimedRequest() {}

    /** Follows the request to its result. While there is none, {@code check} runs every second and may throw. */
    public static ObjectNode run(NodeClient node, String path, ObjectNode body, Duration timeout, Runnable check) {
        long end =
                System.nanoTime() + timeout.plus(RemoteCommand.STATUS_TIMEOUT).toNanos();
        body.put("timeoutMillis", Math.max(1, timeout.toMillis()));
        ObjectNode response = node.post(path + "?wait=1", body, RemoteCommand.STATUS_TIMEOUT);
        while (response.has("operation")) {
            if (System.nanoTime() - end > 0) {
                throw new CommandException(
                        ExitCodes.PROBLEM, "timeout", node.url() + " has not finished " + path + " in time.");
            }
            check.run();
            response = node.get(
                    "operations/" + RemoteCommand.id(node, response, "operation") + "?wait=1",
                    RemoteCommand.STATUS_TIMEOUT);
        }
        return response;
    }
}
