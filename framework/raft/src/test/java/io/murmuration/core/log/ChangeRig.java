package io.murmuration.core.log;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The Log of node l, with an instant disk and a manual clock. The test controls when the other nodes reply. */
final class ChangeRig {
    static final Peer L = Logs.peer("l");
    static final long T = Logs.T.toNanos();

    final ReplicatedLog log;
    final List<Effect> effects = new ArrayList<>();
    long now;
    private long orders;
    private final Map<String, Long> sequences = new HashMap<>();

    private ChangeRig(LogSettings settings, Members members, List<Entry> recovered) {
        Recovered read = new Recovered(
                L.incarnation(),
                Logs.GATEWAY_ID,
                Ballot.NONE,
                EntryId.NONE,
                members.withFeatureLevel(FeatureLevel.FLOOR),
                recovered);
        log = new ReplicatedLog(L, settings, read);
        log.machineReady(0);
    }

    /** Leads term 5, and has not committed anything in it yet. */
    static ChangeRig fresh(LogSettings settings, Members members, List<Entry> recovered) {
        ChangeRig rig = new ChangeRig(settings, members, recovered);
        rig.perform(rig.log.fence(5, 1, 0));
        rig.perform(rig.log.lead(5, rig.moment()));
        return rig;
    }

    /** Leads term 5, and all of these have answered. */
    static ChangeRig leading(Members members) {
        return leading(Logs.settings(), members);
    }

    static ChangeRig leading(LogSettings settings, Members members) {
        ChangeRig rig = fresh(settings, members, List.of());
        rig.acks(members.voters().stream().map(Peer::node).toArray(String[]::new));
        rig.effects.clear();
        return rig;
    }

    /** An entry that a predecessor left. */
    static List<Entry> left(Members members) {
        return List.of(new Entry(Logs.id(1, 4), 0, new MembersSet(members.withFeatureLevel(FeatureLevel.FLOOR))));
    }

    Moment moment() {
        return new Moment(now, 1_000 + now / 1_000_000);
    }

    void perform(List<Effect> first) {
        ArrayDeque<Effect> open = new ArrayDeque<>(first);
        while (!open.isEmpty()) {
            Effect next = open.remove();
            effects.add(next);
            if (next instanceof Effect.Write write) {
                open.addAll(log.written(write.sequence(), now));
            } else if (next instanceof Effect.Send send && send.message() instanceof AppendEntries append) {
                sequences.put(send.node(), append.sequence());
            }
        }
    }

    /** Submits an admin request, confirms it when the leader asks, and returns the latest reply. */
    AdminResponse orders(AdminRequest adminRequest) {
        return repeats(++orders, adminRequest);
    }

    AdminResponse repeats(long id, AdminRequest adminRequest) {
        int before = responses().size();
        perform(Logs.ordered(log, id, adminRequest, moment()));
        List<AdminResponse> all = responses();
        if (all.size() == before) {
            throw new AssertionError("The order was not answered.");
        }
        return all.get(all.size() - 1);
    }

    List<AdminResponse> responses() {
        return Logs.answers(effects).stream()
                .filter(ControlReply.class::isInstance)
                .map(answer -> ((ControlReply) answer).response())
                .toList();
    }

    void met(Peer peer) {
        perform(log.members().met(peer, moment()));
    }

    /** These nodes acknowledge the whole log. */
    void acks(String... nodes) {
        for (String node : nodes) {
            ack(Logs.peer(node));
        }
    }

    void ack(Peer peer) {
        if (!peer.equals(L)) {
            long sequence = sequences.getOrDefault(peer.node(), 0L);
            perform(log.receive(peer, new Matched(5, sequence, log.last().index()), now));
        }
    }

    /** Time passes, and the Log is woken whenever it asked for it. */
    void passes(Duration time) {
        passes(time, () -> {});
    }

    /** Also runs an action every T / 4. */
    void passes(Duration time, Runnable meanwhile) {
        long end = now + time.toNanos();
        long nextAt = now;
        for (int step = 0; now < end && step < 100_000; step++) {
            now = Math.min(end, Math.min(nextAt, Math.max(now + 1, log.wakeAt())));
            perform(log.wake(now));
            if (now >= nextAt) {
                nextAt = now + T / 4;
                meanwhile.run();
            }
        }
    }

    /** The recipients of all messages since the effects were last cleared. */
    Set<String> spokenTo() {
        Set<String> nodes = new TreeSet<>();
        Logs.all(effects, Effect.Send.class).forEach(send -> nodes.add(send.node()));
        return nodes;
    }

    /** The configuration of each membership entry, in log order. */
    List<Members> history() {
        List<Members> history = new ArrayList<>();
        for (long index = 1; index <= log.last().index(); index++) {
            if (log.entry(index).payload() instanceof MembersSet set) {
                history.add(set.members().bare());
            }
        }
        return history;
    }

    Members inForce() {
        return log.members().inForce().bare();
    }
}
