package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.StoreList;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command for a whole group or sharded service, which any one of its nodes carries out. */
public abstract class StoreCommand extends RemoteCommand {
    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "The sharded service. Optional if the node runs nothing else.")
    private @Nullable String service;

    /** A group or service, and a node that runs it. */
    public record Store(NodeClient node, String name) {
        public String path(String action) {
            return "stores/" + name + "/" + action;
        }
    }

    protected final Store store() {
        return find(group().orElse(service), false);
    }

    /** Also accepts one shard in {@code --group}. Without that or {@code --service}, the confirmed name chooses. */
    final Store storeOrShard(@Nullable String confirmed) {
        return find(group().orElse(service == null ? confirmed : service), group().isPresent());
    }

    private Store find(@Nullable String wanted, boolean mayBeShard) {
        checkService(service);
        return firstAnswer(connection.open(), node -> {
            List<String> names = node.get("stores", StoreList.class, statusTimeout()).stores().stream()
                    .map(StoreList.Store::name)
                    .toList();
            String name = wanted == null && names.size() == 1 ? names.get(0) : wanted;
            if (name != null && mayBeShard && !names.contains(name)) {
                return new Store(node, statuses(node).value().groups().get(0).group());
            }
            if (name == null || !names.contains(name) || !isGroupName(name)) {
                throw CommandException.unusable(
                        node.url() + " runs " + names.stream().limit(10).toList()
                                + ". Choose one of them with --service or --group, or ask another node."
                                + (group().isPresent() ? " This command takes a whole service, not one shard." : ""));
            }
            return new Store(node, name);
        });
    }
}
