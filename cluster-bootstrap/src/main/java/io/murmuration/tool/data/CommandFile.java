package io.murmuration.tool.data;

import io.murmuration.core.model.hash.Digest;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.commons.csv.CSVParser;
import org.jspecify.annotations.Nullable;

/** Reads CSV with a header, or JSON objects, as the fields of one command a line. Not thread-safe. */
final class CommandFile {
    /**
     * One line.
     *
     * @param id identifies its content, and which of the equal lines it is. Their order in the file does not matter
     * @param fields the JSON of each field, by its name in the file. A cell is a string, or null if it is empty
     */
    record Line(long number, UUID id, SortedMap<String, String> fields) {
        int chars() {
            return fields.entrySet().stream()
                    .mapToInt(
                            field -> field.getKey().length() + field.getValue().length())
                    .sum();
        }
    }

    private final InputText in;
    private final List<String> ignored;
    private final @Nullable CsvHeader header;
    private final @Nullable JsonObjects objects;
    private final @Nullable CSVParser parser;
    private final Map<UUID, Integer> occurrences = new HashMap<>();
    private long number;

    /** {@code known} has the names of the command's fields. */
    CommandFile(InputText in, List<String> known, List<String> ignored) throws IOException {
        this.in = in;
        this.ignored = ignored;
        String start = in.beginning.stripLeading();
        if (start.isEmpty() || start.startsWith("{") || start.startsWith("[")) {
            objects = new JsonObjects(in, ColumnOptions.Format.JSON, 1);
            header = null;
            parser = null;
            return;
        }
        objects = null;
        header = CsvHeader.find(
                in,
                names -> names.stream()
                        .filter(name -> ColumnOptions.lists(known, ColumnOptions.normal(name)))
                        .count());
        if (header == null) {
            throw CommandException.unusable(
                    in.file + " is neither JSON, nor CSV with a header that names any of the fields " + known
                            + ". Give murmuration sql the option --format jsonl.");
        }
        in.skipFully(header.end());
        parser = header.format().parse(in);
    }

    /** That of a CSV file, or empty. */
    String separator() {
        return header == null ? "" : String.valueOf(header.separator());
    }

    /** Whether it is a JSON array, whose end shows that it is complete. */
    boolean isArray() {
        return in.beginning.stripLeading().startsWith("[");
    }

    /** Returns null after the last line. */
    @Nullable
    Line next() throws IOException {
        Map<String, String> read;
        try {
            read = objects != null
                    ? nextObject(objects)
                    : nextRecord(Objects.requireNonNull(header), Objects.requireNonNull(parser));
            if (read == null) {
                return null;
            }
            read.forEach(in::requireWellFormed);
        } catch (BadField failure) {
            throw BadField.at(in.file, objects == null ? number : objects.line(), failure);
        }
        SortedMap<String, String> fields = new TreeMap<>(read);
        fields.keySet().removeIf(name -> ColumnOptions.lists(ignored, ColumnOptions.normal(name)));
        Digest content = new Digest();
        fields.forEach((name, json) -> content.text(name).text(json));
        UUID hash = idOf(content);
        return new Line(number, idOf(new Digest().uuid(hash).number(occurrences.merge(hash, 1, Integer::sum))), fields);
    }

    static UUID idOf(Digest digest) {
        ByteBuffer bytes = ByteBuffer.wrap(digest.finish());
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    private @Nullable Map<String, String> nextObject(JsonObjects from) throws IOException {
        String object = from.next();
        number = from.line();
        return object == null ? null : JsonLines.fieldsOf(object);
    }

    private @Nullable Map<String, String> nextRecord(CsvHeader columns, CSVParser from) {
        List<@Nullable String> cells;
        do {
            number = columns.line() + from.getCurrentLineNumber() + 1;
            in.beginRecord();
            cells = CsvHeader.next(from.iterator(), "");
        } while (cells != null && cells.stream().allMatch(cell -> cell == null || cell.isBlank()));
        if (cells == null) {
            return null;
        }
        List<String> names = columns.names();
        if (names.equals(cells)) {
            throw new BadField("", "It repeats the header. Remove it.");
        } else if (cells.size() == 1
                && CsvEntities.FOOTER.matcher(String.valueOf(cells.get(0))).matches()) {
            throw new BadField("", "It is the footer of psql. Remove it.");
        }
        Map<String, String> fields = new HashMap<>();
        for (int at = 0; at < Math.max(names.size(), cells.size()); at++) {
            String name = at < names.size() ? names.get(at) : "";
            String cell = at < cells.size() ? cells.get(at) : null;
            if (name.isEmpty() && cell != null && !cell.isBlank()) {
                throw new BadField(
                        Integer.toString(at + 1),
                        "The header has no name for this column. Quote a value that has the separator.");
            } else if (!name.isEmpty() && at >= cells.size()) {
                throw new BadField(name, "The line ends before this column.");
            } else if (PostgresText.NULL_MARKER.equals(cell)
                    || (cell != null && CsvEntities.USUAL_NULLS.contains(cell))) {
                throw new BadField(
                        name,
                        cell
                                + " may stand for a missing value. Leave the cell empty, or if it is text, use"
                                + " JSON Lines.");
            } else if (!name.isEmpty() && fields.put(name, cell == null ? "null" : JsonLines.quoted(cell)) != null) {
                throw new BadField(name, "It occurs twice.");
            }
        }
        return fields;
    }
}
