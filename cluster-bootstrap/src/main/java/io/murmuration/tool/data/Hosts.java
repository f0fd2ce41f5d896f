package io.murmuration.tool.data;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Snapshot;
import io.murmuration.data.BackupRows;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogCursor;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.sharding.Placement.NodeState;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.PlacementMap;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes on which a service has run last, and on which it is therefore restored.
 *
 * @param zones by node; empty for a node without a zone
 */
record Hosts(SortedMap<String, String> zones) {
    static Hosts named(Collection<String> nodes) {
        SortedMap<String, String> zones = new TreeMap<>();
        nodes.forEach(node -> zones.put(node, ""));
        return new Hosts(zones);
    }

    /** A restored shard waits for all its members, so nodes that are dead or leaving do not count. */
    static Hosts of(ServicePlacement placement) {
        SortedMap<String, String> zones = new TreeMap<>();
        List<String> staying = List.of(NodeState.UP.name(), NodeState.UNREACHABLE.name());
        placement.nodes().stream()
                .filter(node -> staying.contains(node.state()))
                .forEach(node -> zones.put(node.name(), node.zone()));
        return new Hosts(zones);
    }

    /** The voters at the end of the service's newest timeline, with the zones that its last base has. */
    static Hosts in(ArchiveReader reader, Interval restored) throws IOException {
        Interval newest = reader.archive.intervals().stream()
                .filter(each ->
                        each.timeline().name().equals(restored.timeline().name()))
                .max(Comparator.comparing((Interval each) -> each.timeline().id())
                        .thenComparing(Interval::until))
                .orElse(restored);
        Interval.Base base = newest.baseAt(newest.until());
        int logs = newest.timeline().logs().size();
        SortedMap<String, String> zones = new TreeMap<>();
        for (int log = 0; log < logs; log++) {
            lastMembers(reader, newest, base, log).voters().forEach(voter -> zones.put(voter.node(), ""));
        }
        if (newest.timeline().isSharded()) {
            Codec codec = reader.standIn().codecOf(PlacementMachine.MACHINE);
            PlacementMap map = (PlacementMap) codec.decodeHead(head(base, logs).state());
            map.nodes()
                    .forEach((name, node) -> zones.replace(name, node.profile().zone()));
        }
        return new Hosts(zones);
    }

    private static Members lastMembers(ArchiveReader reader, Interval interval, Interval.Base base, int log)
            throws IOException {
        Members members = head(base, log).members();
        LogCursor cursor = interval.read(log, base.groups().get(log).index());
        for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
            reader.reached("Finding the members of", base.groups().get(log).group(), entries.get(0));
            for (Entry entry : entries) {
                members = entry.payload() instanceof Payload.MembersSet set ? set.members() : members;
            }
        }
        return members;
    }

    private static Snapshot head(Interval.Base base, int log) throws IOException {
        LogReplay.check(base, log);
        try (BackupRows rows = new BackupRows(base.file(log))) {
            return rows.head();
        }
    }

    List<String> names() {
        return List.copyOf(zones.keySet());
    }

    /** The value of {@code restore --zones}, or an empty string. */
    String zoneList() {
        return String.join(
                ",",
                zones.entrySet().stream()
                        .filter(node -> !node.getValue().isEmpty())
                        .map(node -> node.getKey() + "=" + node.getValue())
                        .toList());
    }
}
