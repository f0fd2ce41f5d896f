package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.NodeReport.ReplicaReport;
import io.murmuration.actor.status.StopRule;
import io.murmuration.actor.status.StopRule.Blocker;
import io.murmuration.actor.status.StopRule.Reason;
import io.murmuration.actor.status.StopRule.Survey;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ViewTiming;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration ok-to-stop} command. It collects the reports that {@link StopRule} judges. */
@Command(
        name = "ok-to-stop",
        description = "Exits with 0 if every group of a node keeps a caught-up majority without it, or gets nothing"
                + " from it now. Otherwise exits with 1, and names the groups. List every node in --url, or add"
                + " --discover. It changes and reserves nothing, so stop one node at a time.",
        footerHeading = "%nExample:%n",
        footer = "  murmuration ok-to-stop n2 --wait --discover --url http://10.0.0.1:7626")
public final class OkToStopCommand extends RemoteCommand {
    private static final Duration RETRY = Duration.ofMillis(500);

    /** Older reports are fetched again before they are judged. */
    private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(3);

    /** An election takes one or two election timeouts, and a few more after split votes. */
    private static final int ELECTION_TIMEOUTS = 10;

    /** Only time tells how an election or a scan ends, so these are awaited even without {@code --wait}. */
    private static final Set<Reason> UNDECIDED = Set.of(Reason.ELECTING, Reason.SCANNING_ENTITIES);

    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Option(names = "--wait", description = "Wait until the node can stop, by default for up to 5m.")
    private boolean wait;

    /** The time at which each group that is electing was first seen so. */
    private final Map<String, Duration> electingSince = new HashMap<>();

    private @Nullable Duration electionTimeout;

    /** Has either a report or a failure. */
    private record Answer(
            NodeClient client,
            @Nullable NodeReport report,
            @Nullable CommandException failure) {
        Stream<ReplicaReport> replicas() {
            return report == null ? Stream.empty() : report.replicas().stream();
        }
    }

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(wait ? 5 : 2);
    }

    @Override
    public Integer call() {
        if (group().isPresent()) {
            throw CommandException.unusable("A stop affects all groups of a node. Leave out --group.");
        }
        while (true) {
            try {
                List<Answer> answers = askAll();
                List<Blocker> blockers = judge(answers, Map.of());
                // A count of entries does not tell how long a voter needs for them, so it has to show that.
                Map<String, Long> committed =
                        StopRule.committed(answers.stream().flatMap(Answer::replicas));
                List<Blocker> lagging = blockers.isEmpty() ? judge(answers, committed) : List.of();
                if (!lagging.isEmpty()) {
                    pause(electionTimeout(
                            answers, Objects.requireNonNull(lagging.get(0).group())));
                    answers = askAll();
                    blockers = judge(answers, committed);
                }
                boolean retry = wait || blockers.stream().map(Blocker::reason).allMatch(UNDECIDED::contains);
                if (blockers.isEmpty()
                        || !retry
                        || isOnlyNode(answers, blockers)
                        || !awaitRetry(RETRY, describe(blockers.get(0)))) {
                    return finish(answers, blockers);
                }
            } catch (CommandException failure) {
                boolean retry = wait && !isFinal(failure) && failure.exitCode() != ExitCodes.UNUSABLE;
                if (!retry || !awaitRetry(RETRY, failure.getMessage())) {
                    throw failure;
                }
                electingSince.clear();
            }
        }
    }

    private List<Answer> askAll() {
        List<NodeClient> clients = connection.open();
        Duration began = elapsed();
        List<Answer> answers = new ArrayList<>(ask(clients));
        if (connection.discovers()) {
            answers.addAll(ask(furtherMembers(answers)));
        }
        if (elapsed().minus(began).compareTo(REPORT_AGE_MAX) > 0) {
            List<Answer> old =
                    answers.stream().filter(answer -> answer.report() != null).toList();
            answers.removeAll(old);
            answers.addAll(ask(old.stream().map(Answer::client).toList()));
        }
        List<CommandException> failures = failures(answers);
        for (CommandException failure : failures) {
            if (isFinal(failure)) {
                throw failure;
            }
        }
        if (failures.size() == answers.size()) {
            throw combined(failures);
        }
        return answers;
    }

    /** The node may have groups that the first one does not know. A member that stays unknown does not count. */
    private List<NodeClient> furtherMembers(List<Answer> answers) {

        Set<String> asked =
                answers.stream().map(answer -> answer.client().url()).collect(Collectors.toSet());
        try {
            return answers.stream()
                    .filter(answer ->
                            answer.report() != null && answer.report().node().equals(node))
                    .limit(1)
                    .flatMap(own -> new MemberDiscovery(List.of(own.client())).all().stream())
                    .filter(client -> !asked.contains(client.url()))
                    .toList();
        } catch (CommandException olderOrStopping) {
            return List.of();
        }
    }

    /** Asks all at once, so that the reports describe about the same moment. */
    private List<Answer> ask(List<NodeClient> clients) {
        List<CompletableFuture<Answer>> answers = clients.stream()
                .map(client -> CompletableFuture.supplyAsync(() -> answer(client), task -> new Thread(task).start()))
                .toList();
        return answers.stream().map(CompletableFuture::join).toList();
    }

    private Answer answer(NodeClient client) {
        try {
            ObjectNode statuses = statuses(client).json();
            var explanations =
                    readReport(client, client.get("explain?probe=true", statusTimeout()), GroupExplanation.class);
            return new Answer(client, NodeReport.of(statuses, explanations.json()), null);
        } catch (CommandException failure) {
            return new Answer(client, null, failure);
        }
    }

    private static List<CommandException> failures(List<Answer> answers) {
        return answers.stream()
                .flatMap(answer -> Stream.ofNullable(answer.failure()))
                .toList();
    }

    private Duration electionTimeout(List<Answer> answers, String group) {
        if (electionTimeout == null) {
            Answer member = answers.stream()
                    .filter(answer -> answer.replicas()
                            .anyMatch(replica -> replica.group().equals(group)))
                    .findFirst()
                    .orElseThrow();
            ViewTiming view = member.client().get("groups/" + group + "/view", ViewTiming.class, statusTimeout());
            electionTimeout = Duration.ofMillis(view.electionTimeoutMillis());
        }
        return electionTimeout;
    }

    private List<Blocker> judge(List<Answer> answers, Map<String, Long> mustHaveApplied) {
        List<CommandException> failures = failures(answers);
        int closed = (int) failures.stream().filter(NodeClient::couldNotConnect).count();
        List<NodeReport> reports = answers.stream()
                .flatMap(answer -> Stream.ofNullable(answer.report()))
                .toList();
        Survey survey = new Survey(reports, closed, failures.size() - closed, mustHaveApplied);
        if (!survey.names().contains(node)) {
            // A node that has just started names no members yet.
            boolean complete = failures.isEmpty();
            throw new CommandException(
                    complete ? ExitCodes.UNUSABLE : ExitCodes.PROBLEM,
                    "unknown_node",
                    "No node that answered is named \"" + node + "\" or has such a member; they know "
                            + String.join(", ", survey.names()) + ". Check the name, and list every node in --url."
                            + (complete ? "" : " " + combined(failures).getMessage()));
        }
        Set<String> electing = StopRule.blockers(node, survey, Set.of()).stream()
                .filter(blocker -> blocker.reason() == Reason.ELECTING)
                .flatMap(blocker -> Stream.ofNullable(blocker.group()))
                .collect(Collectors.toSet());
        return StopRule.blockers(node, survey, leaderless(electing, answers));
    }

    /** Those of the groups that have been electing in every round, for longer than an election takes. */
    private Set<String> leaderless(Set<String> electing, List<Answer> answers) {
        Duration now = elapsed();
        electingSince.keySet().retainAll(electing);
        electing.forEach(group -> electingSince.putIfAbsent(group, now));
        if (electing.isEmpty()) {
            return Set.of();
        }
        Duration electionTime =
                electionTimeout(answers, electing.iterator().next()).multipliedBy(ELECTION_TIMEOUTS);
        Duration latest = now.minus(electionTime);
        return electingSince.entrySet().stream()
                .filter(since -> since.getValue().compareTo(latest) <= 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Whether the stop is refused only because there is no other node, which no wait changes. */
    private boolean isOnlyNode(List<Answer> answers, List<Blocker> blockers) {
        return !blockers.isEmpty()
                && blockers.stream().allMatch(blocker -> blocker.reason() == Reason.NO_MAJORITY)
                && answers.stream()
                        .map(Answer::report)
                        .allMatch(report -> report != null && report.node().equals(node))
                && answers.stream()
                        .flatMap(Answer::replicas)
                        .allMatch(replica -> replica.voters().equals(List.of(node))
                                && replica.learners().isEmpty());
    }

    private int finish(List<Answer> answers, List<Blocker> blockers) {
        ObjectNode json = Output.object().put("node", node).put("ok", blockers.isEmpty());
        output.line(blockers.isEmpty() ? "%s can stop." : "%s must not stop now.", node);
        ArrayNode reasons = json.putArray("blockers");
        if (isOnlyNode(answers, blockers)) {
            output.line(
                    "%s is the only node, so its groups are unavailable while it is down. A restart loses no data."
                            + " Grow to three nodes, or accept the outage.",
                    node);
        } else {
            blockers.forEach(blocker -> output.line("%s", describe(blocker)));
        }
        for (Blocker blocker : blockers) {
            reasons.addObject()
                    .put("group", blocker.group())
                    .put("reason", blocker.reason().name().toLowerCase(Locale.ROOT))
                    .put("sentence", blocker.sentence());
        }
        ArrayNode unanswered = json.putArray("unanswered");
        for (Answer answer : answers) {
            CommandException failure = answer.failure();
            if (failure != null) {
                output.line("%s", String.valueOf(failure.getMessage()));
                unanswered.addObject().put("url", answer.client().url()).put("error", failure.getMessage());
            }
        }
        output.document(json);
        return blockers.isEmpty() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private static String describe(Blocker blocker) {
        return (blocker.group() == null ? "" : "Group " + blocker.group() + ": ") + blocker.sentence();
    }
}
