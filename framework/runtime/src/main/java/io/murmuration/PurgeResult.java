package io.murmuration;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@linkplain GroupAdmin#purge purge} that every member has finished.
 *
 * @param nodes the nodes whose disks were purged
 * @param holders what can still hold deleted data, with a sentence for the operator. It always has {@code backups}, and
 *     may have {@code events}, {@code keys}, {@code replies}, {@code pending}, {@code plugins} and {@code nodes}
 */
public record PurgeResult(List<String> nodes, Map<String, String> holders) {
    /** Copies the collections. */
    public PurgeResult {
        nodes = List.copyOf(nodes);
        holders = Collections.unmodifiableMap(new LinkedHashMap<>(holders));
    }
}
