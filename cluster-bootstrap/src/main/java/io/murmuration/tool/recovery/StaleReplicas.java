package io.murmuration.tool.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.persistence.directory.AcceptedLoss;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.journal.ReplicaFacts;
import io.murmuration.tool.journal.ReplicaFacts.Name;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The replicas in a journal that has lost its end; an intact journal has none. Any of them may have forgotten votes and
 * entries, so the node can start only when each has been recovered as a new group, or erased.
 */
final class StaleReplicas {
    private final Path folder;
    private final String node;
    private final boolean lostEnd;
    private final boolean eraseOthers;
    private final AcceptedLoss file;
    private final Output output;

    /** By group, or by persistence id for an application's own persistent actor whose events have a gap. */
    private final Map<String, Stale> remaining = new TreeMap<>();

    /** {@code onlyCopy} means that it can be recovered, and that its group has no other voter. */
    private record Stale(
            String persistenceId,
            StoreRecord.@Nullable Erased tombstone,
            List<String> snapshotOwners,
            boolean onlyCopy) {}

    /** Throws unless the options allow a recovery from this journal. */
    StaleReplicas(JournalInspection inspection, LossOptions options, Output output) {
        options.check(inspection);
        this.folder = inspection.folder();
        this.node = inspection.node();
        this.lostEnd = inspection.lostEnd() != null;
        this.eraseOthers = options.eraseOthers;
        this.file = new AcceptedLoss(new LocalDisk(), folder);
        this.output = output;
        if (lostEnd) {
            try {
                readAll(inspection, file.recoveredGroups());
            } catch (IOException e) {
                throw Survivor.failure(e);
            }
        }
    }

    private void readAll(JournalInspection inspection, List<String> recovered) {
        Set<String> withGaps = new TreeSet<>();
        inspection.lost().forEach(lost -> withGaps.add(lost.persistenceId()));
        for (Name name : Name.withRecordsOrSnapshots(inspection)) {
            read(inspection, name, withGaps.remove(name.persistenceId()), recovered);
        }
        withGaps.forEach(id -> remaining.put("persistence id " + id, new Stale(id, null, List.of(), false)));
    }

    private void read(JournalInspection inspection, Name name, boolean hasGap, List<String> recovered) {
        List<String> owners = Survivor.snapshots(inspection, name).stream()
                .map(SnapshotEntry::persistenceId)
                .distinct()
                .toList();
        AtomicBoolean holdsData = new AtomicBoolean(hasGap || !owners.isEmpty());
        Erasure erasure = new Erasure(name.group(), node);
        inspection.events(name.persistenceId(), 1, Long.MAX_VALUE, event -> {
            StoreRecord record = ReplicaFacts.decode(event);
            erasure.read(record, event.sequenceNr());
            // Even an incarnation alone counts, because the replica would join again under it.
            if (!(record instanceof StoreRecord.Erased)) {
                holdsData.set(true);
            }
        });
        StoreRecord.Erased tombstone =
                erasure.plan(new Erasure.Reason(0, true), 0) instanceof Erasure.WriteTombstone write
                        ? write.tombstone()
                        : null;
        boolean isRecovered =
                tombstone != null && recovered.contains(tombstone.group().toString());
        if (holdsData.get() && !isRecovered) {
            remaining.put(
                    name.group(),
                    new Stale(name.persistenceId(), tombstone, owners, eraseOthers && isOnlyCopy(inspection, name)));
        }
    }

    private boolean isOnlyCopy(JournalInspection inspection, Name name) {
        try {
            return Survivor.read(inspection, name, new ByteProgress(output::progress))
                    .journal()
                    .members()
                    .votingNodes()
                    .stream()
                    .allMatch(node::equals);
        } catch (Survivor.Unusable e) {
            return false;
        }
    }

    boolean lostEnd() {
        return lostEnd;
    }

    boolean contains(String group) {
        return remaining.containsKey(group);
    }

    /**
     * Reports what becomes of the replicas that this run does not recover, and refuses to erase one that may be needed.
     *
     * @param undecided groups without a majority, of which this node may have the best copy
     */
    void plan(Collection<String> recovering, Collection<String> undecided, ObjectNode result) {
        if (!lostEnd) {
            return;
        }
        Map<String, Stale> others = new TreeMap<>(remaining);
        recovering.forEach(others::remove);
        others.forEach((group, stale) -> {
            if (eraseOthers && (stale.onlyCopy() || undecided.contains(group))) {
                throw Survivor.refusal("--erase-others would erase what may be the only copy of group " + group
                        + ". Recover that group first, with --accept-loss and without --erase-others.");
            }
        });
        ObjectNode json = result.putObject("lostEnd").put("eraseOthers", eraseOthers);
        others.keySet().forEach(json.putArray("others")::add);
        output.line(
                "Warning: The journal of %s has lost its end, so commands that it acknowledged may be missing. If a"
                        + " group has another member with an intact journal, use that one instead.",
                node);
        if (!others.isEmpty()) {
            output.line(
                    "%s: %s.",
                    eraseOthers ? "To be erased on this node" : "Also affected, and to be recovered or erased",
                    String.join(", ", others.keySet()));
        }
    }

    OfflineStorage openStorage() {
        return lostEnd ? OfflineStorage.openAcceptingLoss(folder, node) : OfflineStorage.open(folder, node);
    }

    /** Records that a group's old records are gone, and that it continues under a new id. */
    void recovered(String group, UUID id) throws IOException {
        if (lostEnd) {
            file.addRecovered(id);
            remaining.remove(group);
        }
    }

    /** Erases the other replicas if that was requested, and lets the node start if none remains. */
    void finish(OfflineStorage storage) throws IOException {
        if (eraseOthers && !remaining.isEmpty()) {
            for (Map.Entry<String, Stale> each : remaining.entrySet()) {
                erase(storage, each.getKey(), each.getValue());
            }
            output.line(
                    "Erased %s on %s. Start it with murmuration.bootstrap-mode = never, and run \"murmuration"
                            + " members replace %s --group NAME\" for each of these groups."
                            + " A sharded service does that by itself.",
                    String.join(", ", remaining.keySet()), node, node);
            remaining.clear();
        }
        if (blocksStart()) {
            output.line(
                    "%s cannot start yet, because its data of %s may be incomplete too. Repeat this command for each"
                            + " group that has no majority on other nodes, and add --erase-others the last time.",
                    node, String.join(", ", remaining.keySet()));
        } else if (lostEnd) {
            file.complete();
        }
    }

    boolean blocksStart() {
        return !remaining.isEmpty();
    }

    private void erase(OfflineStorage storage, String group, Stale stale) throws IOException {
        long highest = storage.highestSequenceNr(stale.persistenceId());
        if (stale.tombstone() != null) {
            new SuccessorWriter(storage, group, node).append(List.of(stale.tombstone()));
        }
        for (String owner : stale.snapshotOwners()) {
            storage.deleteSnapshots(owner);
        }
        storage.deleteEvents(stale.persistenceId(), highest);
    }
}
