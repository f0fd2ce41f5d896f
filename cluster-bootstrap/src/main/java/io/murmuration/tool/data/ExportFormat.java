package io.murmuration.tool.data;

import io.murmuration.codec.ValueJson;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/** The names that {@link ExportWriter} and {@link ExportReader} share. An export is a stored format. */
final class ExportFormat {
    static final String TYPE = "murmuration-export";
    static final int VERSION = 1;

    private static final Map<Class<?>, String> RECORDS = Map.of(
            Item.State.class,
            "state",
            Item.Cell.class,
            "entity",
            Item.Awaited.class,
            "awaited",
            Item.Timer.class,
            "timer",
            Item.Effect.class,
            "effect",
            Item.Key.class,
            "idempotency",
            Item.FeedStart.class,
            "feed",
            Item.Event.class,
            "event",
            Item.Projection.class,
            "projection",
            Item.Dropped.class,
            "dropped");

    private ExportFormat() {}

    static String recordOf(Item item) {
        return item instanceof Item.Cell cell && !cell.table().isEmpty()
                ? "row"
                : Objects.requireNonNull(RECORDS.get(item.getClass()));
    }

    /** Identifies a value's JSON, whatever its spaces and escapes. */
    static String checksumOf(String json) {
        CRC32C checksum = new CRC32C();
        checksum.update(ValueJson.bytesOf(JsonLines.tree("value", json)));
        return Long.toHexString(checksum.getValue());
    }
}
