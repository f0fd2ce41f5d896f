package io.murmuration.testkit.sim.scenario;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.node.EventFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Formats messages and log entries as short phrases for the transcript. */
final class ScenarioFormatter {
    /** The manifest of filler commands, which a script appends without a client. */
    static final String FILLER_MANIFEST = "nobody's";

    private final Codec codec;

    ScenarioFormatter(Codec codec) {
        this.codec = codec;
    }

    String of(Rpc body) {
        if (body instanceof ElectionRpc rpc) {
            return election(rpc);
        }
        if (body instanceof LogRpc rpc) {
            return log(rpc);
        }
        if (body instanceof SnapshotRpc rpc) {
            return snapshot(rpc);
        }
        if (body instanceof MachineRpc.StillFolding report) {
            return "StillFolding " + report.command();
        }
        if (body instanceof MachineRpc.Declares message) {
            return "Declares " + message.relations();
        }
        if (body instanceof MachineRpc.CheckRelease) {
            return "can your release read the data?";
        }
        if (body instanceof MachineRpc.Retains report) {
            return report.asks() ? "what does your release retain?" : "retains keys and events";
        }
        if (body instanceof MachineRpc.KeySpace space) {
            return "has " + space.bytes() + " bytes for keys";
        }
        if (body instanceof MachineRpc.OutcomeHash hash) {
            return "outcome hash at " + hash.index() + " is " + Long.toHexString(hash.chain());
        }
        return body instanceof ClientRpc rpc ? client(rpc) : bootstrap(body);
    }

    private static String snapshot(SnapshotRpc rpc) {
        if (rpc instanceof SnapshotRpc.SnapshotWanted ask) {
            return "who has a snapshot that reaches " + ask.index() + "?";
        }
        if (rpc instanceof SnapshotRpc.SnapshotHeld reply) {
            return "I hold " + of(reply.snapshot());
        }
        if (rpc instanceof SnapshotRpc.SnapshotPull probe && probe.id().index() < 0) {
            return "download probe";
        }
        if (rpc instanceof SnapshotRpc.SnapshotChunk answer && answer.id().index() < 0) {
            return "answer to a download probe";
        }
        if (rpc instanceof SnapshotRpc.SnapshotPull ask) {
            return "send " + of(ask.id()) + " from byte " + ask.offset();
        }
        if (rpc instanceof SnapshotRpc.SnapshotChunk chunk) {
            long end = chunk.offset() + chunk.bytes().size();
            return of(chunk.id()) + ", bytes " + chunk.offset() + " to " + end + (chunk.last() ? ", last chunk" : "");
        }
        if (rpc instanceof SnapshotRpc.SnapshotArrived arrived) {
            return of(arrived.id()) + " has arrived";
        }
        return of(((SnapshotRpc.SnapshotGone) rpc).id()) + " is gone";
    }

    private static String of(SnapshotRpc.SnapshotId id) {
        return "the snapshot at " + id.index() + " of " + id.holder().node();
    }

    static String of(SnapshotRpc.Held held) {
        return "the snapshot at " + held.last() + " of " + held.id().holder().node() + ", " + held.size() + " bytes";
    }

    private static String bootstrap(Rpc body) {
        if (body instanceof FoundingRpc.BootstrapProbe) {
            return "are you empty?";
        }
        if (body instanceof FoundingRpc.Empty) {
            return "I am empty";
        }
        if (body instanceof FoundingRpc.Invited) {
            return "you are invited";
        }
        return body instanceof FoundingRpc.GroupExists ? "the group exists" : "the group is bootstrapped";
    }

    private static String election(ElectionRpc rpc) {
        String term = Long.toString(rpc.term());
        if (rpc instanceof ElectionRpc.PreVote ask) {
            return "request pre-vote for term " + term + " (last " + ask.last() + ")";
        }
        if (rpc instanceof ElectionRpc.PreVoteReply reply) {
            return (reply.granted() ? "pre-vote granted" : "pre-vote refused") + " (proposed " + reply.proposed()
                    + ", term " + term + ")";
        }
        if (rpc instanceof ElectionRpc.RequestVote ask) {
            return "request vote for term " + term + " (last " + ask.last()
                    + (ask.transfer() ? ", leadership transfer)" : ")");
        }
        if (rpc instanceof ElectionRpc.VoteReply reply) {
            return reply.granted() ? "vote granted (term " + term + ")" : "vote refused (term " + term + ")";
        }
        if (rpc instanceof ElectionRpc.Heartbeat beat) {
            return "heartbeat (term " + term + ", round " + beat.round() + ")";
        }
        if (rpc instanceof ElectionRpc.HeartbeatReply reply) {
            return "heartbeat reply (term " + term + ", round " + reply.round() + ")";
        }
        return "campaign now (term " + term + ")";
    }

    private static String log(LogRpc rpc) {
        if (rpc instanceof LogRpc.AppendEntries append) {
            String what = append.entries().isEmpty()
                    ? "append nothing"
                    : "append " + ids(append.entries().stream().map(Entry::id).toList());
            return what + " after " + append.previous() + ", commit " + append.commit() + " (term " + append.term()
                    + ")";
        }
        if (rpc instanceof LogRpc.EntryPiece piece) {
            return "result of " + piece.entry() + ", bytes " + piece.offset() + " to "
                    + (piece.offset() + piece.bytes().size());
        }
        if (rpc instanceof LogRpc.RetainAfter retain) {
            return retain.index() == Long.MAX_VALUE ? "no member lags" : "retain the log after " + retain.index();
        }
        if (rpc instanceof LogRpc.PiecesHeld held) {
            return "holds " + held.bytes() + " bytes of the result at " + held.index();
        }
        if (rpc instanceof LogRpc.EntryEnd end) {
            return "from its pieces, " + log(end.append());
        }
        if (rpc instanceof LogRpc.Matched reply) {
            return "matches up to " + reply.matched() + " (term " + reply.term() + ")";
        }
        if (rpc instanceof LogRpc.Mismatched reply) {
            return "does not match; try " + reply.hint() + " (term " + reply.term() + ")";
        }
        if (rpc instanceof LogRpc.SnapshotOffer offer) {
            return "pull " + of(offer.snapshot()) + " (term " + offer.term() + ")";
        }
        if (rpc instanceof LogRpc.Distrusted distrusted) {
            return "not counted: lost entries acknowledged up to " + distrusted.acknowledged() + " (term "
                    + distrusted.term() + ")";
        }
        if (rpc instanceof LogRpc.ReleaseChecked checked) {
            return ("release checked at " + checked.sequence() + " " + checked.problem()).strip();
        }
        if (rpc instanceof LogRpc.LineageWanted) {
            return "send the lineage (term " + rpc.term() + ")";
        }
        return "refused, current term is " + rpc.term();
    }

    private String client(ClientRpc rpc) {
        RouteProbe probe = RouteProbe.in(rpc);
        if (probe != null) {
            return "route " + String.join(">", probe.path()) + (probe.term() == 0 ? "?" : " reaches the leader");
        }
        if (rpc instanceof ClientRpc.Relayed relayed) {
            return "relayed " + String.join(">", relayed.path()) + ": " + client(relayed.message());
        }
        if (rpc instanceof ClientRpc.Open) {
            return "open a session";
        }
        if (rpc instanceof ClientRpc.Propose ask) {
            StringJoiner words = new StringJoiner(", ", "propose ", "");
            ask.proposals().forEach(each -> words.add("sequence " + each.sequence() + ": " + command(each.command())));
            return words.toString();
        }
        if (rpc instanceof ClientRpc.Opened reply) {
            return "session " + reply.session() + " is open";
        }
        if (rpc instanceof ClientRpc.Outcomes reply) {
            StringJoiner words = new StringJoiner(", ");
            reply.outcomes()
                    .forEach(each -> words.add(
                            "sequence " + each.sequence() + " at index " + each.index() + ": " + of(each.reply())));
            return words.toString();
        }
        if (rpc instanceof ClientRpc.Refused reply) {
            String what = reply.sequences().isEmpty() ? "the session" : "sequences " + reply.sequences();
            return "refused " + what + hint(reply.refusal(), reply.leader())
                    + (reply.surely() ? ", this copy cannot commit" : ", this copy may still commit");
        }
        if (rpc instanceof ClientRpc.ReadIndex ask) {
            return "read " + ask.id() + ": from which index?";
        }
        if (rpc instanceof ClientRpc.ReadReady reply) {
            return "read " + reply.id() + ": from index " + reply.index();
        }
        if (rpc instanceof ClientRpc.ReadRefused reply) {
            return "read " + reply.id() + " refused" + hint(reply.refusal(), reply.leader());
        }
        if (rpc instanceof ClientRpc.Control order) {
            return ScenarioAdminRequests.of(order);
        }
        if (rpc instanceof ClientRpc.ControlReply reply) {
            return ScenarioAdminRequests.of(reply);
        }
        return EventFormatter.of(rpc);
    }

    private static String hint(ClientRpc.Refusal refusal, @Nullable String leader) {
        String why = refusal.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return ": " + why + (leader == null ? "" : ", ask " + leader);
    }

    /** Formats a reply as the client sees it. */
    String of(Reply reply) {
        if (reply instanceof Reply.Replied replied) {
            return String.valueOf(codec.decode(replied.value()));
        }
        return reply instanceof Reply.Declined declined
                ? "declined, " + declined.reason()
                : reply.getClass().getSimpleName();
    }

    private String command(Encoded command) {
        return command.manifest().equals(FILLER_MANIFEST) ? "filler command" : String.valueOf(codec.decode(command));
    }

    String of(Entry entry) {
        Payload payload = entry.payload();
        if (payload instanceof Payload.Proposed proposed) {
            return entry.id() + " " + command(proposed.command());
        }
        if (payload instanceof Payload.OpenSession open) {
            return entry.id() + " session of " + open.node();
        }
        if (payload instanceof Payload.MembersSet set) {
            return entry.id() + " members " + ScenarioAdminRequests.of(set.members());
        }
        return payload instanceof Payload.NoOp ? entry.id() + " no-op" : EventFormatter.of(entry);
    }

    /** Formats entries with their contents, but filler commands only by their ids. */
    String contents(List<Entry> entries) {
        StringJoiner words = new StringJoiner(", ");
        List<EntryId> fillers = new ArrayList<>();
        for (Entry entry : entries) {
            if (isFiller(entry)) {
                fillers.add(entry.id());
            } else {
                flush(fillers, words);
                words.add(of(entry));
            }
        }
        flush(fillers, words);
        return words.toString();
    }

    private static void flush(List<EntryId> fillers, StringJoiner words) {
        if (!fillers.isEmpty()) {
            words.add(ids(fillers));
            fillers.clear();
        }
    }

    private static boolean isFiller(Entry entry) {
        return entry.payload() instanceof Payload.Proposed proposed
                && proposed.command().manifest().equals(FILLER_MANIFEST);
    }

    /** Formats ids as ranges per term: {@code 4..6@2 7@3}. */
    static String ids(List<EntryId> ids) {
        List<String> runs = new ArrayList<>();
        int first = 0;
        for (int at = 1; at <= ids.size(); at++) {
            if (at == ids.size() || ids.get(at).term() != ids.get(first).term()) {
                String from = at - first == 1 ? "" : ids.get(first).index() + "..";
                runs.add(from + ids.get(at - 1));
                first = at;
            }
        }
        return String.join(" ", runs);
    }
}
