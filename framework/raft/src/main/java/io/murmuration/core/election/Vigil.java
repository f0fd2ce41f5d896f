package io.murmuration.core.election;

import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the nodes that this node's quiescent groups rely on. One per node. Not thread-safe.
 *
 * <p>When such a node falls silent, restarts or no longer hosts the group, the group is notified once and stops relying
 * on it. The notification arrives before any replica has a reason to start an election. It affects only timing: no
 * vote, read or lease depends on it.
 */
public final class Vigil {
    private final long timeout;
    private final TreeMap<String, Watched> watched = new TreeMap<>();
    /** The last seen process instance of each node, including nodes that no group relies on. */
    private final TreeMap<String, UUID> instances = new TreeMap<>();
    /** By group, the nodes that last reported that they no longer host it. */
    private final TreeMap<String, Set<String>> gone = new TreeMap<>();

    /**
     * Notifies a group that a node it relied on has fallen silent.
     *
     * @param group the group's name
     * @param node the node's name
     * @param since when it was last heard, in nanoseconds
     */
    public record Silent(String group, String node, long since) {}

    private static final class Watched {
        private final Set<String> groups = new TreeSet<>();
        private long heardAt;

        Watched(long now) {
            heardAt = now;
        }
    }

    /**
     * Creates an instance that monitors no nodes yet.
     *
     * @param timeout T in nanoseconds
     */
    public Vigil(long timeout) {
        this.timeout = timeout;
    }

    /**
     * Replaces the set of nodes that a group relies on.
     *
     * @param group its name
     * @param nodes the nodes; empty if the group is active
     * @param now nanoseconds on a monotonic clock
     * @return notifications for the nodes that had already reported that they no longer host the group
     */
    public List<Silent> rely(String group, Collection<String> nodes, long now) {
        watched.forEach((node, those) -> {
            if (!nodes.contains(node)) {
                those.groups.remove(group);
            }
        });
        nodes.forEach(node ->
                watched.computeIfAbsent(node, met -> new Watched(now)).groups.add(group));
        forgetUnwatched();
        List<Silent> silent = new ArrayList<>();
        Set<String> without = gone.getOrDefault(group, Set.of());
        nodes.stream().filter(without::contains).forEach(node -> silent.addAll(left(node, group, now)));
        return silent;
    }

    /**
     * Another node has sent a message for a group, so it hosts that group.
     *
     * @param node the node's name
     * @param group the group's name
     */
    public void speaks(String node, String group) {
        Set<String> without = gone.get(group);
        if (without != null && without.remove(node) && without.isEmpty()) {
            gone.remove(group);
        }
    }

    /**
     * A group has stopped on this node.
     *
     * @param group its name
     * @return the nodes to notify because they may rely on this one, including any on which the group became quiescent
     *     slightly earlier than here
     */
    public List<String> ended(String group) {
        Set<String> nodes = new TreeSet<>(instances.keySet());
        watched.forEach((node, those) -> {
            if (those.groups.remove(group)) {
                nodes.add(node);
            }
        });
        forgetUnwatched();
        return List.copyOf(nodes);
    }

    /**
     * Another node was heard.
     *
     * @param node the node with the id of its process instance
     * @param now the monotonic clock in nanoseconds
     * @return the notifications, if the node has restarted since it was last heard
     */
    public List<Silent> heard(Peer node, long now) {
        @Nullable UUID before = instances.put(node.node(), node.incarnation());
        Watched those = watched.get(node.node());
        if (those == null) {
            return List.of();
        }
        long since = those.heardAt;
        those.heardAt = now;
        return before == null || before.equals(node.incarnation()) ? List.of() : fallSilent(node.node(), since);
    }

    /**
     * Another node no longer hosts a group.
     *
     * @param node the node's name
     * @param group the group's name
     * @param now the monotonic clock in nanoseconds
     * @return the notifications
     */
    public List<Silent> left(String node, String group, long now) {
        gone.computeIfAbsent(group, name -> new TreeSet<>()).add(node);
        Watched those = watched.get(node);
        if (those == null || !those.groups.remove(group)) {
            return List.of();
        }
        forgetUnwatched();
        return List.of(new Silent(group, node, now));
    }

    /**
     * The interval at which a node with quiescent groups sends liveness messages and calls {@link #look}.
     *
     * @return nanoseconds
     */
    public long interval() {
        return timeout / 5;
    }

    /**
     * Finds the nodes that have been silent for three {@link #interval}s. That is early enough for a leader to resume
     * its heartbeats before T has passed.
     *
     * @param now the monotonic clock in nanoseconds
     * @return the notifications
     */
    public List<Silent> look(long now) {
        List<Silent> silent = new ArrayList<>();
        watched.entrySet().removeIf(entry -> {
            Watched those = entry.getValue();
            boolean gone = now - those.heardAt >= 3 * interval();
            if (gone) {
                those.groups.forEach(group -> silent.add(new Silent(group, entry.getKey(), those.heardAt)));
            }
            return gone;
        });
        return silent;
    }

    /**
     * The nodes that some group relies on. They receive this node's liveness messages.
     *
     * @return their names
     */
    public List<String> nodes() {
        return List.copyOf(watched.keySet());
    }

    private List<Silent> fallSilent(String node, long since) {
        Watched those = watched.remove(node);
        return those == null
                ? List.of()
                : those.groups.stream()
                        .map(group -> new Silent(group, node, since))
                        .toList();
    }

    private void forgetUnwatched() {
        watched.values().removeIf(those -> those.groups.isEmpty());
    }
}
