package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.NoLeaderReason;
import io.murmuration.core.election.View;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Formats events, entries and nodes compactly for traces and violation reports. */
public final class EventFormatter {
    private static final Pattern UUID_TAIL = Pattern.compile("([0-9a-f]{4})[0-9a-f]{4}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern ENTRY_ID = Pattern.compile("EntryId\\[index=(-?\\d+), term=(-?\\d+)]");
    private static final Pattern ENTRY = Pattern.compile("Entry\\[id=([^,]+), timeMillis=\\d+, payload=");
    private static final Pattern ENCODED = Pattern.compile("Encoded\\[0 [\\w.$]*?([\\w]+) +\\d+ bytes]");

    /** The replay check's digests may come from identity hashes, as for an enum. */
    private static final Pattern DIGEST = Pattern.compile(", values=\\{[-\\d=, ]*}|, hash=-?\\d+");

    /** The text of these messages has identity hashes, which differ between two runs of a seed. */
    private static final Set<Class<?>> OPAQUE = Set.of(
            GatewayMessage.Mail.class,
            GatewayMessage.AskStatus.class,
            GatewayMessage.AskAncestry.class,
            WatchMessage.Join.class,
            WatchMessage.AskGroup.class);

    private EventFormatter() {}

    public static String of(Object message) {
        Object body = message instanceof Wire wire ? wire.body() : message;
        if (OPAQUE.contains(body.getClass())) {
            return body.getClass().getSimpleName();
        }
        String text = body.toString();
        // Most events match no pattern, and searching for a literal is much cheaper.
        text = text.contains("-") ? UUID_TAIL.matcher(text).replaceAll("$1") : text;
        text = text.contains("EntryId[") ? ENTRY_ID.matcher(text).replaceAll("$1@$2") : text;
        text = text.contains("Entry[") ? ENTRY.matcher(text).replaceAll("[$1 ") : text;
        text = text.contains("Encoded[") ? ENCODED.matcher(text).replaceAll("$1") : text;
        text = text.contains("Noted[") ? DIGEST.matcher(text).replaceAll("") : text;
        int at = text.indexOf("$$Lambda");
        return at < 0 ? text : text.substring(0, at).replaceAll("reader=\\S*$", "reader]");
    }

    public static String of(List<Entry> entries) {
        StringBuilder text = new StringBuilder();
        for (Entry entry : entries) {
            text.append(text.length() == 0 ? "" : " ").append(of(entry));
        }
        return text.toString();
    }

    public static String of(Entry entry) {
        return entry.id() + contents(entry.payload());
    }

    private static String contents(Payload payload) {
        if (payload instanceof Payload.Proposed proposed) {
            KeyedCommand keyed = KeyedCommand.of(SourcedCommand.unwrap(proposed.command()));
            return " serial " + proposed.session() + ":" + proposed.sequence()
                    + (keyed == null ? "" : " key " + keyed.key());
        } else if (payload instanceof Payload.Held || payload instanceof Payload.Resume) {
            return " " + payload;
        } else if (payload instanceof Payload.SchemaChanged changed) {
            SchemaChange change = SchemaChange.parse(changed.change());
            return " schema " + (change.step() + " " + change.target()).strip();
        } else if (payload instanceof Payload.Evaluated evaluated) {
            return contents(evaluated.original()) + " with its result";
        } else if (payload instanceof Payload.Aborted aborted) {
            return contents(aborted.original()) + " aborted " + aborted.reply().cause();
        }
        return payload instanceof Payload.NoOp ? "" : " " + payload.getClass().getSimpleName();
    }

    /** Summarizes the state of a node for a violation report. */
    public static String of(SimNode node, long now) {
        Election election = node.election();
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        if (election == null || log == null || machine == null) {
            String why = !node.up()
                    ? "is down"
                    : node.closed() ? "is stopped" : node.lost() ? "lost its disk" : node.obstacle();
            return node.name() + ": " + why;
        }
        View view = election.view(node.clock().nanos(now));
        NoLeaderReason noLeader = view.whyNoLeader();
        return node.name() + ": " + view.role().word() + " of term " + view.term() + ", fence " + log.fence()
                + (log.leading() ? " (Log is leading)" : "") + ", last entry " + log.last() + ", durable "
                + log.durable() + ", committed " + log.commit() + ", applied "
                + machine.applied().index()
                + (noLeader == null ? "" : ", no leader: " + noLeader.message());
    }

    public static String seconds(long nanos) {
        String micros = Long.toString(nanos / 1_000 % 1_000_000);
        return nanos / FaultProfile.SECOND + "." + "0".repeat(6 - micros.length()) + micros;
    }
}
