package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.EntityTable;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Verified;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** The {@code murmuration verify} command. */
@Command(
        name = "verify",
        description = "Compares a hash of every member's whole state at one index,"
                + " and checks indices against their rows."
                + " Exits with 1 if a member differs or does not answer. For each group, the"
                + " default timeout is 5m, and 1m more for each million entities or 250 MB.")
public final class VerifyCommand extends ServiceCommand {
    /** Rows are not counted, so this many bytes stand for an entity. */
    private static final int BYTES_PER_ENTITY = 250;

    private long entities;

    @Override
    protected Duration defaultTimeout() {
        return timeoutFor(entities);
    }

    /** Each member reads and decodes every entity. A node accepts a timeout of up to a day. */
    static Duration timeoutFor(long entities) {
        return Duration.ofMinutes(Math.min(Duration.ofDays(1).toMinutes(), 5 + entities / 1_000_000));
    }

    @Override
    public Integer call() {
        checkService(service);
        List<NodeClient> nodes = connection.open();
        boolean consistent = service == null ? verify(locate(nodes), output::document) : verifyService(nodes, service);
        return consistent ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private boolean verifyService(List<NodeClient> nodes, String name) {
        List<String> groups = new ArrayList<>(firstAnswer(nodes, this::shards));
        groups.add(name + "-placement");
        ObjectNode all = Output.object().put("service", name);
        ArrayNode results = all.putArray("groups");
        List<String> failed = inEach(groups, () -> verify(locate(nodes), results::add), (group, why) -> {
            output.line("Group %s is not verified. %s", group, why);
            results.addObject().put("group", group).put("consistent", false).put("why", why);
        });
        output.line(
                "Service %s: %d of %d groups are consistent.%s",
                name,
                groups.size() - failed.size(),
                groups.size(),
                failed.isEmpty() ? "" : " See above for " + String.join(", ", failed) + ".");
        output.document(all.put("consistent", failed.isEmpty()));
        return failed.isEmpty();
    }

    /** Passes the node's JSON on, and returns whether the group is consistent. */
    private boolean verify(Target target, Consumer<ObjectNode> json) {
        EntityTable table = target.status().entities();
        entities = table == null ? 0 : Math.max(table.count(), table.bytes() / BYTES_PER_ENTITY);
        var response = run(target.node(), target.path("verify"), Output.object(), Verified.class);
        Verified result = response.value();
        List<String> differing = result.differing();
        List<List<String>> rows = new ArrayList<>();
        result.hashes()
                .forEach((node, hash) -> rows.add(List.of(node, differing.contains(node) ? "DIFFERS" : "ok", hash)));
        result.unanswered().forEach((node, why) -> rows.add(List.of(node, labelOf(why), "-")));
        output.table("NODE RESULT HASH", rows.stream());
        result.unanswered().forEach((node, why) -> output.line("%s: %s", node, why));
        output.line("Group %s at index %d: %s", target.group(), result.index(), verdict(result, target.group()));
        json.accept(response.json());
        return result.consistent();
    }

    private static String verdict(Verified result, String group) {
        List<String> differing = result.differing();
        if (result.consistent()) {
            return "all members have the same state.";
        } else if (differing.isEmpty() && result.unanswered().values().stream().anyMatch(VerifyCommand::isBadIndex)) {
            return "an index does not match its rows. If only some members report that, reseed them.";
        } else if (differing.isEmpty()
                && result.unanswered().values().stream().anyMatch(TableFailed::tellsOfCorruption)) {
            return "an entity store was corrupt. Its member repairs it from an intact one, and may have done so"
                    + " already. Check its disk, and verify again.";
        } else if (differing.isEmpty()) {
            return "not verified, because not all members answered.";
        } else if (differing.size() == result.hashes().size()) {
            return "the states of " + names(differing) + " differ, and none has a majority. Run \"murmuration explain"
                    + " --group " + group + "\" on each node, and follow the remedy of those that have stopped.";
        }
        return "the state of " + names(differing) + " differs from the majority's. Fix the cause, then run"
                + " \"murmuration reseed --group " + group
                + "\" with the URL of each node that differs. During a migration, finish"
                + " the upgrade and verify again instead.";
    }

    static String labelOf(String why) {
        return isBadIndex(why) ? "BAD INDEX" : TableFailed.tellsOfCorruption(why) ? "CORRUPT" : "NO ANSWER";
    }

    private static boolean isBadIndex(String why) {
        return RefusalCause.of(why) == RefusalCause.INDEX_MISMATCH;
    }
}
