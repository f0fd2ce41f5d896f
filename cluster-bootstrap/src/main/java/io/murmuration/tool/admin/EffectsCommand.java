package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.EffectItem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.PendingPage;
import io.murmuration.core.model.text.Printable;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.NodeClient;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration effects} command. */
@Command(
        name = "effects",
        description = "Lists a group's undelivered effects, retries one at once, or discards one. After a"
                + " restore, it also completes one without its handler.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration effects --url http://10.0.0.1:7626,http://10.0.0.2:7626",
            "  murmuration effects discard ID --confirm shop --url http://10.0.0.1:7626"
        })
public final class EffectsCommand extends PendingCommand<EffectItem> {
    @Option(
            names = "--all",
            description = "With retry or complete, decides on all effects that wait for a decision after an undo,"
                    + " now or later. Complete leaves out those with an unknown outcome.")
    private boolean all;

    EffectsCommand() {
        super("effect", EffectItem.class, "ID KEY TYPE AGE AHEAD ATTEMPTS ERROR");
    }

    @Override
    boolean all() {
        return all;
    }

    @Override
    boolean canComplete() {
        return true;
    }

    /** Prefers the leader, which alone knows the attempts. */
    @Override
    Target source(List<NodeClient> nodes) {
        Target first = locate(nodes);
        if (leads(first.status())) {
            return first;
        }
        for (NodeClient node :
                nodes.stream().filter(each -> !each.equals(first.node())).toList()) {
            try {
                Target other =
                        new Target(node, node.get("groups/" + first.group(), GroupStatus.class, statusTimeout()));
                if (leads(other.status()) && other.term() >= first.term()) {
                    return other;
                }
            } catch (CommandException unavailable) {
                // Most nodes of a large service have no replica of a given shard.
                if (service == null || !unavailable.code().equals("unknown_group")) {
                    output.progress(String.valueOf(unavailable.getMessage()));
                }
            }
        }
        return first;
    }

    private static boolean leads(GroupStatus status) {
        return status.node().equals(status.leader());
    }

    @Override
    void remark(PendingPage<EffectItem> page) {
        if (!page.node().equals(page.leader()) && !page.items().isEmpty()) {
            output.line(
                    "Only the leader knows attempts and their errors. %s",
                    page.leader() != null ? "Add " + page.leader() + " to --url." : "This node knows no leader.");
        }
    }

    @Override
    List<String> row(EffectItem effect) {
        int attempts = effect.attempts();
        return List.of(
                effect.id(),
                Printable.quoted(effect.key()),
                effect.type(),
                time(effect.ageMillis()),
                Integer.toString(effect.ahead()),
                attempts == 0 ? "-" : Integer.toString(attempts),
                Objects.toString(effect.error(), ""));
    }

    @Override
    String consequence() {
        return "It is not retried, though an attempt may have arrived, and no fold is told.";
    }
}
