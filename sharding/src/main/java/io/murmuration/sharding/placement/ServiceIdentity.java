package io.murmuration.sharding.placement;

import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardedGroup;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a service's definition that is fixed at its creation.
 *
 * @param keyHash the version of the hash, plus 1,000 times any partition separator. Releases without partitions compare
 *     it too, whereas they would not know a further component
 */
public record ServiceIdentity(int shards, int replicationFactor, int keyHash) {
    private static final int VERSIONS = 1_000;

    /** The identity of a service that this release creates. */
    public static ServiceIdentity of(int shards, int replicationFactor, Partitions partitions) {
        return new ServiceIdentity(
                shards, replicationFactor, ShardedGroup.KEY_HASH_VERSION + VERSIONS * partitions.separator());
    }

    /** The partition rule. */
    public Partitions partitions() {
        return new Partitions((char) (keyHash / VERSIONS));
    }

    /** {@return why a node with this identity is refused by a service that was created with another} */
    public String mismatch(ServiceIdentity created) {
        List<String> differences = new ArrayList<>();
        differ(differences, "the number of shards", shards, created.shards);
        differ(differences, "the replication factor", replicationFactor, created.replicationFactor);
        differ(differences, "the key hash version", keyHash % VERSIONS, created.keyHash % VERSIONS);
        if (!partitions().equals(created.partitions())) {
            differences.add("the machine has " + partitions() + " on this node, but the service was created with "
                    + created.partitions());
            return String.join("; ", differences) + ". Restart this node with the service's values. To change them,"
                    + " take a backup, and rebuild it with murmuration restore --shards " + shards
                    + " and the new release's --definition.";
        }
        return String.join("; ", differences) + ". These are fixed when a service is created. Restart this node with"
                + " the service's values, or create a service with another name.";
    }

    private static void differ(List<String> differences, String what, int here, int created) {
        if (here != created) {
            differences.add(what + " is " + here + " on this node, but the service was created with " + created);
        }
    }
}
