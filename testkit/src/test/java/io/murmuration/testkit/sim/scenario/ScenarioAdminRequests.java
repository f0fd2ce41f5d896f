package io.murmuration.testkit.sim.scenario;

import io.murmuration.MembersView;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;
import java.util.List;

/** Parses admin requests from a script, and formats requests, results and configurations for the transcript. */
final class ScenarioAdminRequests {
    private ScenarioAdminRequests() {}

    static AdminRequest read(ScenarioArguments words) {
        String what = words.next("add, remove, set, replace or hand-over");
        List<String> nodes = words.rest();
        if (what.equals("hand-over")) {
            return new AdminRequest.TransferLeadership(nodes.isEmpty() ? null : nodes.get(0));
        }
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("The request '" + what + "' needs at least one node.");
        }
        return switch (what) {
            case "add" -> new AdminRequest.AddMembers(nodes);
            case "remove" -> new AdminRequest.RemoveMembers(nodes);
            case "set" -> new AdminRequest.SetMembers(nodes);
            case "replace" -> new AdminRequest.ReplaceMember(nodes.get(0));
            default ->
                throw new IllegalArgumentException(
                        "The request must be 'add', 'remove', 'set', 'replace' or 'hand-over', not '" + what + "'.");
        };
    }

    static String of(AdminRequest adminRequest) {
        if (adminRequest instanceof AdminRequest.AddMembers add) {
            return "add " + String.join(" ", add.nodes());
        }
        if (adminRequest instanceof AdminRequest.RemoveMembers remove) {
            return "remove " + String.join(" ", remove.nodes());
        }
        if (adminRequest instanceof AdminRequest.SetMembers set) {
            return "set " + String.join(" ", set.nodes());
        }
        if (adminRequest instanceof AdminRequest.ReplaceMember replace) {
            return "replace " + replace.node();
        }
        String to = ((AdminRequest.TransferLeadership) adminRequest).to();
        return to == null ? "transfer leadership" : "transfer leadership to " + to;
    }

    static String of(Members members) {
        return of(MembersView.of(members));
    }

    static String of(MembersView members) {
        String words = names(members.voters());
        if (!members.outgoing().isEmpty()) {
            words = names(members.outgoing()) + " and " + words + " jointly";
        }
        return members.learners().isEmpty() ? words : words + ", learners " + names(members.learners());
    }

    private static String names(List<String> nodes) {
        return nodes.isEmpty() ? "none" : String.join(" ", nodes);
    }

    static String of(ClientRpc.Control control) {
        return "request " + control.id() + ": " + of(control.adminRequest())
                + (control.ticket() == null ? "" : " (ticket " + of(control.ticket()) + ")");
    }

    private static String of(Ticket ticket) {
        return ticket.number() + " of term " + ticket.term();
    }

    static String of(ClientRpc.ControlReply controlReply) {
        String what = "request " + controlReply.id() + ": ";
        AdminResponse response = controlReply.response();
        if (response instanceof AdminResponse.Completed settled) {
            return what + "completed, " + of(settled.members());
        }
        if (response instanceof AdminResponse.InProgress underway) {
            return what + "in progress, " + underway.how();
        }
        if (response instanceof AdminResponse.Declined declined) {
            return what + "declined, " + declined.why();
        }
        if (response instanceof AdminResponse.TicketIssued asked) {
            return what + "still wanted? (ticket " + of(asked.ticket()) + ")";
        }
        String leader = ((AdminResponse.NotLeader) response).leader();
        return what + "not leader" + (leader == null ? "" : ", ask " + leader);
    }
}
