package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import io.murmuration.core.model.StoreRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Logs of a group that has activated {@link FeatureLevel#LINEAGE} from its beginning. */
final class ActivatedLogs {

    static final long T = Logs.T.toNanos();
    static final Members THREE = Logs.members("f", "l", "x").withFeatureLevel(FeatureLevel.LINEAGE);
    static final Map<String, String> SETTINGS = Map.of("timeout", "500 ms");

    private ActivatedLogs() {}

    /** A log that has just been recovered and fenced at a term. */
    static ReplicatedLog restarted(
            String self, long term, EntryId base, List<Entry> entries, long commit, Epoch... known) {
        Capabilities capabilities = new Capabilities(
                FeatureLevel.LINEAGE, Set.of(), command -> FeatureLevel.BASE, command -> Set.of(), SETTINGS);
        ReplicatedLog log = new ReplicatedLog(
                peer(self),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of(), capabilities),
                new Recovered(
                        peer(self).incarnation(),
                        Logs.GATEWAY_ID,
                        Ballot.NONE,
                        base,
                        THREE.bare(),
                        THREE,
                        entries,
                        new ReplicaMetadata(commit, new Lineage(List.of(known)), null, null, null)));
        log.machineReady(base.index());
        log.fence(term, 1, 0);
        return log;
    }

    /** The leader of term 1, whose first entry is committed. */
    static ReplicatedLog leader() {
        ReplicatedLog log = restarted("l", 1, EntryId.NONE, List.of(), 0);
        log.lead(1, new Moment(0, 1_000));
        log.written(1, 0);
        log.receive(peer("f"), new LogRpc.Matched(1, 1, 1), 0);
        return log;
    }

    static List<StoreRecord> written(List<Effect> effects) {
        return Logs.all(effects, Effect.Write.class).stream()
                .flatMap(write -> write.records().stream())
                .toList();
    }
}
