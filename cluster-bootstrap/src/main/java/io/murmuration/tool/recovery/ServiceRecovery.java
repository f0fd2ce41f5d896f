package io.murmuration.tool.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.backup.AdvanceOption;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.journal.ReplicaFacts;
import io.murmuration.tool.recovery.RecoveryPlanner.Action;
import io.murmuration.tool.recovery.RecoveryPlanner.Decision;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** One run of {@code murmuration recover --service}. Each group switches atomically, so a run can be repeated. */
final class ServiceRecovery {
    private final String service;
    private final Path folder;
    private final AdvanceOption advance;
    private final Output output;
    private final ByteProgress progress;
    private final String node;
    private final StaleReplicas stale;
    private final List<ReplicaSummary> replicas = new ArrayList<>();
    private final Map<String, Survivor> survivors = new HashMap<>();
    private final List<String> groups = new ArrayList<>();

    /** Reads the service's replicas from the directory. */
    ServiceRecovery(String service, Path folder, AdvanceOption advance, LossOptions loss, Output output) {
        this.service = service;
        this.folder = folder;
        this.advance = advance;
        this.output = output;
        this.progress = new ByteProgress(output::progress);
        try (JournalInspection inspection = JournalInspection.of(folder)) {
            this.stale = new StaleReplicas(inspection, loss, output);
            this.node = inspection.node();
            read(inspection);
        }
    }

    private void read(JournalInspection inspection) {
        Pattern form = Pattern.compile(
                Pattern.quote(service) + "-(?:placement|[0-9]{1,6}(-of-([0-9]{1,6})" + Partitions.SUFFIX + "))");
        Set<String> others = new TreeSet<>();
        // By the text that follows the shard's number in a name.
        Map<String, Integer> counts = new TreeMap<>();
        for (ReplicaFacts facts : ReplicaFacts.all(inspection)) {
            Matcher name = form.matcher(facts.name().group());
            UUID id = facts.id();
            UUID incarnation = facts.incarnation();
            if (!name.matches() || !facts.name().node().equals(node)) {
                others.add(facts.name().group());
            } else if (id != null
                    && incarnation != null
                    && !stale.contains(facts.name().group())) {
                if (name.group(1) != null) {
                    counts.put(name.group(1), Integer.valueOf(name.group(2)));
                }
                replicas.add(summarize(inspection, facts, new Peer(node, incarnation), id));
            }
        }
        for (ReplicaFacts.Name each : ReplicaFacts.Name.withRecordsOrSnapshots(inspection)) {
            Matcher name = form.matcher(each.group());
            if (name.matches() && stale.contains(each.group())) {
                if (name.group(1) != null) {
                    counts.put(name.group(1), Integer.valueOf(name.group(2)));
                }
                addStale(inspection, each);
            }
        }
        if (replicas.isEmpty()) {
            throw CommandException.unusable(node + " holds no replica of a sharded service named " + service
                    + (others.isEmpty() ? "" : "; it holds " + String.join(", ", others))
                    + ". Check --service and --data-dir. If its data is gone, name it in --lost on the survivors.");
        }
        counts.forEach((ending, count) ->
                IntStream.range(0, count).forEach(shard -> groups.add(service + "-" + shard + ending)));
        groups.add(service + "-placement");
    }

    private void addStale(JournalInspection inspection, ReplicaFacts.Name name) {
        try {
            Survivor survivor = Survivor.read(inspection, name, progress);
            survivors.put(name.group(), survivor);
            replicas.add(ReplicaSummary.of(survivor).stale());
        } catch (Survivor.Unusable unusable) {
            // It has neither a state nor a vote, so the plan treats it as absent.
            output.line("Warning: %s", String.valueOf(unusable.getMessage()));
        }
    }

    private ReplicaSummary summarize(JournalInspection inspection, ReplicaFacts facts, Peer self, UUID id) {
        String group = facts.name().group();
        try {
            Survivor survivor = Survivor.read(inspection, facts.name(), progress);
            survivors.put(group, survivor);
            return ReplicaSummary.of(survivor);
        } catch (Survivor.Unusable unusable) {
            return ReplicaSummary.stateless(group, self, id, facts.members(), String.valueOf(unusable.getMessage()));
        }
    }

    /** Prints the plan, carries it out if {@code confirmed}, and returns the exit code. */
    int run(Set<String> lost, List<Path> plans, boolean confirmed) {
        Map<String, List<ReplicaSummary>> compared = SurvivorPlans.merge(service, node, replicas, plans);
        for (String name : compared.keySet()) {
            if (lost.contains(name)) {
                throw CommandException.unusable("--lost names " + name + ", whose data "
                        + (name.equals(node) ? "is in " + folder : "is described in --compare")
                        + ". Name only the nodes whose data is gone. Nothing was changed.");
            }
        }
        RecoveryPlanner planner = new RecoveryPlanner(node, lost, compared);
        List<Decision> decisions = groups.stream().map(planner::decide).toList();
        List<String> warnings = warnings(planner, decisions, lost);
        print(decisions, lost, warnings);
        ObjectNode result = SurvivorPlans.toJson(service, node, replicas);
        stale.plan(groups(decisions, Action.RECOVER), groups(decisions, Action.UNDECIDED), result);
        Map<String, UUID> recovered = confirmed ? recover(decisions) : Map.of();
        result.put("recovered", !recovered.isEmpty());
        lost.forEach(result.putArray("lost")::add);
        ArrayNode rows = result.putArray("groups");
        decisions.forEach(decision -> rows.add(toJson(decision, recovered)));
        warnings.forEach(result.putArray("warnings")::add);
        conclude(decisions, confirmed);
        output.document(result);
        boolean unfinished = (confirmed && stale.blocksStart())
                || decisions.stream().anyMatch(each -> each.action().needsOperator());
        return unfinished ? ExitCodes.PROBLEM : ExitCodes.FINE;
    }

    private List<String> warnings(RecoveryPlanner planner, List<Decision> decisions, Set<String> lost) {
        List<String> warnings = new ArrayList<>();
        if (!planner.unknown().isEmpty()) {
            warnings.add("No group here has a member named " + String.join(", ", planner.unknown())
                    + ". Check the spelling in --lost.");
        }
        if (!groups(decisions, Action.RECOVER).isEmpty()) {
            warnings.add((lost.isEmpty() ? "" : "Keep " + String.join(", ", lost) + " stopped. ")
                    + "Other shards are not rolled back, so a command"
                    + " between shards may have been applied on one side only.");
            if (!planner.unseen().isEmpty()) {
                warnings.add("This plan was not compared with " + String.join(", ", planner.unseen()) + ". If " + node
                        + " was down or cut off while replicas moved, its data names the wrong members,"
                        + " and a group may still be serving there. Use --compare, or check that"
                        + " murmuration shards reports no quorum.");
            }
        }
        if (!groups(decisions, Action.MISSING).isEmpty()) {
            warnings.add("A missing group cannot be recovered. Bring back a node that holds it, or restore the service"
                    + " from a backup.");
        }
        return warnings;
    }

    private void print(List<Decision> decisions, Set<String> lost, List<String> warnings) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("GROUP", "ACTION", "DETAILS")));
        for (Decision decision : decisions) {
            rows.add(List.of(decision.group(), decision.action().label().replace('_', ' '), decision.reason()));
            if (decision.action() == Action.RECOVER) {
                var _ = start(decision); // Checks --advance-index before anything is printed or written.
            }
        }
        output.line(
                "Service %s on %s; lost nodes %s.", service, node, lost.isEmpty() ? "none" : String.join(", ", lost));
        output.table(rows);
        warnings.forEach(warning -> output.line("Warning: %s", warning));
    }

    private Map<String, UUID> recover(List<Decision> decisions) {
        Map<String, UUID> recovered = new HashMap<>();
        try (OfflineStorage storage = stale.openStorage()) {
            for (Decision decision : decisions) {
                Survivor survivor = survivors.get(decision.group());
                if (decision.action() == Action.RECOVER) {
                    output.progress("Recovering group " + decision.group() + " ...");
                    UUID id = survivor(decision).recover(storage, start(decision), progress);
                    recovered.put(decision.group(), id);
                    stale.recovered(decision.group(), id);
                } else if (decision.action() == Action.ALREADY_RECOVERED && survivor != null) {
                    survivor.deleteLeftovers(storage);
                }
            }
            stale.finish(storage);
        } catch (IOException e) {
            throw Survivor.failure(e);
        }
        return recovered;
    }

    private void conclude(List<Decision> decisions, boolean confirmed) {
        int chosen = groups(decisions, Action.RECOVER).size();
        if (chosen == 0) {
            output.line("There is nothing to recover on %s.", node);
        } else if (confirmed && stale.blocksStart()) {
            output.line("Recovered %,d of %,d groups.", chosen, decisions.size());
        } else if (confirmed) {
            output.line(
                    "Recovered %,d of %,d groups. Start %s. Keep the data directories of the other survivors. The"
                            + " service adds the missing replicas by itself.",
                    chosen, decisions.size(), node);
        } else {
            output.line(
                    "Nothing was changed. To recover %,d of %,d groups, copy the directory to a safe place, and run"
                            + " this again with --confirm %s.",
                    chosen, decisions.size(), service);
        }
    }

    private ObjectNode toJson(Decision decision, Map<String, UUID> recovered) {
        ObjectNode json = Output.object()
                .put("group", decision.group())
                .put("action", decision.action().label())
                .put("reason", decision.reason());
        if (decision.action() == Action.RECOVER) {
            Survivor survivor = survivor(decision);
            json.put("predecessor", survivor.group().toString())
                    .put("lastIndex", survivor.journal().last().index())
                    .put("lastTerm", survivor.journal().last().term())
                    .put("commitIndex", survivor.commit())
                    .put("startIndex", start(decision).index());
        }
        UUID id = recovered.get(decision.group());
        return id == null ? json : json.put("groupId", id.toString());
    }

    private Survivor survivor(Decision decision) {
        return Objects.requireNonNull(survivors.get(decision.group()));
    }

    private EntryId start(Decision decision) {
        return survivor(decision).start(advance);
    }

    private static List<String> groups(List<Decision> decisions, Action action) {
        return decisions.stream()
                .filter(each -> each.action() == action)
                .map(Decision::group)
                .toList();
    }
}
