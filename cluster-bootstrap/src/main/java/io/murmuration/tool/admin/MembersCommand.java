package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Membership;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code murmuration members} command. */
@Command(
        name = "members",
        description = "Lists or changes a group's members. The default timeout is 5m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration members add n4 --url http://10.0.0.1:7626",
            "  murmuration members set n1 n2 n4 --url http://10.0.0.1:7626"
        })
public final class MembersCommand extends RemoteCommand {
    enum Action {
        LIST,
        ADD,
        REMOVE,
        REPLACE,
        SET
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = {
                "list: show the members (the default).",
                "add: add voters, which first catch up as learners.",
                "remove: remove voters or learners.",
                "replace: admit the new disk of one voter.",
                "set: make exactly these nodes the voters."
            })
    private Action action = Action.LIST;

    @Parameters(index = "1..*", split = ",", paramLabel = "NODE", description = "Names, as in murmuration.node.")
    private List<String> nodes = new ArrayList<>();

    @Override
    protected Duration defaultTimeout() {
        return Membership.DEFAULT_TIMEOUT;
    }

    @Override
    public Integer call() {
        String name = action.name().toLowerCase(Locale.ROOT);
        if (nodes.isEmpty() != (action == Action.LIST) || (action == Action.REPLACE && nodes.size() > 1)) {
            String takes = action == Action.LIST ? "no" : action == Action.REPLACE ? "exactly one" : "at least one";
            throw CommandException.unusable("\"members " + name + "\" takes " + takes + " node name.");
        }
        Target target = locate(connection.open());
        if (action == Action.LIST) {
            return list(target);
        }
        ObjectNode body = Output.object();
        if (action == Action.REPLACE) {
            body.put("node", nodes.get(0));
        } else {
            nodes.forEach(body.putArray("nodes")::add);
        }
        print(change(target.node(), target.path("members/" + name), body));
        return ExitCodes.FINE;
    }

    private int list(Target target) {
        ObjectNode status = target.status();
        ObjectNode members = Output.object().put("group", target.group());
        members.set("voters", status.get("members"));
        List.of("outgoing", "learners", "leader", "change", "why").forEach(key -> members.set(key, status.get(key)));
        print(members);
        if (target.participates()) {
            return ExitCodes.FINE;
        }
        output.line(
                "This list may be out of date, because %s is not healthy. %s",
                status.path("node").asText(), status.path("why").asText(""));
        return ExitCodes.PROBLEM;
    }

    private void print(ObjectNode members) {
        List<List<String>> rows = new ArrayList<>();
        for (String key : List.of("group", "leader", "voters", "outgoing", "learners", "change")) {
            JsonNode value = members.path(key);
            if (value.isTextual() || !value.isEmpty()) {
                rows.add(List.of(key + ":", value.isArray() ? names(value) : value.asText()));
            }
        }
        output.table(rows);
        output.document(members);
    }
}
