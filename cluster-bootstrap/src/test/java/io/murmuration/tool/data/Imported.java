package io.murmuration.tool.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** What plain files contain. The key of a row follows that of its entity and a slash. */
record Imported(Map<String, Object> values, List<String> warnings) implements Item.Sink {
    static Imported from(Application application, ColumnOptions options, String... arguments) throws IOException {
        Imported imported = new Imported(new HashMap<>(), new ArrayList<>());
        PlainFiles files = new PlainFiles(List.of(arguments), options);
        files.readInto(application, files.open(0), imported);
        imported.warnings.addAll(files.warnings());
        return imported;
    }

    static ColumnOptions options(String line) {
        return line.isEmpty()
                ? new ColumnOptions()
                : CommandLine.populateCommand(new ColumnOptions(), line.split(" ", -1));
    }

    @Override
    public void begin(Item.Cut cut) {}

    @Override
    public void accept(int shard, Item item, long origin) {
        Item.Cell cell = (Item.Cell) item;
        values.put(cell.owner().key() + (cell.row().isEmpty() ? "" : "/" + cell.row()), cell.value());
    }
}
