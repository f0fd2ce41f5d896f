package io.murmuration.core.model;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the leader knows about the releases of the other voters when it requests a dry run.
 *
 * @param differing the voters that count as running, and lack any of its types
 * @param silent the voters that count as stopped
 * @param incomplete whether a voter that counts as running has yet to announce its types to this leader
 * @param mayDefer whether commands may wait for a leadership transfer. Otherwise they are refused
 * @param uniform whether all voters that count as running have the leader's types and no others, and none still has
 *     recorded facts that the leader would replace
 * @param readers the voters that should lead if this node cannot read a stored value
 * @param othersMayRead whether any other voter, running or not, has not reported such a value itself
 * @param indicesLacked the voters that could lead instead of this node, and how many indices each cannot maintain
 * @param majority the voters that are a quorum with the same code, if that is not the leader's
 */
public record VoterTypes(
        List<Voter> differing,
        List<Peer> silent,
        boolean incomplete,
        boolean mayDefer,
        boolean uniform,
        List<String> readers,
        boolean othersMayRead,
        Map<String, Integer> indicesLacked,
        List<String> majority) {

    /** Describes voters that maintain no more indices than the leader. */
    public VoterTypes(
            List<Voter> differing,
            List<Peer> silent,
            boolean incomplete,
            boolean mayDefer,
            boolean uniform,
            List<String> readers,
            boolean othersMayRead) {
        this(differing, silent, incomplete, mayDefer, uniform, readers, othersMayRead, Map.of(), List.of());
    }

    /** Describes voters that have no types of their own, and read no more stored values than the leader. */
    public VoterTypes(List<Voter> differing, List<Peer> silent, boolean incomplete, boolean mayDefer) {
        this(differing, silent, incomplete, mayDefer, differing.isEmpty(), List.of(), false);
    }

    /** All voters read whatever the leader writes. */
    public static final VoterTypes EQUAL = new VoterTypes(List.of(), List.of(), false, false);

    /** Whether a name is one of {@link Codec#typeFingerprints}. */
    public static boolean isFingerprint(String name) {
        return name.indexOf('~') >= 0;
    }

    /** The name with which a release lists the parts of a fingerprint's type. No value uses it. */
    public static String listingOf(String fingerprint) {
        return fingerprint.substring(0, fingerprint.lastIndexOf('~')) + Codec.PART_SEPARATOR;
    }

    /**
     * A voter with another release.
     *
     * @param lacks names from the leader's {@link Codec#types} and {@link Codec#typeParts}
     * @param names all that it has announced
     * @param yields whether it could not keep the leadership, for example because its own results have been unreadable
     *     for a release that still runs
     */
    public record Voter(String node, Set<String> lacks, Set<String> names, boolean yields) {}
}
