package io.murmuration.actor.memory;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A node's memory, as one replica reports it.
 *
 * @param shortages the cause and the remedy for each use that refuses callers
 * @param waits whether the replica's folds or dry runs wait for other groups to release memory
 */
public record MemoryView(long bytesMax, Map<MemoryUse, Long> held, List<String> shortages, boolean waits) {

    public static final MemoryView NONE = new MemoryView(0, Map.of(), List.of(), false);

    private static final long MIB = 1 << 20;

    /** Lists the uses of at least 1 MiB, largest first. It begins with a space, or is empty if there are none. */
    public String summary() {
        String uses = held.entrySet().stream()
                .filter(use -> use.getValue() >= MIB)
                .sorted(Map.Entry.<MemoryUse, Long>comparingByValue().reversed())
                .map(use -> use.getValue() / MIB + " MiB for " + use.getKey().description)
                .collect(Collectors.joining("; "));
        return uses.isEmpty() ? "" : " Of its memory budget of " + bytesMax / MIB + " MiB, the node uses " + uses + ".";
    }
}
