package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Membership;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupMembers;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
        print(change(target.node(), target.path("members/" + name), body, GroupMembers.class), null, null);
        return ExitCodes.FINE;
    }

    private int list(Target target) {
        GroupStatus status = target.status();
        GroupMembers members = new GroupMembers(status.group(), status.members(), status.outgoing(), status.learners());
        print(members, status.leader(), status.change());
        output.document(AdminJson.tree(members)
                .put("leader", status.leader())
                .put("change", status.change())
                .put("why", status.why()));
        if (target.participates()) {
            return ExitCodes.FINE;
        }
        output.line(
                "This list may be out of date, because %s is not healthy. %s",
                status.node(), Objects.toString(status.why(), ""));
        return ExitCodes.PROBLEM;
    }

    private void print(GroupMembers members, @Nullable String leader, @Nullable String change) {
        Stream<List<String>> rows = Stream.of(
                List.of("group:", members.group()),
                List.of("leader:", Objects.toString(leader, "")),
                List.of("voters:", String.join(",", members.voters())),
                List.of("outgoing:", String.join(",", members.outgoing())),
                List.of("learners:", String.join(",", members.learners())),
                List.of("change:", Objects.toString(change, "")));
        output.table(rows.filter(row -> !row.get(1).isEmpty()).toList());
    }
}
