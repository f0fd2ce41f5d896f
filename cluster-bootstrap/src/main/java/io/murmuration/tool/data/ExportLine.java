package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.machine.Keys;
import io.murmuration.tool.cli.Output;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The fields of one line of an export, which may have been edited. A wrong one causes a {@link BadField}. */
final class ExportLine {
    private static final List<String> FIELDS =
            List.of("record", "shard", "kind", "key", "table", "name", "type", "value", "meta");

    /** Keeps sums of times and indices far from an overflow. */
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4;

    private final ObjectNode fields = Output.object();
    private final String value;

    ExportLine(Map<String, String> json) {
        value = json.getOrDefault("value", "null");
        json.forEach((name, text) -> {
            if (!FIELDS.contains(name)) {
                throw new BadField(name, "An export has only the fields " + FIELDS + ".");
            } else if (!name.equals("value")) {
                fields.set(name, JsonLines.tree(name, text));
            }
        });
    }

    String value() {
        return value;
    }

    /** A name such as {@code meta.index} leads into an object. */
    JsonNode at(String name) {
        JsonNode found = fields;
        for (String step : name.split("\\.", -1)) {
            found = found.path(step);
        }
        return found;
    }

    boolean has(String name) {
        return !at(name).isMissingNode() && !at(name).isNull();
    }

    String text(String name) {
        if (!at(name).isTextual()) {
            throw new BadField(name, "It must be a string.");
        }
        return at(name).textValue();
    }

    <T> T parsed(String name, Function<String, T> parser) {
        try {
            return parser.apply(text(name));
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException invalid) {
            throw new BadField(name, "It is not valid: " + invalid.getMessage());
        }
    }

    String key(String name) {
        return parsed(name, key -> {
            Keys.requireValid(key);
            return key;
        });
    }

    long number(String name, long min, long max) {
        try {
            return CellText.whole(at(name).asText(), min, max);
        } catch (BadValue invalid) {
            throw new BadField(name, "It " + invalid.getMessage());
        }
    }

    FeedOffset offset(String name) {
        FeedOffset offset = parsed(name, FeedOffset::parse);
        if (offset.count() < 0) {
            throw new BadField(name, "It must be the offset of an event.");
        }
        return offset;
    }

    long count(String name) {
        return number(name, 0, NUMBER_MAX);
    }

    long signed(String name) {
        return number(name, -NUMBER_MAX, NUMBER_MAX);
    }

    long time(String name) {
        return parsed(name, text -> Instant.parse(text).toEpochMilli());
    }
}
