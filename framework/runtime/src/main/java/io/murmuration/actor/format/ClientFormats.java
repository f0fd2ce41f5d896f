package io.murmuration.actor.format;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Answer;
import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.ClientRpc.IsAt;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Opened;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Outcomes;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Query;
import io.murmuration.core.model.ClientRpc.QueryRefused;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.ReadReady;
import io.murmuration.core.model.ClientRpc.ReadRefused;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.ClientRpc.Relayed;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Rpc;
import java.util.List;

/** The binary formats of Gateways' requests and their responses. Each message begins with the Gateway's instance id. */
final class ClientFormats {
    private static final String RELAYED = "cy";

    private static final int REPLIED = 1;
    private static final int DECLINED = 2;
    private static final int UNENCODABLE = 3;
    private static final int SESSION_UNKNOWN = 4;
    private static final int FORGOTTEN = 5;
    private static final int DECLINED_WITH_VALUE = 6;
    private static final int ABORTED = 7;

    /** A cause is stored as its position in this list. */
    private static final List<Reply.Aborted.Cause> CAUSES =
            List.of(Reply.Aborted.Cause.FOLD_THREW, Reply.Aborted.Cause.BACKLOG_FULL, Reply.Aborted.Cause.KEY_REUSED);

    private static final int NOT_LEADER = 1;
    private static final int OVERLOADED = 2;
    private static final int CLOSED = 3;
    private static final int UNKNOWN_TYPE = 4;
    private static final int TOO_LATE = 5;

    private ClientFormats() {}

    /** {@return a format for each {@link ClientRpc}} */
    static List<Format<? extends Rpc>> client() {
        return List.of(
                client("go", Open.class, (out, it) -> out.number(it.batch()), in -> new Open(in.uuid(), in.number())),
                client("gp", Propose.class, ClientFormats::write, ClientFormats::propose),
                client("gt", ClientRpc.Deadlines.class, ClientFormats::write, ClientFormats::deadlines),
                client("gr", Refused.class, ClientFormats::write, ClientFormats::refused),
                client(
                        "gd",
                        Opened.class,
                        (out, it) -> out.number(it.session()),
                        in -> new Opened(in.uuid(), in.number())),
                client("gu", 2, Outcomes.class, ClientFormats::write, ClientFormats::outcomes)
                        .readingFrom(1),
                client(
                        "ri",
                        ReadIndex.class,
                        (out, it) -> out.number(it.id()),
                        in -> new ReadIndex(in.uuid(), in.number())),
                client("rr", ReadReady.class, ClientFormats::write, ClientFormats::readReady),
                client("rx", ReadRefused.class, ClientFormats::write, ClientFormats::readRefused),
                client("cq", Query.class, ClientFormats::write, ClientFormats::query),
                client("cr", Answer.class, ClientFormats::write, ClientFormats::answer),
                client("ci", IsAt.class, (out, it) -> out.text(it.address()), in -> new IsAt(in.uuid(), in.text())),
                client("cx", QueryRefused.class, ClientFormats::write, ClientFormats::queryRefused),
                client("co", 2, Control.class, AdminFormats::write, AdminFormats::control),
                client("cd", 2, ControlReply.class, AdminFormats::write, AdminFormats::controlReply),
                Format.first(RELAYED, Relayed.class, ClientFormats::write, ClientFormats::relayed));
    }

    /** The path, and then the manifest, version and fields of the message inside. */
    private static void write(BinaryOutput out, Relayed relayed) {
        Format<? extends Rpc> format = WireSerializer.FORMATS.of(relayed.message());
        out.list(relayed.path(), BinaryOutput::text);
        out.text(format.manifest());
        out.octet(format.versionFor(relayed.message()));
        format.write(out, relayed.message());
    }

    private static Relayed relayed(BinaryInput in) {
        List<String> path = in.list(BinaryInput::text);
        String manifest = in.text();
        Format<? extends Rpc> format = WireSerializer.FORMATS.read(manifest, in);
        if (manifest.equals(RELAYED) || !ClientRpc.class.isAssignableFrom(format.type())) {
            throw new MalformedException("A message of manifest \"" + manifest + "\" cannot be relayed.");
        }
        return new Relayed(path, (ClientRpc) format.reader().read(in));
    }

    private static <T extends ClientRpc> Format<T> client(
            String manifest, Class<T> type, Format.Writer<T> fieldWriter, Format.Reader<T> reader) {
        return client(manifest, 1, type, fieldWriter, reader);
    }

    /** Writes the instance id before the other fields. Each reader must read it as the first field of its record. */
    private static <T extends ClientRpc> Format<T> client(
            String manifest, int version, Class<T> type, Format.Writer<T> fieldWriter, Format.Reader<T> reader) {
        return new Format<>(
                manifest,
                version,
                type,
                (out, message) -> {
                    out.uuid(message.gatewayId());
                    fieldWriter.write(out, message);
                },
                reader);
    }

    private static void write(BinaryOutput out, Propose message) {
        out.number(message.batch());
        out.number(message.session());
        out.number(message.lowest());
        ProposalFormat.write(out, message.proposals());
    }

    private static Propose propose(BinaryInput in) {
        return new Propose(in.uuid(), in.number(), in.number(), in.number(), ProposalFormat.proposals(in));
    }

    private static void write(BinaryOutput out, Refused message) {
        out.number(message.batch());
        out.list(message.sequences(), BinaryOutput::number);
        out.octet(code(message.refusal()));
        out.optional(message.leader(), BinaryOutput::text);
        out.flag(message.surely());
    }

    private static Refused refused(BinaryInput in) {
        return new Refused(
                in.uuid(),
                in.number(),
                in.list(BinaryInput::number),
                refusal(in),
                in.optional(BinaryInput::text),
                in.flag());
    }

    private static void write(BinaryOutput out, ClientRpc.Deadlines message) {
        out.number(message.missedTimeoutMillis());
        out.list(message.commands(), (to, each) -> {
            to.number(each.sequence());
            to.number(each.leftMillis());
            to.number(each.timeoutMillis());
        });
    }

    private static ClientRpc.Deadlines deadlines(BinaryInput in) {
        return new ClientRpc.Deadlines(
                in.uuid(),
                in.number(),
                in.list(from -> new ClientRpc.TimeLeft(from.number(), from.number(), from.number())));
    }

    private static void write(BinaryOutput out, Outcomes message) {
        out.number(message.session());
        out.list(message.outcomes(), ClientFormats::write);
    }

    private static Outcomes outcomes(BinaryInput in) {
        return new Outcomes(in.uuid(), in.number(), in.list(ClientFormats::outcome));
    }

    /** Snapshots use this format too, so a change requires a new version of both the message and the snapshot. */
    static void write(BinaryOutput out, Outcome outcome) {
        out.number(outcome.sequence());
        out.number(outcome.index());
        write(out, outcome.reply());
    }

    static Outcome outcome(BinaryInput in) {
        return new Outcome(in.number(), in.number(), reply(in));
    }

    private static void write(BinaryOutput out, ReadReady message) {
        out.number(message.id());
        out.number(message.index());
    }

    private static ReadReady readReady(BinaryInput in) {
        return new ReadReady(in.uuid(), in.number(), in.number());
    }

    private static void write(BinaryOutput out, ReadRefused message) {
        out.number(message.id());
        out.octet(code(message.refusal()));
        out.optional(message.leader(), BinaryOutput::text);
    }

    private static ReadRefused readRefused(BinaryInput in) {
        return new ReadRefused(in.uuid(), in.number(), refusal(in), in.optional(BinaryInput::text));
    }

    private static void write(BinaryOutput out, Query message) {
        out.number(message.id());
        ModelFormat.write(out, message.query());
        out.number(message.timeoutMillis());
    }

    private static Query query(BinaryInput in) {
        return new Query(in.uuid(), in.number(), ModelFormat.encoded(in), in.number());
    }

    private static void write(BinaryOutput out, Answer message) {
        out.number(message.id());
        out.number(message.index());
        write(out, message.reply());
    }

    private static Answer answer(BinaryInput in) {
        return new Answer(in.uuid(), in.number(), in.number(), reply(in));
    }

    private static void write(BinaryOutput out, QueryRefused message) {
        out.number(message.id());
        out.octet(code(message.refusal()));
        out.text(message.why());
    }

    private static QueryRefused queryRefused(BinaryInput in) {
        return new QueryRefused(in.uuid(), in.number(), refusal(in), in.text());
    }

    static void writeAborted(BinaryOutput out, Reply.Aborted aborted) {
        out.octet(CAUSES.indexOf(aborted.cause()));
        out.text(aborted.why());
    }

    static Reply.Aborted aborted(BinaryInput in) {
        int cause = in.octet();
        if (cause >= CAUSES.size()) {
            throw new MalformedException("The cause " + cause + " of an aborted command is unknown.");
        }
        return new Reply.Aborted(CAUSES.get(cause), in.text());
    }

    static void write(BinaryOutput out, Reply reply) {
        switch (reply) {
            case Reply.Replied replied -> {
                out.octet(REPLIED);
                ModelFormat.write(out, replied.value());
            }
            case Reply.Declined declined -> {
                out.octet(declined.value() == null ? DECLINED : DECLINED_WITH_VALUE);
                out.text(declined.reason());
                if (declined.value() != null) {
                    ModelFormat.write(out, declined.value());
                }
            }
            case Reply.Aborted aborted -> {
                out.octet(ABORTED);
                writeAborted(out, aborted);
            }
            case Reply.Unencodable unencodable -> {
                out.octet(UNENCODABLE);
                out.text(unencodable.why());
            }
            case Reply.SessionUnknown _ -> out.octet(SESSION_UNKNOWN);
            case Reply.Forgotten _ -> out.octet(FORGOTTEN);
        }
    }

    static Reply reply(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case REPLIED -> new Reply.Replied(ModelFormat.encoded(in));
            case DECLINED -> new Reply.Declined(in.text());
            case UNENCODABLE -> new Reply.Unencodable(in.text());
            case SESSION_UNKNOWN -> new Reply.SessionUnknown();
            case FORGOTTEN -> new Reply.Forgotten();
            case DECLINED_WITH_VALUE -> new Reply.Declined(in.text(), ModelFormat.encoded(in));
            case ABORTED -> aborted(in);
            default -> throw new MalformedException("Reply kind " + kind + " is unknown.");
        };
    }

    private static int code(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER -> NOT_LEADER;
            case OVERLOADED -> OVERLOADED;
            case CLOSED -> CLOSED;
            case UNKNOWN_TYPE -> UNKNOWN_TYPE;
            case TOO_LATE -> TOO_LATE;
        };
    }

    private static Refusal refusal(BinaryInput in) {
        int code = in.octet();
        return switch (code) {
            case NOT_LEADER -> Refusal.NOT_LEADER;
            case OVERLOADED -> Refusal.OVERLOADED;
            case CLOSED -> Refusal.CLOSED;
            case UNKNOWN_TYPE -> Refusal.UNKNOWN_TYPE;
            case TOO_LATE -> Refusal.TOO_LATE;
            default -> throw new MalformedException("Refusal kind " + code + " is unknown.");
        };
    }
}
