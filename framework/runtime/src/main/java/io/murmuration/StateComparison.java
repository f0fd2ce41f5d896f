package io.murmuration;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The result of {@link ReplicaAdmin#verify}: a hash of each member's whole state at one log index. Every voter and
 * learner is in exactly one of the two maps, which are sorted by node name.
 *
 * @param group the group's name
 * @param index the log index at which the states were hashed
 * @param hashes the hash of each member that answered, in hexadecimal, by node name
 * @param unanswered why each other member has no hash, by node name
 */
public record StateComparison(String group, long index, Map<String, String> hashes, Map<String, String> unanswered) {
    /** Copies and sorts the maps. */
    public StateComparison {
        Objects.requireNonNull(group);
        hashes = Collections.unmodifiableMap(new TreeMap<>(hashes));
        unanswered = Collections.unmodifiableMap(new TreeMap<>(unanswered));
    }

    /**
     * Names the members whose state differs from the majority's. A hash has a majority if more than half of the members
     * that answered report it.
     *
     * @return their node names, sorted; all members that answered if no hash has a majority
     */
    public List<String> differing() {
        return hashes.keySet().stream()
                .filter(node -> 2 * Collections.frequency(hashes.values(), hashes.get(node)) <= hashes.size())
                .toList();
    }

    /** {@return whether all members answered, and all have the same state} */
    public boolean consistent() {
        return unanswered.isEmpty() && new HashSet<>(hashes.values()).size() == 1;
    }
}
