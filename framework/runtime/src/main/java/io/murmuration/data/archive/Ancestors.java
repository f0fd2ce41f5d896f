package io.murmuration.data.archive;

import io.murmuration.actor.format.MalformedException;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Snapshot;
import io.murmuration.data.BackupRows;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The groups whose state some groups continue, as far as the bases of an archive tell.
 *
 * @param groups includes those groups themselves
 * @param forks the last entry that was kept of each ancestor, if that is recorded
 */
record Ancestors(Set<UUID> groups, Map<UUID, EntryId> forks) {
    static Ancestors of(Collection<UUID> some, Map<UUID, Predecessors> known) {
        Ancestors found = new Ancestors(new HashSet<>(), new HashMap<>());
        some.forEach(group -> found.add(group, known));
        return found;
    }

    private void add(UUID group, Map<UUID, Predecessors> known) {
        if (groups.add(group)) {
            Predecessors own = known.getOrDefault(group, Predecessors.NONE);
            own.forks().forEach(fork -> forks.putIfAbsent(fork.group(), fork.last()));
            own.forks().forEach(fork -> add(fork.group(), known));
            own.groups().forEach(predecessor -> add(predecessor, known));
        }
    }

    /** Reads the predecessors of each group from the head of one base. A group without a readable one is absent. */
    static Map<UUID, Predecessors> read(Archive archive) {
        Map<UUID, Predecessors> known = new HashMap<>();
        for (Interval.Base base : archive.bases()) {
            for (int log = 0; log < base.groups().size(); log++) {
                UUID group = UUID.fromString(base.groups().get(log).groupId());
                if (known.containsKey(group)) {
                    continue;
                }
                try (BackupRows rows = new BackupRows(base.file(log))) {
                    Snapshot head = rows.head();
                    known.put(head.group(), head.members().predecessors());
                } catch (IOException | MalformedException | Codec.CodecException damaged) {
                    // A later base may tell, and whatever needs this one reports the damage.
                }
            }
        }
        return known;
    }
}
