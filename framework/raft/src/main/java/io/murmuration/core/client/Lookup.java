package io.murmuration.core.client;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a group's id and members for a node without a replica. It sends the bootstrap probe, but never a message that
 * could create a group. It repeats the lookup periodically to follow membership changes, and accepts another group of
 * the same name only when no node has confirmed the known one for {@link #FORGET} T. Not thread-safe.
 */
public final class Lookup {
    /** The maximum number of nodes probed at a time. */
    static final int ASKED_MAX = 5;
    /** How long a result is valid, in T. After that, nodes are probed one at a time until one answers. */
    static final int REFRESH = 10;
    /** How long a group must be unconfirmed before another of the same name can replace it, in T. */
    static final int FORGET = 40;

    private static final int GRACE = 4;
    private static final int NAMED_MAX = 10;

    private final String group;
    private final String node;
    private final long tNanos;

    private @Nullable UUID id;
    private List<String> members = List.of();
    private long confirmedAt;
    private int turn;
    private final Set<String> silent = new TreeSet<>();
    private final Set<String> empty = new TreeSet<>();

    /** Creates a lookup that does not know the group yet. */
    public Lookup(String group, String node, Duration electionTimeout) {
        this.group = group;
        this.node = node;
        this.tNanos = electionTimeout.toNanos();
    }

    /**
     * The result of a lookup.
     *
     * @param another whether the id differs from the one found before
     * @param nodes the members, according to one of them
     */
    public record Known(UUID group, boolean another, List<String> nodes) {
        public Known {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * Chooses the nodes to probe. Called every T / 2.
     *
     * @param contacts the nodes whose address is known, in the order in which to probe them
     * @return the nodes to send {@link FoundingRpc.BootstrapProbe} to
     */
    public List<String> tick(Collection<String> contacts, long now) {
        if (id != null && now - confirmedAt < REFRESH * tNanos) {
            return List.of();
        }
        List<String> known = Stream.concat(members.stream(), contacts.stream())
                .distinct()
                .filter(name -> !name.equals(node))
                .toList();
        silent.retainAll(known);
        empty.retainAll(known);
        List<String> asked = new ArrayList<>();
        int count = Math.min(known.size(), id == null ? ASKED_MAX : 1);
        for (int i = 0; i < count; i++) {
            String next = known.get(Math.floorMod(turn++, known.size()));
            asked.add(next);
            if (!empty.contains(next)) {
                silent.add(next);
            }
        }
        return Collections.unmodifiableList(asked);
    }

    /** Records a round of probes that the caller has chosen. */
    void asking(Collection<String> nodes) {
        empty.retainAll(nodes);
        silent.clear();
        nodes.stream().filter(name -> !empty.contains(name)).forEach(silent::add);
    }

    /** A group that was not asked has not been silent: it gets a few T to answer before another can replace it. */
    void resume(long now) {
        confirmedAt = now - Math.min(now - confirmedAt, (FORGET - GRACE) * tNanos);
    }

    boolean isOf(UUID named) {
        return named.equals(id);
    }

    /**
     * Returns the known members.
     *
     * @return their names; empty while the group is not known
     */
    public List<String> members() {
        return members;
    }

    /**
     * Handles a node's reply to a probe.
     *
     * @return the updated result, or null if nothing has changed
     */
    public @Nullable Known heard(String from, FoundingRpc rpc, long now) {
        if (rpc instanceof FoundingRpc.GroupExists knows) {
            silent.remove(from);
            empty.remove(from);
            return heardOf(from, knows.group(), knows.members(), now);
        }
        // Nodes that bootstrap also send requests of their own, which must not count as answers.
        if (rpc instanceof FoundingRpc.Empty) {
            silent.remove(from);
            empty.add(from);
        }
        return null;
    }

    private @Nullable Known heardOf(String from, UUID named, Members itsMembers, long now) {
        UUID former = id;
        boolean another = former != null && !former.equals(named);
        if (another && now - confirmedAt < FORGET * tNanos) {
            return null;
        }
        // The sender comes first: it is running, whereas its list of the others may be stale.
        Set<String> nodes = new LinkedHashSet<>(List.of(from));
        itsMembers.everyone().map(Peer::node).forEach(nodes::add);
        List<String> heard = List.copyOf(nodes);
        boolean changed = former == null || another || !Set.copyOf(members).equals(nodes);
        id = named;
        confirmedAt = now;
        members = heard;
        return changed ? new Known(named, another, heard) : null;
    }

    /**
     * Explains why the group is not known.
     *
     * @return the reason, or null if the group is known
     */
    public @Nullable String obstacle() {
        if (id != null) {
            return null;
        }
        if (silent.isEmpty() && empty.isEmpty()) {
            return "This node knows of no other node that it could ask for group " + group
                    + ". List the members in murmuration.members, and either set murmuration.addresses or join their"
                    + " cluster.";
        }
        return "None of the contacted nodes knows group " + group + "."
                + (empty.isEmpty() ? "" : " It is not bootstrapped yet according to " + names(empty) + ".")
                + (silent.isEmpty()
                        ? ""
                        : " No answer came from " + names(silent)
                                + ": they are down, have no replica of the group, or cannot reach " + node + ".");
    }

    private static String names(Set<String> nodes) {
        List<String> first = nodes.stream().limit(NAMED_MAX).toList();
        String some = String.join(", ", first);
        return nodes.size() <= NAMED_MAX ? some : some + " and " + (nodes.size() - NAMED_MAX) + " more";
    }
}
