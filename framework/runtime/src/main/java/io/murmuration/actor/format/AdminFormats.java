package io.murmuration.actor.format;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;

/** The binary formats of admin requests and their results. */
final class AdminFormats {
    private static final int ADD = 1;
    private static final int REMOVE = 2;
    private static final int SET = 3;
    private static final int REPLACE = 4;
    private static final int HAND_OVER = 5;
    private static final int DELETE_GROUP = 6;

    private static final int SETTLED = 1;
    private static final int UNDERWAY = 2;
    private static final int DECLINED = 3;
    private static final int NOT_LEADER = 4;
    private static final int STILL_WANTED = 5;

    private AdminFormats() {}

    static void write(BinaryOutput out, Control message) {
        out.number(message.id());
        write(out, message.adminRequest());
        out.number(message.timeoutMillis());
        out.optional(message.ticket(), AdminFormats::write);
    }

    static Control control(BinaryInput in) {
        return new Control(in.uuid(), in.number(), adminRequest(in), in.number(), in.optional(AdminFormats::ticket));
    }

    static void write(BinaryOutput out, ControlReply message) {
        out.number(message.id());
        write(out, message.response());
        out.number(message.term());
    }

    static ControlReply controlReply(BinaryInput in) {
        return new ControlReply(in.uuid(), in.number(), response(in), in.number());
    }

    private static void write(BinaryOutput out, Ticket ticket) {
        out.number(ticket.term());
        out.number(ticket.number());
    }

    private static Ticket ticket(BinaryInput in) {
        return new Ticket(in.number(), in.number());
    }

    private static void write(BinaryOutput out, AdminRequest adminRequest) {
        switch (adminRequest) {
            case AdminRequest.AddMembers add -> {
                out.octet(ADD);
                out.list(add.nodes(), BinaryOutput::text);
            }
            case AdminRequest.RemoveMembers remove -> {
                out.octet(REMOVE);
                out.list(remove.nodes(), BinaryOutput::text);
            }
            case AdminRequest.SetMembers set -> {
                out.octet(SET);
                out.list(set.nodes(), BinaryOutput::text);
            }
            case AdminRequest.ReplaceMember replace -> {
                out.octet(REPLACE);
                out.text(replace.node());
            }
            case AdminRequest.TransferLeadership transfer -> {
                out.octet(HAND_OVER);
                out.optional(transfer.to(), BinaryOutput::text);
            }
            case AdminRequest.DeleteGroup _ -> out.octet(DELETE_GROUP);
        }
    }

    private static AdminRequest adminRequest(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case ADD -> new AdminRequest.AddMembers(in.list(BinaryInput::text));
            case REMOVE -> new AdminRequest.RemoveMembers(in.list(BinaryInput::text));
            case SET -> new AdminRequest.SetMembers(in.list(BinaryInput::text));
            case REPLACE -> new AdminRequest.ReplaceMember(in.text());
            case HAND_OVER -> new AdminRequest.TransferLeadership(in.optional(BinaryInput::text));
            case DELETE_GROUP -> new AdminRequest.DeleteGroup();
            default -> throw new MalformedException("Admin request kind " + kind + " is unknown.");
        };
    }

    private static void write(BinaryOutput out, AdminResponse response) {
        switch (response) {
            case AdminResponse.Completed settled -> {
                out.octet(SETTLED);
                ModelFormat.write(out, settled.members());
            }
            case AdminResponse.InProgress underway -> {
                out.octet(UNDERWAY);
                out.text(underway.how());
            }
            case AdminResponse.Declined declined -> {
                out.octet(DECLINED);
                out.text(declined.why());
            }
            case AdminResponse.NotLeader notLeader -> {
                out.octet(NOT_LEADER);
                out.optional(notLeader.leader(), BinaryOutput::text);
            }
            case AdminResponse.TicketIssued asked -> {
                out.octet(STILL_WANTED);
                write(out, asked.ticket());
            }
        }
    }

    private static AdminResponse response(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case SETTLED -> new AdminResponse.Completed(ModelFormat.members(in));
            case UNDERWAY -> new AdminResponse.InProgress(in.text());
            case DECLINED -> new AdminResponse.Declined(in.text());
            case NOT_LEADER -> new AdminResponse.NotLeader(in.optional(BinaryInput::text));
            case STILL_WANTED -> new AdminResponse.TicketIssued(ticket(in));
            default -> throw new MalformedException("Admin result kind " + kind + " is unknown.");
        };
    }
}
