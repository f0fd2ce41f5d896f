package io.murmuration.tool.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.backup.AdvanceOption;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.journal.StoredTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code murmuration recover} command. */
@Command(
        name = "recover",
        description = "Makes a stopped survivor the only member of a group that has lost its majority for good, or of"
                + " every such group of a sharded service. Without --confirm, it only prints what is kept and what may"
                + " be lost.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RecoverCommand implements Callable<Integer> {
    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The survivor's data directory.")
    private Path folder;

    @Option(names = "--group", paramLabel = "NAME", description = "The group to recover.")
    private @Nullable String group;

    @Option(names = "--service", paramLabel = "NAME", description = "The sharded service to recover. Needs --lost.")
    private @Nullable String service;

    @Option(names = "--lost", split = ",", paramLabel = "NODE", description = "The nodes whose data is gone for good.")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--compare",
            split = ",",
            arity = "1..*",
            paramLabel = "FILE",
            description = "The --json plans of the service's survivors, including this one.")
    private List<Path> plans = new ArrayList<>();

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "The name of the group or service again, to carry out the recovery.")
    private @Nullable String confirm;

    @Mixin
    private AdvanceOption advance;

    @Mixin
    private LossOptions loss;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        if (group != null && service == null && lost.isEmpty() && plans.isEmpty()) {
            requireMatch("--group", group);
            return recoverGroup(group);
        }
        if (group != null
                || service == null
                || (lost.isEmpty() && !loss.accept)
                || lost.stream().anyMatch(String::isBlank)) {
            throw CommandException.unusable("Pass either --group NAME, or --service NAME with --lost NODE,... and"
                    + " optionally --compare. Nothing was changed.");
        }
        requireMatch("--service", service);
        return new ServiceRecovery(service, folder, advance, loss, output)
                .run(new TreeSet<>(lost), plans, confirm != null);
    }

    private void requireMatch(String option, String name) {
        if (confirm != null && !confirm.equals(name)) {
            throw CommandException.unusable(
                    "--confirm " + confirm + " does not match " + option + " " + name + ". Nothing was changed.");
        }
    }

    private int recoverGroup(String name) {
        Survivor survivor;
        StaleReplicas stale;
        try (JournalInspection inspection = JournalInspection.of(folder)) {
            stale = new StaleReplicas(inspection, loss, output);
            survivor = Survivor.read(inspection, name, new ByteProgress(output::progress));
        }
        EntryId start = survivor.start(advance);
        ObjectNode result = describe(survivor, start, stale.lostEnd()).put("recovered", confirm != null);
        stale.plan(List.of(name), List.of(), result);
        if (confirm == null) {
            output.line(
                    "Nothing was changed. To recover, copy the directory to a safe place, and run this again"
                            + " with --confirm %s.",
                    name);
        } else {
            result.put("groupId", recover(survivor, start, stale).toString());
        }
        output.document(result);
        return confirm != null && stale.blocksStart() ? ExitCodes.PROBLEM : ExitCodes.FINE;
    }

    private UUID recover(Survivor survivor, EntryId start, StaleReplicas stale) {
        String node = survivor.name().node();
        String name = survivor.name().group();
        output.progress("Recovering group " + name + " ...");
        try (OfflineStorage storage = stale.openStorage()) {
            UUID id = survivor.recover(storage, start, new ByteProgress(output::progress));
            output.line("Recovered. Group %s now has the id %s, and %s is its only member.", name, id, node);
            stale.recovered(name, id);
            stale.finish(storage);
            if (!stale.blocksStart()) {
                output.line("Start %s. %s", node, nextSteps(name));
            }
            return id;
        } catch (IOException e) {
            throw Survivor.failure(e);
        }
    }

    private static String nextSteps(String name) {
        String erase = "murmuration erase --group " + name + " --confirm " + name;
        return RestoreCommand.SHARDED.matcher(name).matches()
                ? "Keep the data directories of the other nodes, which hold other groups. A sharded service adds the"
                        + " missing replicas by itself. If an old member returns, run \"" + erase + "\" with its URL."
                : "Then start the other nodes, and add them with \"murmuration members add NODE --group " + name
                        + "\". If one still holds the old group," + " first run \"" + erase
                        + "\" with its URL, and restart it.";
    }

    private ObjectNode describe(Survivor survivor, EntryId start, boolean lostEnd) {
        Recovered journal = survivor.journal();
        String node = survivor.name().node();
        long last = journal.last().index();
        List<String> others = journal.members()
                .everyone()
                .map(Peer::node)
                .filter(name -> !name.equals(node))
                .distinct()
                .toList();
        String lastWrite = journal.entries().isEmpty()
                ? null
                : Instant.ofEpochMilli(journal.entries()
                                .get(journal.entries().size() - 1)
                                .timeMillis())
                        .toString();
        output.line(
                "Group %s (%s) on %s; voters %s.",
                survivor.name().group(),
                survivor.group(),
                node,
                String.join(", ", journal.members().votingNodes()));
        output.line(
                "Kept: the state up to index %,d in term %,d%s.",
                last, journal.last().term(), lastWrite == null ? "" : ", written " + lastWrite);
        if (survivor.commit() < last) {
            output.line(
                    "  Entries %,d to %,d are not known to be committed. They are applied too, because they may"
                            + " have been acknowledged.",
                    survivor.commit() + 1, last);
        }
        output.line("May be lost: %s", mayBeLost(last, others, lostEnd));
        output.line(
                "The group gets a new id, %s becomes its only member, and the log continues after index %,d.",
                node, start.index());
        List<String> warnings = warnings(survivor, others, lostEnd);
        warnings.forEach(warning -> output.line("Warning: %s", warning));
        ObjectNode result = Output.object()
                .put("group", survivor.name().group())
                .put("node", node)
                .put("predecessor", survivor.group().toString())
                .put("lastIndex", last)
                .put("lastTerm", journal.last().term())
                .put("lastWrite", lastWrite)
                .put("commitIndex", survivor.commit())
                .put("startIndex", start.index());
        others.forEach(result.putArray("removedMembers")::add);
        warnings.forEach(result.putArray("warnings")::add);
        return result;
    }

    private static String mayBeLost(long last, List<String> others, boolean lostEnd) {
        if (others.isEmpty() && !lostEnd) {
            return "nothing, according to this node, which is the only member.";
        }
        String where = lostEnd ? "" : " that only " + String.join(", ", others) + " stored";
        return String.format(Locale.ROOT, "commands after index %,d%s, even acknowledged ones.", last, where);
    }

    private static List<String> warnings(Survivor survivor, List<String> others, boolean lostEnd) {
        Members members = survivor.journal().members();
        List<String> warnings = new ArrayList<>();
        if (others.isEmpty() && !lostEnd) {
            warnings.add("A group of one starts without a recovery. If an earlier recovery was interrupted, it is"
                    + " complete.");
        } else if (!others.isEmpty()) {
            warnings.add(
                    "Keep " + String.join(", ", others) + " stopped, and recover on one node only. If several members"
                            + " survive, choose the one with the highest term, and then the highest index.");
        }
        if (!members.votes(survivor.self())) {
            warnings.add("This node is not a voter, so it may be far behind. Prefer a voter.");
        }
        StoredTable table = survivor.table();
        if (table != null && table.isCheckpoint()) {
            warnings.add("Its entities are in " + table.source() + ", whose checksums only a node verifies. After the"
                    + " start, take a backup, which reads them all, before you erase another member's data.");
        }
        if (members.deleted()) {
            warnings.add("The group was being deleted. Recovery cancels that.");
        }
        if (survivor.journal().metadata().halt() instanceof Halt.Superseded superseded) {
            warnings.add(
                    "This group has already been recovered from another member, as " + superseded.successor() + ".");
        } else if (survivor.journal().metadata().halt() != null) {
            warnings.add("This replica has halted, so other members may hold a different history.");
        } else if (survivor.journal().metadata().results().divergedAt() > 0) {
            warnings.add("This replica has stopped because it had diverged, so its state may be wrong.");
        }
        return warnings;
    }
}
