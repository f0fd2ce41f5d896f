package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.EntityPlacement;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tells the shard that an entity really had from one that was copied into an added line. Where the key does not
 * determine the shard, an export vouches for the pair with a checksum. Not thread-safe.
 */
final class ExportedShards {
    private static final Set<String> OWNED = Set.of("entity", "row", "awaited", "timer", "effect", "idempotency");

    private final @Nullable ShardedGroup<?> service;
    private final Layout layout;
    private final boolean declared;

    /** Whether only the lines' shards can reveal own routing, because neither the definition nor the export tells. */
    private boolean onlyEvidence;

    /** Only for own routing in an export without checksums, such as one from 0.4.0. */
    private @Nullable EntityPlacement unmarked;

    ExportedShards(Application application, Layout layout) {
        service = application.hasEntities() && layout.isSharded() && !application.needsOneGroup()
                ? application.service(layout)
                : null;
        this.layout = layout;
        Layout own = application.layout();
        declared = own != null && own.isSharded();
    }

    void markSource(ObjectNode meta) {
        if (service != null) {
            meta.put("ownRouting", !service.routesByEntityKey());
        }
    }

    void mark(int shard, ObjectNode line, ObjectNode meta) {
        String key = line.path("key").asText();
        if (service != null && line.has("kind") && (!service.routesByEntityKey() || service.shardOf(key) != shard)) {
            meta.put("placed", checksumOf(shard, key));
        }
    }

    void readSource(ExportLine source) {
        onlyEvidence = service != null && !declared && !source.has("meta.ownRouting");
        if (service != null
                && !service.routesByEntityKey()
                && !source.at("meta.ownRouting").asBoolean()) {
            unmarked = new EntityPlacement(service, layout.groups(), layout.partitions(), false);
        }
    }

    /** The shard of a line, or {@link Item#NO_SHARD} if only its key can tell. */
    int of(ExportLine line, Item item) {
        if (item instanceof Item.Cell
                && !(line.has("shard") && (onlyEvidence || unmarked != null || line.has("meta.placed")))) {
            return Item.NO_SHARD;
        }
        int shard = (int) line.number("shard", 0, layout.groups() - 1L);
        if (service == null || !OWNED.contains(line.text("record")) || !line.has("key")) {
            return shard;
        }
        String key = line.text("key");
        boolean trusted = onlyEvidence
                || line.at("meta.placed").asText().equals(checksumOf(shard, key))
                || (unmarked != null
                        && unmarked.shardOf(key, Item.NO_SHARD, true).isEmpty());
        return trusted ? shard : Item.NO_SHARD;
    }

    private static String checksumOf(int shard, String key) {
        CRC32C checksum = new CRC32C();
        checksum.update((shard + " " + key).getBytes(UTF_8));
        return Long.toHexString(checksum.getValue());
    }
}
