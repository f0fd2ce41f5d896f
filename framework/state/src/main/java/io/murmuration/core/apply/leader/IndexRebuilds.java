package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.MachineRpc.SchemaReport;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.ReleaseDigests;
import io.murmuration.machine.internal.SchemaChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a group rebuilds an index by itself: it is invalid or does not match on some member, and all members
 * have the same release. That happens once until a member's release changes, because a function that is not
 * deterministic would otherwise be rebuilt for ever. Both facts are stored, so another leader decides alike.
 */
record IndexRebuilds(AppliedState<?> state, ReplicaSchema schema, SchemaReports reports) {

    /** The indices that wait for all members to have this node's release. */
    List<String> awaited(long now) {
        IndexStates indices = schema.indices();
        Set<String> broken = new TreeSet<>(indices.problems().keySet());
        broken.removeAll(indices.maintained().keySet());
        reports.stale(SchemaReport::mismatched, now).keySet().stream()
                .filter(indices.maintained()::containsKey)
                .forEach(broken::add);
        broken.removeIf(id -> schema.digests().wasRebuilt(id, reports.ownCode()));
        return List.copyOf(broken);
    }

    /** Returns the entry to append, or null. */
    @Nullable
    SchemaChange next(List<String> awaited, long now) {
        Map<String, String> stored = schema.digests().members();
        if (awaited.isEmpty() && stored.isEmpty()) {
            return null;
        }
        Map<String, String> announced = reports.digests(now);
        if (!announced.equals(stored)) {
            return ReleaseDigests.announced(announced);
        }
        // A follower's mismatch may come from a changed resource that it alone has. The others still serve that index.
        Set<String> maintained = schema.indices().maintained().keySet();
        return awaited.stream()
                .filter(id -> allHave(maintained.contains(id) ? reports.ownDigest() : reports.ownCode() + ".", stored))
                .filter(id -> !reports.anyLacks(id, now))
                .findFirst()
                .map(id -> new SchemaChange(SchemaChange.Step.REBUILD, id, reports.ownCode()))
                .orElse(null);
    }

    /** Whether the digests of all members begin like this node's, which must be known. */
    private boolean allHave(String own, Map<String, String> stored) {
        return !own.isEmpty()
                && state.members().everyone().allMatch(peer -> {
                    String digest = stored.get(peer.node());
                    return digest != null && digest.startsWith(own);
                });
    }
}
