package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Resumed;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import io.murmuration.tool.client.TimedRequest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Keeps the commands between a service's shards paused. Not thread-safe. */
final class PauseLease {
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(15);

    private final List<NodeClient> nodes;
    private final String service;
    private final Duration lease;
    private final UUID id = UUID.randomUUID();
    private long renewedAt;

    /** Only the coordinator renews the pause, because it remembers where the pause began in each shard. */
    PauseLease(NodeClient coordinator, List<NodeClient> nodes, String service, Duration lease) {
        this.nodes =
                Stream.concat(Stream.of(coordinator), nodes.stream()).distinct().toList();
        this.service = service;
        this.lease = lease;
    }

    /** Starts or extends the pause. While a shard has not answered, {@code check} runs every second. */
    void pause(Runnable check) {
        long began = System.nanoTime();
        ObjectNode body = body().put("leaseMillis", lease.toMillis());
        TimedRequest.run(nodes.get(0), "services/" + service + "/pause", body, lease.dividedBy(2), check);
        renewedAt = began;
    }

    /** Leaves a failure to the next call for as long as the lease may still hold. */
    void renewIfDue(Runnable check) {
        if (isOlderThan(lease.dividedBy(4))) {
            try {
                pause(check);
            } catch (CommandException failure) {
                if (failure.code().equals("declined") || RemoteCommand.isFinal(failure) || isOlderThan(lease)) {
                    throw new CommandException(
                            failure.exitCode(),
                            failure.code().equals("declined") ? "pause_broken" : failure.code(),
                            "The pause could not be extended. " + failure.getMessage());
                }
            }
        }
    }

    private boolean isOlderThan(Duration age) {
        return System.nanoTime() - renewedAt > age.toNanos();
    }

    /** Ends the pause through any node, and fails unless it was unbroken. */
    void resumeUnbroken() {
        Resumed result = RemoteCommand.firstAnswer(nodes, this::resume);
        if (!result.unbroken()) {
            throw CommandException.problem(
                    "pause_broken", "The shards' backups are not a consistent cut. " + result.why());
        }
    }

    /** Ends the pause after a failure. Returns a sentence to append if some shards may still be paused. */
    String abandon() {
        for (NodeClient node : nodes) {
            try {
                resume(node);
                return "";
            } catch (CommandException failure) {
                if (failure.exitCode() == ExitCodes.UNAUTHORIZED && renewedAt == 0) {
                    return "";
                } else if (failure.exitCode() != ExitCodes.UNREACHABLE) {
                    break; // The node has resumed the shards that it can reach.
                }
            }
        }
        return " Shards that are still paused resume by themselves within " + lease.toSeconds() + " s.";
    }

    private Resumed resume(NodeClient node) {
        ObjectNode json = TimedRequest.run(node, "services/" + service + "/resume", body(), RESUME_TIMEOUT, () -> {});
        return node.read(json, Resumed.class).value();
    }

    private ObjectNode body() {
        return Output.object().put("pause", id.toString());
    }
}
