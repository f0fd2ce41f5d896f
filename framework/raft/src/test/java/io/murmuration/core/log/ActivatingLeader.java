package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.model.FeatureLevel.FLOOR;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The leader l of a group below the floor. Its disk, its Machine and its followers respond at once. */
final class ActivatingLeader {
    static final long T = Logs.T.toNanos();
    static final long TERM = 2;

    final ReplicatedLog log;
    final Set<String> down = new HashSet<>();
    boolean applies = true;
    long now;

    private long applied;

    ActivatingLeader(Members members, List<Entry> stored, int machineVersion) {
        Capabilities capabilities =
                new Capabilities(FLOOR, Set.of(), command -> Set.of(), Map.of(), false, machineVersion);
        log = new ReplicatedLog(
                peer("l"),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of(), capabilities),
                new Recovered(peer("l").incarnation(), Logs.GATEWAY_ID, Ballot.NONE, EntryId.NONE, members, stored));
        log.machineReady(0);
    }

    ActivatingLeader lead() {
        respond(log.fence(TERM, 1, now));
        respond(log.lead(TERM, new Moment(now, 1_000)));
        return this;
    }

    void announce(String node, long stamp, int machineVersion) {
        Set<String> names = new CapabilityAnnouncement(Set.of(), FLOOR, machineVersion, Map.of()).toNames();
        respond(log.receive(peer(node), new LogRpc.TypesKnown(TERM, stamp, names), now));
    }

    void respond(List<Effect> first) {
        ArrayDeque<Effect> effects = new ArrayDeque<>(first);
        do {
            for (Effect effect = effects.poll(); effect != null; effect = effects.poll()) {
                if (effect instanceof Effect.Write write) {
                    effects.addAll(log.written(write.sequence(), now));
                } else if (effect instanceof Effect.Send send && !down.contains(send.node())) {
                    effects.addAll(reply(send));
                }
            }
            if (applies && applied < log.commit()) {
                applied = log.commit();
                effects.addAll(log.applied(applied));
                effects.addAll(log.folded(0, now));
            }
        } while (!effects.isEmpty());
    }

    private List<Effect> reply(Effect.Send send) {
        return switch (send.message()) {
            case LogRpc.AppendEntries append ->
                log.receive(
                        peer(send.node()),
                        new LogRpc.Matched(
                                TERM, append.sequence(), append.verified().index()),
                        now);
            case LogRpc.ConfirmLevel asked ->
                log.receive(peer(send.node()), new LogRpc.LevelConfirmed(TERM, asked.sequence(), FLOOR, 1), now);
            default -> List.of();
        };
    }

    void tick() {
        now += T;
        respond(log.wake(now));
    }

    int level() {
        return log.members().inForce().featureLevel();
    }

    /** The refusals of a request for a session, and of a command. */
    List<ClientRpc.Refusal> refusals() {
        Moment at = new Moment(now, 1_000);
        return List.of(
                        log.open(Logs.GATEWAY, new ClientRpc.Open(Logs.GATEWAY_ID, 1), at),
                        log.propose(Logs.GATEWAY, Logs.propose(2, 8, 1), at))
                .stream()
                .flatMap(effects -> Logs.answers(effects).stream())
                .map(answer -> ((ClientRpc.Refused) answer).refusal())
                .toList();
    }
}
