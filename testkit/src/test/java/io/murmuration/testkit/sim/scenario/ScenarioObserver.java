package io.murmuration.testkit.sim.scenario;

import io.murmuration.MembersView;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Image;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Writes events to the transcript and passes them to the {@link InvariantChecker} that random runs also use. Not
 * thread-safe.
 */
final class ScenarioObserver implements SimObserver {
    private final InvariantChecker checker;
    private final ScenarioTranscript transcript;
    private final ScenarioFormatter formatter;
    /** By node: the entries of its in-memory log, to report which ones are replaced. */
    private final Map<String, NavigableMap<Long, EntryId>> logs = new HashMap<>();

    private boolean reading;

    ScenarioObserver(InvariantChecker checker, ScenarioTranscript transcript, ScenarioFormatter formatter) {
        this.checker = checker;
        this.transcript = transcript;
        this.formatter = formatter;
    }

    /** Sets whether a journal is being recovered. Its records are then not reported as durable again. */
    void reading(boolean now) {
        reading = now;
    }

    @Override
    public void says(SimNode node, String other, ElectionRpc message) {
        checker.says(node, other, message);
    }

    @Override
    public void says(SimNode node, String other, LogRpc message) {
        checker.says(node, other, message);
    }

    @Override
    public void heard(SimNode node, Wire wire) {
        checker.heard(node, wire);
    }

    @Override
    public void became(SimNode node, Role role, long term) {
        transcript.event(node.name(), ActorKind.ELECTION.word(), "becomes " + role.word() + " of term " + term);
        checker.became(node, role, term);
    }

    @Override
    public void won(SimNode node, long term) {
        checker.won(node, term);
    }

    @Override
    public void leads(SimNode node, EntryId last) {
        checker.leads(node, last);
    }

    @Override
    public void writes(SimNode node, StoreRecord record) {
        if (record instanceof EntriesAppended appended) {
            appends(node, appended);
        } else if (record instanceof PrefixDropped dropped) {
            drops(node, dropped.base().last());
        } else if (record instanceof SnapshotInstalled installed) {
            installs(node, installed);
        }
        checker.writes(node, record);
    }

    @Override
    public void taken(SimNode node, Image<?> image) {
        transcript.event(node.name(), "machine", "takes a snapshot at " + image.last());
        checker.taken(node, image);
    }

    private void appends(SimNode node, EntriesAppended appended) {
        NavigableMap<Long, EntryId> log = log(node);
        NavigableMap<Long, EntryId> replaced = log.tailMap(appended.first().index(), true);
        String what = formatter.contents(appended.entries());
        what = replaced.isEmpty() ? "appends " + what : "replaces " + ids(replaced) + " with " + what;
        replaced.clear();
        appended.entries().forEach(entry -> log.put(entry.index(), entry.id()));
        transcript.event(node.name(), ActorKind.LOG.word(), what);
    }

    private void drops(SimNode node, EntryId base) {
        NavigableMap<Long, EntryId> dropped = log(node).headMap(base.index(), true);
        transcript.event(node.name(), ActorKind.LOG.word(), "drops " + ids(dropped) + ", which its snapshot includes");
        dropped.clear();
    }

    private void installs(SimNode node, SnapshotInstalled installed) {
        NavigableMap<Long, EntryId> log = log(node);
        EntryId kept = installed.kept();
        String rest = kept == null ? "" : ", keeps later entries up to " + kept;
        log.headMap(installed.base().last().index(), true).clear();
        if (kept == null) {
            rest = log.isEmpty() ? "" : ", discards " + ids(log);
            log.clear();
        }
        String what = "installs the snapshot at " + installed.base().last() + rest;
        transcript.event(node.name(), ActorKind.LOG.word(), what);
    }

    private NavigableMap<Long, EntryId> log(SimNode node) {
        return logs.computeIfAbsent(node.name(), name -> new TreeMap<>());
    }

    private static String ids(NavigableMap<Long, EntryId> entries) {
        return ScenarioFormatter.ids(List.copyOf(entries.values()));
    }

    @Override
    public void durable(SimNode node, List<StoreRecord> records) {
        for (StoreRecord record : records) {
            if (!reading && record instanceof StoreRecord.Founded) {
                transcript.event(node.name(), ActorKind.GROUP.word(), "belongs to the group");
            } else if (!reading && !of(record).isEmpty()) {
                transcript.event(node.name(), ActorKind.STORE.word(), "has on disk: " + of(record));
            }
        }
        checker.durable(node, records);
    }

    /** Empty for the records that scenarios omit. */
    private static String of(StoreRecord record) {
        if (record instanceof EntriesAppended appended) {
            return ScenarioFormatter.ids(
                    appended.entries().stream().map(Entry::id).toList());
        }
        if (record instanceof PrefixDropped dropped) {
            Base base = dropped.base();
            return "nothing up to " + base.last() + " (" + of(base.ballot()) + ")";
        }
        if (record instanceof SnapshotInstalled installed) {
            Base base = installed.base();
            return "installed " + base.last() + ", kept " + (installed.kept() == null ? "nothing" : installed.kept())
                    + " (" + of(base.ballot()) + ")";
        }
        return record instanceof StoreRecord.BallotCast cast ? of(cast.ballot()) : "";
    }

    private static String of(Ballot ballot) {
        return "term " + ballot.term() + ", "
                + (ballot.votedFor() == null
                        ? "no vote"
                        : "vote for " + ballot.votedFor().node());
    }

    @Override
    public void inForce(SimNode node, Members members) {
        checker.inForce(node, members);
    }

    @Override
    public void wiped(SimNode node) {
        checker.wiped(node);
    }

    @Override
    public void recovered(SimNode node, Recovered recovered) {
        NavigableMap<Long, EntryId> log = new TreeMap<>();
        node.disk().journal().entries().forEach(entry -> log.put(entry.index(), entry.id()));
        logs.put(node.name(), log);
        if (recovered.group() != null) {
            transcript.event(
                    node.name(),
                    ActorKind.STORE.word(),
                    "reads its journal: " + of(recovered.ballot()) + ", log " + (log.isEmpty() ? "empty" : ids(log))
                            + after(recovered.base()));
        }
        checker.recovered(node, recovered);
    }

    private static String after(EntryId base) {
        return base.equals(EntryId.NONE) ? "" : " after " + base;
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        transcript.event(
                node.name(),
                ActorKind.LOG.word(),
                "commits "
                        + ScenarioFormatter.ids(entries.stream().map(Entry::id).toList()));
        checker.committed(node, entries);
    }

    @Override
    public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        checker.folded(node, command, meta, before, result);
    }

    @Override
    public void ended(SimCall call) {
        String what = call.adminRequest != null
                ? ScenarioAdminRequests.of(call.adminRequest)
                : call.command != null ? call.command.toString() : call.local ? "local read" : "read";
        String answer = answer(call);
        transcript.event(
                call.node,
                "caller " + call.caller,
                switch (call.status) {
                    case OPEN -> "waits";
                    case OK ->
                        "receives " + answer + (call.adminRequest == null ? " at index " + call.index : "") + " ("
                                + what + ")";
                    case FAILED -> "receives NOT APPLIED (" + what + "): " + firstSentence(answer);
                    case UNKNOWN -> "receives UNKNOWN (" + what + "): " + firstSentence(answer);
                });
        checker.ended(call);
    }

    private String answer(SimCall call) {
        if (call.answer instanceof MembersView members) {
            return "members " + ScenarioAdminRequests.of(members);
        }
        return call.answer instanceof Reply reply ? formatter.of(reply) : String.valueOf(call.answer);
    }

    private static String firstSentence(String words) {
        int end = words.indexOf(". ");
        return end < 0 ? words : words.substring(0, end + 1);
    }

    @Override
    public void read(SimNode node, SimCall call, Object state, long applied) {
        checker.read(node, call, state, applied);
    }

    @Override
    public void stepped(SimNode node) {
        checker.stepped(node);
    }
}
