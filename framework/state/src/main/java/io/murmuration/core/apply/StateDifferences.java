package io.murmuration.core.apply;

import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.text.Remedy;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the latest hash of a plain state with the latest of each other member, which finds a difference that no
 * reply shows. It stops no replica: the difference may be old and harmless, such as a local timestamp. Bounded by the
 * members. Not thread-safe.
 */
public final class StateDifferences {
    private final Map<Peer, OutcomeHash> others = new TreeMap<>();
    private final Set<Peer> differing = new TreeSet<>();
    private @Nullable OutcomeHash own;
    private long foundAt;

    public void own(OutcomeHash hash) {
        own = hash;
        others.forEach(this::compare);
    }

    /** Takes a hash of the same shape as this replica's. */
    public void reported(Peer from, OutcomeHash hash, Members members) {
        others.put(from, hash);
        compare(from, hash);
        others.keySet().retainAll(members.everyone().toList());
        differing.retainAll(others.keySet());
    }

    private void compare(Peer other, OutcomeHash hash) {
        if (hash.equals(own)) {
            differing.remove(other);
        } else if (own != null && own.index() == hash.index()) {
            foundAt = differing.isEmpty() ? hash.index() : foundAt;
            differing.add(other);
        }
    }

    /** Another member's state has replaced this one. */
    public void restored() {
        own = null;
        differing.clear();
    }

    /** Empty while a majority of the voters may have this replica's state. */
    public String sentence(String group, Members members) {
        if (differing.isEmpty() || Quorum.reached(members, voter -> !differing.contains(voter))) {
            return "";
        }
        return "The state of this replica has diverged from that of "
                + differing.stream().map(Peer::node).collect(Collectors.joining(", ")) + " at or before index "
                + foundAt + ", so its reads can differ from theirs. A fold has changed without a machine version, or is"
                + " not deterministic. Deploy the same deterministic folds on all members. Then run "
                + Remedy.command("verify", group) + ", and reseed the members that differ.";
    }
}
