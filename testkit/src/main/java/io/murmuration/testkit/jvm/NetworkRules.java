package io.murmuration.testkit.jvm;

import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The nodes of a {@link JvmNetwork} and the faults between them. Nodes have ids from 1. Not thread-safe. */
final class NetworkRules {
    /** Stands for the nodes that are not added yet. Each inherits its faults. */
    private static final int LATER = 0;

    private record Direction(int from, int to) {
        boolean touches(int node) {
            return from == node || to == node;
        }
    }

    private final List<String> nodes = new ArrayList<>();
    private final Set<Integer> isolated = new HashSet<>();
    private final Set<Integer> exempt = new HashSet<>();
    private final Set<Direction> blocked = new HashSet<>();
    private final Map<Direction, Long> delays = new HashMap<>();
    private final Map<Direction, Bandwidth> bandwidths = new HashMap<>();

    int id(String node) {
        int index = nodes.indexOf(node);
        if (index < 0) {
            throw new IllegalArgumentException("The network has no node \"" + node + "\"; "
                    + (nodes.isEmpty() ? "add the nodes first." : "use one of " + nodes + "."));
        }
        return index + 1;
    }

    boolean isBlocked(int from, int to) {
        return from != to
                && (isolated.contains(from) || isolated.contains(to) || blocked.contains(new Direction(from, to)));
    }

    long delayNanos(int from, int to) {
        return from == to ? 0 : delays.getOrDefault(new Direction(from, to), 0L);
    }

    /** The limit that the connections of a direction share, if any. */
    @Nullable
    Bandwidth bandwidth(int from, int to) {
        return bandwidths.get(new Direction(from, to));
    }

    boolean isExempt(int port) {
        return exempt.contains(port);
    }

    void add(String node) {
        if (nodes.contains(node)) {
            return;
        }
        nodes.add(node);
        int added = nodes.size();
        for (int other = LATER; other < added; other++) {
            inherit(new Direction(LATER, other), new Direction(added, other));
            inherit(new Direction(other, LATER), new Direction(other, added));
        }
    }

    private void inherit(Direction template, Direction direction) {
        if (blocked.contains(template)) {
            blocked.add(direction);
        }
        delays.put(direction, delays.getOrDefault(template, 0L));
    }

    void isolate(String node) {
        isolated.add(id(node));
    }

    void partition(Collection<String> side) {
        Set<Integer> ids = side.stream().map(this::id).collect(Collectors.toSet());
        all().stream()
                .filter(direction -> ids.contains(direction.from()) != ids.contains(direction.to()))
                .forEach(blocked::add);
    }

    void block(String from, String to) {
        blocked.add(between(from, to));
    }

    void delay(String from, String to, long nanos) {
        delays.put(between(from, to), nanos);
    }

    void delay(long nanos) {
        all().forEach(direction -> delays.put(direction, nanos));
    }

    void throttle(String from, String to, long bytesPerSecond) {
        bandwidths.put(between(from, to), new Bandwidth(bytesPerSecond));
    }

    void heal(String node) {
        int id = id(node);
        isolated.remove(id);
        bandwidths.keySet().removeIf(direction -> direction.touches(id));
        blocked.removeIf(direction -> direction.touches(id));
        delays.keySet().removeIf(direction -> direction.touches(id));
    }

    void heal() {
        isolated.clear();
        blocked.clear();
        delays.clear();
        bandwidths.clear();
    }

    void exempt(int port) {
        exempt.add(port);
    }

    private Direction between(String from, String to) {
        Direction direction = new Direction(id(from), id(to));
        if (from.equals(to)) {
            throw new IllegalArgumentException(
                    "\"" + from + "\" is both the sender and the receiver; name two different nodes.");
        }
        return direction;
    }

    private List<Direction> all() {
        List<Direction> all = new ArrayList<>();
        for (int from = LATER; from <= nodes.size(); from++) {
            for (int to = LATER; to <= nodes.size(); to++) {
                all.add(new Direction(from, to));
            }
        }
        return all;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(nodes.size());
        for (String node : nodes) {
            out.writeUTF(node);
            out.writeBoolean(isolated.contains(id(node)));
        }
        for (Direction direction : all()) {
            out.writeBoolean(blocked.contains(direction));
            out.writeLong(delays.getOrDefault(direction, 0L));
        }
        out.writeInt(exempt.size());
        for (int port : exempt) {
            out.writeInt(port);
        }
        for (Map.Entry<Direction, Bandwidth> each : bandwidths.entrySet()) {
            out.writeInt(each.getKey().from());
            out.writeInt(each.getKey().to());
            out.writeLong(each.getValue().bytesPerSecond());
        }
    }

    static NetworkRules read(DataInputStream in) throws IOException {
        NetworkRules rules = new NetworkRules();
        for (int left = in.readInt(); left > 0; left--) {
            rules.nodes.add(in.readUTF());
            if (in.readBoolean()) {
                rules.isolated.add(rules.nodes.size());
            }
        }
        for (Direction direction : rules.all()) {
            if (in.readBoolean()) {
                rules.blocked.add(direction);
            }
            rules.delays.put(direction, in.readLong());
        }
        for (int left = in.readInt(); left > 0; left--) {
            rules.exempt.add(in.readInt());
        }
        // These have no count, so that the directory of an earlier release still opens.
        while (in.available() > 0) {
            rules.bandwidths.put(new Direction(in.readInt(), in.readInt()), new Bandwidth(in.readLong()));
        }
        return rules;
    }
}
