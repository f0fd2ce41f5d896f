package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code murmuration verify} command. */
@Command(
        name = "verify",
        description = "Compares a hash of every member's whole state at one index. Exits with 1 if a member differs or"
                + " does not answer. The default timeout is 5m, and 1m more for each million entities.")
public final class VerifyCommand extends RemoteCommand {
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
        Target target = locate(connection.open());
        entities = target.status().path("entities").path("count").asLong();
        ObjectNode result = run(target.node(), target.path("verify"), Output.object());
        List<String> differing =
                result.path("differing").valueStream().map(JsonNode::asText).toList();
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "RESULT", "HASH")));
        result.path("hashes")
                .forEachEntry((node, hash) ->
                        rows.add(List.of(node, differing.contains(node) ? "DIFFERS" : "ok", hash.asText())));
        result.path("unanswered").forEachEntry((node, why) -> rows.add(List.of(node, "NO ANSWER", "-")));
        output.table(rows);
        result.path("unanswered").forEachEntry((node, why) -> output.line("%s: %s", node, why.asText()));
        output.line(
                "Group %s at index %d: %s",
                target.group(), result.path("index").asLong(), verdict(result, target.group()));
        output.document(result);
        return result.path("consistent").asBoolean() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private static String verdict(ObjectNode result, String group) {
        JsonNode differing = result.path("differing");
        if (result.path("consistent").asBoolean()) {
            return "all members have the same state.";
        } else if (differing.isEmpty()) {
            return "not verified, because not all members answered.";
        } else if (differing.size() == result.path("hashes").size()) {
            return "the states of " + names(differing) + " differ, and none has a majority.";
        }
        return "the state of " + names(differing) + " differs from the majority's. Fix the cause, then run"
                + " \"murmuration reseed --group " + group
                + "\" with the URL of each node that differs. During a migration, finish"
                + " the upgrade and verify again instead.";
    }
}
