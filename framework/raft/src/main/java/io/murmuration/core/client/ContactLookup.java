package io.murmuration.core.client;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.ProbeRotation;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a {@link Lookup} for a group that moves among many nodes. It asks the application's contacts and the known
 * members first, and the other nodes only if no voter answers. Only a voter's answer replaces the known members,
 * because a joining or removed replica reports an old configuration. Not thread-safe.
 */
public final class ContactLookup {
    private final Lookup lookup;
    private final String node;
    private final ProbeRotation others;
    private Set<String> contacts = Set.of();
    /** The members according to the last replica that is not a voter. */
    private List<String> hints = List.of();

    private boolean searching = true;
    private boolean askedContacts;
    /** Whether the periodic refresh has not been answered. */
    private boolean missed;

    private boolean alone;

    /** Creates a lookup that does not know the group yet. */
    public ContactLookup(String group, String node, Duration electionTimeout) {
        this.lookup = new Lookup(group, node, electionTimeout);
        this.node = node;
        this.others = new ProbeRotation((group + node).hashCode());
    }

    /** {@return the underlying lookup, which holds the result} */
    public Lookup result() {
        return lookup;
    }

    /** {@return why the group is not known, or null if it is} */
    public @Nullable String obstacle() {
        return alone && lookup.members().isEmpty()
                ? "This node knows of no other node that it could ask for the group."
                        + " Check that it has joined the cluster."
                : lookup.obstacle();
    }

    /** Requests have gone astray, so the next tick asks again. */
    public void doubt() {
        searching = true;
    }

    /** Ticks begin again after a pause, in which all members may have changed. */
    public void resume(long now) {
        searching = true;
        askedContacts = false;
        lookup.resume(now);
    }

    /**
     * Chooses the nodes to probe. Called every T / 2 while the client is in use.
     *
     * @param suggested the nodes that the application expects to be members
     * @param all supplies the nodes whose address is known
     * @return the nodes to send {@link FoundingRpc.BootstrapProbe} to
     */
    public List<String> tick(Collection<String> suggested, Supplier<Collection<String>> all, long now) {
        Set<String> current = new LinkedHashSet<>(suggested);
        searching |= missed || !current.equals(contacts);
        contacts = current;
        if (!searching) {
            List<String> refresh = lookup.tick(List.of(), now);
            missed = !refresh.isEmpty();
            return refresh;
        }
        Set<String> asked = new LinkedHashSet<>(current);
        asked.addAll(lookup.members());
        asked.addAll(hints);
        asked.remove(node);
        if (askedContacts || asked.isEmpty()) {
            asked.addAll(others.next(all.get()));
            asked.remove(node);
        }
        askedContacts = true;
        alone = asked.isEmpty();
        lookup.asking(asked);
        return List.copyOf(asked);
    }

    /**
     * Handles a node's reply to a probe.
     *
     * @return the updated result, or null if nothing has changed
     */
    public Lookup.@Nullable Known heard(Peer from, FoundingRpc rpc, long now) {
        if (!(rpc instanceof FoundingRpc.GroupExists knows)) {
            return lookup.heard(from.node(), rpc, now);
        }
        boolean voter = knows.members().votes(from);
        if (!voter && !lookup.members().isEmpty()) {
            hints = knows.members().votingNodes();
            return null;
        }
        Lookup.Known known = lookup.heard(from.node(), rpc, now);
        if (voter && lookup.isOf(knows.group())) {
            searching = false;
            askedContacts = false;
            missed = false;
            hints = List.of();
        }
        return known;
    }
}
