package io.murmuration.testkit.sim.scenario;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.View;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Prints the current state of nodes to the transcript. */
final class ScenarioStatePrinter {
    private static final int NAME = 7;

    private ScenarioStatePrinter() {}

    /** Prints one line per node with its role, term, log position, commit index and state. */
    static void status(List<SimNode> nodes, ScenarioTranscript transcript) {
        nodes.forEach(node -> transcript.plain(ScenarioTranscript.padded(node.name(), NAME) + status(node)));
    }

    private static String status(SimNode node) {
        Election election = node.election();
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        if (!node.up()) {
            return "is not running";
        }
        if (election == null || log == null || machine == null) {
            return node.obstacle();
        }
        View view = election.view(node.nanos());
        String state = machine.hasState()
                ? "applied " + machine.applied().index() + ", state " + machine.state()
                : "waits for a state";
        return view.role().word() + " of term " + view.term() + ", last " + log.last() + ", durable " + log.durable()
                + ", commit " + log.commit() + ", " + state;
    }

    /** Prints every entry of one log. */
    static void log(SimNode node, ScenarioFormatter formatter, ScenarioTranscript transcript) {
        if (!base(node).equals(EntryId.NONE)) {
            transcript.plain("(nothing up to " + base(node) + ")");
        }
        entries(node).forEach(entry -> transcript.plain(formatter.of(entry)));
    }

    /** Prints the terms of all logs, as in figure 7 of the Raft paper. A bar follows each node's commit index. */
    static void logs(List<SimNode> nodes, ScenarioTranscript transcript) {
        long longest = nodes.stream()
                .mapToLong(node -> base(node).index() + entries(node).size())
                .max()
                .orElse(0);
        StringBuilder head = new StringBuilder(ScenarioTranscript.padded("index", NAME));
        for (int index = 1; index <= longest; index++) {
            head.append(cell(index)).append(' ');
        }
        transcript.plain(head.toString());
        for (SimNode node : nodes) {
            ReplicatedLog log = node.log();
            long commit = log == null ? -1 : log.commit();
            StringBuilder line = new StringBuilder(ScenarioTranscript.padded(node.name(), NAME));
            for (long index = 1; index <= base(node).index(); index++) {
                line.append(" .").append(index == commit ? '|' : ' ');
            }
            for (Entry entry : entries(node)) {
                line.append(cell(entry.term())).append(entry.index() == commit ? '|' : ' ');
            }
            transcript.plain(line + (log == null ? " (on disk)" : ""));
        }
    }

    private static String cell(long number) {
        return (number < 10 ? " " : "") + number;
    }

    private static List<Entry> entries(SimNode node) {
        ReplicatedLog log = node.log();
        if (log == null) {
            return onDisk(node).entries();
        }
        List<Entry> entries = new ArrayList<>();
        for (long index = log.base().index() + 1; index <= log.last().index(); index++) {
            entries.add(node.entry(index));
        }
        return entries;
    }

    private static EntryId base(SimNode node) {
        ReplicatedLog log = node.log();
        return log == null ? onDisk(node).base() : log.base();
    }

    private static Recovered onDisk(SimNode node) {
        Replay replay = new Replay();
        node.disk().durable(0).forEach(replay::add);
        return replay.result();
    }

    /** Prints each node's readable snapshots and where its log starts. */
    static void snapshots(List<SimNode> nodes, ScenarioTranscript transcript) {
        for (SimNode node : nodes) {
            StringJoiner held = new StringJoiner(", ");
            node.disk().snapshots().forEach((index, bytes) -> held.add(index + " (" + bytes.size() + " bytes)"));
            String what = held.length() == 0 ? "no snapshot" : "snapshot at " + held;
            EntryId base = base(node);
            transcript.plain(ScenarioTranscript.padded(node.name(), NAME) + what + ", log "
                    + (base.equals(EntryId.NONE) ? "from the beginning" : "after " + base));
        }
    }

    /** Prints the open sessions in each node's Machine. */
    static void sessions(List<SimNode> nodes, ScenarioTranscript transcript) {
        for (SimNode node : nodes) {
            Machine<?> machine = node.machine();
            StringJoiner open = new StringJoiner(", ");
            if (machine != null) {
                machine.sessions().contents().forEach(each -> open.add(each.session() + " of " + each.node()));
            }
            transcript.plain(ScenarioTranscript.padded(node.name(), NAME) + "sessions: " + open);
        }
    }
}
