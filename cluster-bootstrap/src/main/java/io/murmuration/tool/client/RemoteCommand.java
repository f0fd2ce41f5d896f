package io.murmuration.tool.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ReplicaHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.RequestState;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options and steps that the commands for running nodes share. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, abbreviateSynopsis = true, usageHelpAutoWidth = true)
public abstract class RemoteCommand implements Callable<Integer> {
    /** A node answers a status request within two seconds. */
    public static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PROGRESS_REPEAT = Duration.ofSeconds(5);
    private static final int NAMES_SHOWN_MAX = 10;

    @Mixin
    public final Connection connection = new Connection();

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "A group, such as bank or the shard shop-0-of-4; for entity, hold, projections, purge,"
                    + " release, send and top also a"
                    + " sharded service. Optional if the node has only one.")
    private @Nullable String group;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeoutConverter.class,
            description = "How long to keep trying, such as 500ms, 30s or 5m.")
    private @Nullable Duration timeout;

    @Mixin
    public final Output output = new Output();

    private long began = System.nanoTime();
    private String lastProgress = "";
    private Duration lastProgressAt = Duration.ZERO;

    /** A node with a replica of the group, and that replica's status. */
    public record Target(NodeClient node, GroupStatus status) {
        public String group() {
            return status.group();
        }

        public long term() {
            return status.term();
        }

        /** A replica that is moving, or that of a placement group without a quorum, counts as healthy but does not. */
        public boolean participates() {
            return status.healthy() && status.why() == null && status.leader() != null;
        }

        public String path(String action) {
            return "groups/" + group() + "/" + action;
        }
    }

    public static final class TimeoutConverter implements ITypeConverter<Duration> {
        private static final Pattern TIME = Pattern.compile("([0-9]{1,9})(ms|s|m|h|)");
        private static final Map<String, Long> MILLIS =
                Map.of("ms", 1L, "", 1_000L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L);

        @Override
        public Duration convert(String text) {
            Matcher time = TIME.matcher(text);
            long millis = time.matches() ? Long.parseLong(time.group(1)) * MILLIS.getOrDefault(time.group(2), 0L) : 0;
            if (millis < 1 || millis > Duration.ofDays(1).toMillis()) {
                throw new TypeConversionException("'" + text + "' is not a time from 1ms to 24h, such as 30s or 5m");
            }
            return Duration.ofMillis(millis);
        }
    }

    /** The timeout without {@code --timeout}. */
    protected abstract Duration defaultTimeout();

    public final Duration timeout() {
        return timeout == null ? defaultTimeout() : timeout;
    }

    public final Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    public final Optional<String> group() {
        if (group != null && !isGroupName(group)) {
            throw CommandException.unusable("The group name \"" + group
                    + "\" is invalid; a name has 1 to 64 letters, digits, hyphens and underscores.");
        }
        return Optional.ofNullable(group);
    }

    /** Checks the value of a command's {@code --service}. */
    protected final void checkService(@Nullable String service) {
        if (service != null && group().isPresent()) {
            throw CommandException.unusable("Pass either --service or --group.");
        } else if (service != null && !isGroupName(service)) {
            throw CommandException.unusable("The service name \"" + service
                    + "\" is invalid; a name has 1 to 48 letters, digits, hyphens and underscores.");
        }
    }

    /** Turns to one group of a service, which gets the whole timeout. */
    protected final void continueWith(String name) {
        group = name;
        restartTimeout();
    }

    /** Gives the next step the whole timeout. */
    public final void restartTimeout() {
        began = System.nanoTime();
        lastProgressAt = Duration.ZERO;
    }

    /** Such a name needs no escaping in a URL. */
    public static boolean isGroupName(String name) {
        return name.matches("[A-Za-z0-9_-]{1,64}");
    }

    /**
     * Fetches a node's report on the group of {@code --group}, or on all its groups.
     *
     * @param type whether to fetch statuses or explanations
     */
    public final <G extends ReplicaHealth> Response<NodeHealth<G>> report(
            NodeClient node, Class<G> type, Duration limit) {
        boolean explain = type == GroupExplanation.class;
        ObjectNode json;
        if (group().isPresent()) {
            ObjectNode one = node.get("groups/" + group + (explain ? "/explain" : ""), limit);
            G replica = node.read(one, type).value();
            json = Output.object().put("node", replica.node()).put("healthy", replica.healthy());
            json.putNull("why").putArray("groups").add(one);
        } else {
            json = node.get(explain ? "explain" : "groups", limit);
        }
        return readReport(node, json, type);
    }

    /** Checks the form of a report and the names of its groups. */
    protected static <G extends ReplicaHealth> Response<NodeHealth<G>> readReport(
            NodeClient node, ObjectNode json, Class<G> type) {
        Response<NodeHealth<G>> report = node.read(json, NodeHealth.class, type);
        report.value().groups().forEach(each -> node.requireName(each.group()));
        return report;
    }

    public final Response<NodeHealth<GroupStatus>> statuses(NodeClient node) {
        return report(node, GroupStatus.class, statusTimeout());
    }

    /** The node of a command that acts on one node, which must never fall back to another. */
    public final NodeClient onlyNode() {
        if (connection.discovers()) {
            throw CommandException.unusable("This command acts on one node. Name it with --url, without --discover.");
        }
        List<NodeClient> nodes = connection.open();
        if (nodes.size() > 1) {
            throw CommandException.unusable(
                    "This command acts on one node, but " + nodes.size() + " URLs are given. Name one with --url.");
        }
        return nodes.get(0);
    }

    /**
     * Chooses the first node whose replica is healthy, or else the first with the highest term. A node with an empty
     * disk has term 0, and cannot tell that the group has lost its majority.
     */
    public final Target locate(List<NodeClient> nodes) {
        List<CommandException> failures = new ArrayList<>();
        Target fallback = null;
        for (NodeClient node : nodes) {
            try {
                Target target = new Target(node, onlyGroup(statuses(node).value()));
                if (target.participates()) {
                    return target;
                }
                fallback = fallback == null || target.term() > fallback.term() ? target : fallback;
            } catch (CommandException failure) {
                if (failure.code().equals("unusable")) {
                    throw failure;
                }
                failures.add(failure);
            }
        }
        if (fallback == null) {
            throw combined(failures);
        }
        return fallback;
    }

    /** Asks the nodes in turn, until one answers. */
    public static <T> T firstAnswer(List<NodeClient> nodes, Function<NodeClient, T> ask) {
        List<CommandException> failures = new ArrayList<>();
        for (NodeClient node : nodes) {
            try {
                return ask.apply(node);
            } catch (CommandException failure) {
                failures.add(failure);
            }
        }
        throw combined(failures);
    }

    /** Waiting does not fix wrong credentials or arguments. */
    public static boolean isFinal(CommandException failure) {
        return failure.exitCode() == ExitCodes.UNAUTHORIZED || failure.code().equals("unusable");
    }

    public final Duration statusTimeout() {
        return Collections.min(List.of(timeout(), STATUS_TIMEOUT));
    }

    private static GroupStatus onlyGroup(NodeHealth<GroupStatus> report) {
        List<GroupStatus> groups = report.groups();
        String node = report.node();
        if (groups.isEmpty()) {
            throw CommandException.unknown(
                    "unknown_group", "Node " + node + " runs no replica. Name a member in --url.");
        } else if (groups.size() > 1) {
            List<String> names = groups.stream()
                    .limit(NAMES_SHOWN_MAX)
                    .map(GroupStatus::group)
                    .toList();
            throw CommandException.unusable("Node " + node + " has " + groups.size() + " groups ("
                    + String.join(", ", names) + (groups.size() > names.size() ? ", ..." : "")
                    + "). Choose one with --group.");
        }
        return groups.get(0);
    }

    /** One error for the failures of all nodes. The answer of a node says more than that another is unreachable. */
    public static CommandException combined(List<CommandException> failures) {
        CommandException chosen = failures.stream()
                .filter(failure -> failure.exitCode() != ExitCodes.UNREACHABLE)
                .findFirst()
                .orElse(failures.get(0));
        String all = failures.stream().map(Throwable::getMessage).distinct().collect(Collectors.joining(" "));
        return chosen.withMessage(all);
    }

    /** Makes the command's only change, and prints its result for {@code --json}. */
    public final <T> T change(NodeClient node, String path, ObjectNode body, Class<T> type) {
        Response<T> result = changeQuietly(node, path, body, type);
        output.document(result.json());
        return result.value();
    }

    /** Like {@link #run}, for a request that changes something: without a readable result, its outcome is unknown. */
    public final <T> Response<T> changeQuietly(NodeClient node, String path, ObjectNode body, Class<T> type) {
        try {
            return run(node, path, body, type);
        } catch (CommandException failure) {
            if (failure.exitCode() != ExitCodes.UNREACHABLE) {
                throw failure;
            }
            throw new CommandException(
                    ExitCodes.UNKNOWN_OUTCOME,
                    "outcome_unknown",
                    failure.getMessage() + " The request may still take effect. Check the status, or repeat it.");
        }
    }

    /** Sends an admin request and follows it to its result. The node enforces the timeout. */
    public final <T> Response<T> run(NodeClient node, String path, ObjectNode body, Class<T> type) {
        Duration limit = Collections.min(List.of(timeout().plus(STATUS_TIMEOUT), POLL_TIMEOUT));
        Response<RequestState> result = TimedRequest.follow(node, submit(node, path, body, limit), limit, text -> {
            if (elapsed().compareTo(timeout().plus(POLL_TIMEOUT)) > 0) {
                throw new CommandException(
                        ExitCodes.UNKNOWN_OUTCOME,
                        "outcome_unknown",
                        "The node has not finished the request within the timeout. Check the status later.");
            }
            progress(text);
        });
        Optional.ofNullable(result.value().note()).ifPresent(output::progress);
        return node.read(result.json(), type);
    }

    /** Retries while the node is busy, which means that it has done nothing. */
    private ObjectNode submit(NodeClient node, String path, ObjectNode body, Duration limit) {
        Duration left = timeout();
        while (true) {
            try {
                return node.post(path + "?wait=1", body.put("timeoutMillis", left.toMillis()), limit);
            } catch (CommandException failure) {
                left = timeout().minus(elapsed()).minusSeconds(1);
                if (!failure.code().equals("busy") || left.toMillis() < 1) {
                    throw failure;
                }
                progress(String.valueOf(failure.getMessage()));
                pause(Duration.ofSeconds(1));
            }
        }
    }

    /** An id from a response, checked because it becomes part of a URL. */
    public static String id(NodeClient node, String id) {
        if (!id.matches("[0-9a-f-]{1,64}")) {
            throw node.notAdminApi("unexpected JSON");
        }
        return id;
    }

    /** Prints progress when more than its numbers has changed, and otherwise every few seconds. */
    public final void progress(String text) {
        Duration now = elapsed();
        String wording = text.replaceAll("\\b\\d[\\d,.]*", "0");
        if (!wording.equals(lastProgress) || now.minus(lastProgressAt).compareTo(PROGRESS_REPEAT) >= 0) {
            lastProgress = wording;
            lastProgressAt = now;
            output.progress("[" + now.toSeconds() + " s] " + text);
        }
    }

    /** Prints the reason and pauses before another attempt, or returns false if the timeout leaves no time for one. */
    public final boolean awaitRetry(Duration time, @Nullable String reason) {
        if (elapsed().plus(time).compareTo(timeout()) >= 0) {
            return false;
        }
        progress("Waiting: " + reason);
        pause(time);
        return true;
    }

    public static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.problem("interrupted", "The command was interrupted.");
        }
    }

    /** Requires the group's name as the confirmation of a command that destroys data. */
    public static void requireConfirmed(String name, @Nullable String confirm, String consequence) {
        if (!name.equals(confirm)) {
            throw CommandException.unusable(consequence + " Nothing was changed. To proceed, repeat the command with"
                    + " --confirm " + name + ".");
        }
    }

    /** Joins names for a line of output. */
    public static String names(List<String> names) {
        return names.isEmpty() ? "-" : String.join(",", names);
    }
}
