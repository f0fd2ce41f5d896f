package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.EntityTable;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.tool.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The {@code murmuration status} command. */
@Command(
        name = "status",
        description = "Shows the role, leader and progress of each replica on the given nodes. Exits with 1 unless all"
                + " are healthy.")
public final class StatusCommand extends HealthCommand<GroupStatus> {
    StatusCommand() {
        super(GroupStatus.class);
    }

    @Override
    void print(List<GroupStatus> groups) {
        // A table of groups that use none of these keeps the columns that scripts know.
        boolean counts = groups.stream().flatMap(StatusCommand::counts).anyMatch(count -> count > 0);
        boolean entities = groups.stream().anyMatch(group -> group.entities() != null);
        output.table(
                "GROUP NODE ROLE TERM LEADER COMMIT APPLIED SNAPSHOT VOTERS HEALTH"
                        + (counts ? " VERSION TIMERS EFFECTS KEYS" : "") + (entities ? " ENTITIES STORAGE" : ""),
                groups.stream().map(group -> row(group, counts, entities)));
        groups.stream()
                .filter(StatusCommand::isLeftOver)
                .forEach(group -> output.line("%s", label(group) + ": " + group.why()));
    }

    private static Stream<Integer> counts(GroupStatus group) {
        return Stream.of(group.machineVersion(), group.timers(), group.effects(), group.idempotencyKeys());
    }

    private static List<String> row(GroupStatus group, boolean counts, boolean entities) {
        List<String> row = new ArrayList<>(Output.row(group.group(), group.node(), group.role(), group.term()));
        row.addAll(Output.row(group.leader(), group.commit(), group.applied(), group.snapshot()));
        row.add(names(group.members()));
        row.add(health(group) + (group.drained() ? ",drained" : ""));
        if (counts) {
            counts(group).forEach(count -> row.add(count.toString()));
        }
        if (entities) {
            EntityTable table = group.entities();
            row.addAll(table == null ? List.of("-", "-") : Output.row(table.count(), table.storage()));
        }
        return row;
    }

    /** A halted replica counts as healthy only if its service has placed the group on other nodes. */
    private static boolean isLeftOver(GroupStatus group) {
        return group.healthy() && group.replicaRole().isHalted();
    }

    private static String health(GroupStatus group) {
        if (!group.healthy()) {
            return "problem";
        } else if (Boolean.TRUE.equals(group.moving())) {
            return "moving";
        } else if (isLeftOver(group)) {
            return "left-over";
        }
        // Only a placement group counts as healthy without a leader.
        return group.leader() == null ? "no-quorum" : "ok";
    }

    @Override
    Stream<String> problems(GroupStatus group) {
        return group.healthy() ? Stream.empty() : Stream.of(Objects.toString(group.why(), "No leader is known."));
    }
}
