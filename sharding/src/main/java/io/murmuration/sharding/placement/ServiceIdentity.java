package io.murmuration.sharding.placement;

import java.util.ArrayList;
import java.util.List;

/** The part of a service's definition that is fixed at its creation. */
public record ServiceIdentity(int shards, int replicationFactor, int keyHash) {
    /** {@return why a node with this identity is refused by a service that was created with another} */
    public String mismatch(ServiceIdentity created) {
        List<String> differences = new ArrayList<>();
        differ(differences, "the number of shards", shards, created.shards);
        differ(differences, "the replication factor", replicationFactor, created.replicationFactor);
        differ(differences, "the key hash version", keyHash, created.keyHash);
        return String.join("; ", differences) + ". These are fixed when a service is created. Restart this node with"
                + " the service's values, or create a service with another name.";
    }

    private static void differ(List<String> differences, String what, int here, int created) {
        if (here != created) {
            differences.add(what + " is " + here + " on this node, but the service was created with " + created);
        }
    }
}
