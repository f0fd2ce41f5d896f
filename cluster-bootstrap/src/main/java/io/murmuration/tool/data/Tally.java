package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.model.table.Row;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Counts the items on their way to a sink, and prints progress every few seconds. Not thread-safe. */
final class Tally implements Item.Sink {
    private static final long INTERVAL_NANOS = 3_000_000_000L;
    private final Item.Sink target;
    private final Consumer<String> progress;
    private final Map<String, long[]> counts = new LinkedHashMap<>();
    private long printedAt = System.nanoTime();

    Tally(Item.Sink target, Consumer<String> progress) {
        this.target = target;
        this.progress = progress;
    }

    @Override
    public void begin(Item.Cut cut) throws IOException {
        target.begin(cut);
    }

    @Override
    public void accept(int shard, Item item, long origin) throws IOException {
        target.accept(shard, item, origin);
        if (item instanceof Item.Dropped dropped) {
            progress.accept("Warning: " + dropped.warning());
        }
        counts.computeIfAbsent(ExportFormat.recordOf(item), any -> new long[1])[0]++;
        if (System.nanoTime() - printedAt > INTERVAL_NANOS) {
            printedAt = System.nanoTime();
            progress.accept("Records so far: " + text() + ".");
        }
    }

    @Override
    public boolean keepsOutcomes(int shard, Row row) {
        return target.keepsOutcomes(shard, row);
    }

    @Override
    public void stateWasEdited() {
        target.stateWasEdited();
    }

    void omitFeed() {
        counts.keySet().removeAll(Set.of("feed", "event", "projection"));
    }

    String text() {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(each -> String.format(Locale.ROOT, "%s (%,d)", each.getKey(), each.getValue()[0]))
                        .collect(Collectors.joining(", "));
    }

    ObjectNode json() {
        ObjectNode json = Output.object();
        counts.forEach((record, count) -> json.put(record, count[0]));
        return json;
    }
}
