package io.murmuration.tool.data;

import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.core.model.Codec;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads JSON Lines with one entity a line. */
final class JsonEntities {
    private JsonEntities() {}

    static boolean recognizes(InputText in) {
        return Pattern.compile("\\s*(\\[\\s*)?\\{").matcher(in.beginning).lookingAt();
    }

    /** An entity's origin is its line, added to the file's. */
    static void read(InputText in, EntityColumns columns, Item.Sink sink, long origin) throws IOException {
        JsonLines lines = new JsonLines(in);
        try {
            for (Map<String, String> fields = lines.next(); fields != null; fields = lines.next()) {
                Line line = new Line(List.copyOf(fields.keySet()), List.copyOf(fields.values()));
                sink.accept(Item.NO_SHARD, columns.entityOf(line.names(), line), origin + lines.number());
            }
        } catch (BadField | CommandException | Codec.CodecException failure) {
            throw BadField.at(in.file, lines.number(), failure);
        }
    }

    private record Line(List<String> names, List<String> values) implements EntityColumns.Line {
        @Override
        public boolean isTyped() {
            return true;
        }

        @Override
        public boolean isEmpty(int column) {
            return values.get(column).equals("null");
        }

        @Override
        public String text(int column) {
            String json = values.get(column);
            try {
                return json.startsWith("\"")
                        ? JsonLines.tree(names.get(column), json).asText()
                        : CellText.whole(json).toString();
            } catch (BadValue invalid) {
                throw new BadField(
                        names.get(column), "It must be a string or a whole number, but " + invalid.getMessage());
            }
        }

        @Override
        public @Nullable String json(int column, EntityFields.Field field) {
            return isEmpty(column) ? null : values.get(column);
        }
    }
}
