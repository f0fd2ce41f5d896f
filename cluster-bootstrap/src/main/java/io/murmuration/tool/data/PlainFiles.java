package io.murmuration.tool.data;

import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the CSV and JSON files of one import as entities and rows. Not thread-safe. */
final class PlainFiles {
    /** An origin is the number of a file, and in the bits below that of a line. */
    private static final int LINE_BITS = 40;

    private static final Pattern ALIGNED = Pattern.compile("(SET\\R)*+( .*\\R--[-+]+\\R|-\\[ RECORD |\\+--)");

    private final List<InputFile> files;
    private final ColumnOptions options;
    private final FileOptions.Notes notes = new FileOptions.Notes();
    private final List<EntityColumns> columns = new ArrayList<>();

    PlainFiles(List<String> arguments, ColumnOptions options) {
        this.files = arguments.stream().map(InputFile::parse).toList();
        this.options = options;
    }

    boolean mayBeExport() {
        return files.size() == 1 && files.get(0).name().isEmpty();
    }

    InputText open(int file) throws IOException {
        return new InputText(files.get(file).path(), options.encoding);
    }

    String describe(long origin) {
        int file = (int) (origin >> LINE_BITS);
        return BadField.place(
                files.get(file).path(),
                origin & ((1L << LINE_BITS) - 1),
                columns.isEmpty() ? "key" : columns.get(file).keyColumn());
    }

    List<String> warnings() {
        return List.copyOf(notes.warnings);
    }

    /** The first file is already open, because a pipe can be read only once. */
    void readInto(Application application, InputText first, Item.Sink sink) throws IOException {
        for (int file = 0; file < files.size(); file++) {
            columns.add(columnsOf(application, new FileOptions(options, files, file, notes)));
        }
        for (int file = 0; file < files.size(); file++) {
            try (InputText in = file == 0 ? first : open(file)) {
                read(in, columns.get(file), sink, (long) file << LINE_BITS);
            }
        }
    }

    private static void read(InputText in, EntityColumns columns, Item.Sink sink, long origin) throws IOException {
        JsonEntities json = new JsonEntities(in, columns);
        if (ExportReader.recognizes(in)) {
            throw CommandException.unusable(in.file + " is an export. Import it alone, and without a kind.");
        } else if (in.beginning.startsWith("PGCOPY\n")) {
            throw CommandException.unusable(
                    in.file + " is in PostgreSQL's binary format, which has no names or types. " + CsvEntities.COPY);
        } else if (ALIGNED.matcher(in.beginning).lookingAt()) {
            throw CommandException.unusable(
                    in.file + " was aligned by psql, which changes values. " + CsvEntities.COPY);
        } else if (json.recognizes()) {
            json.readInto(sink, origin);
        } else {
            CsvEntities.read(in, columns, sink, origin);
        }
        columns.finish();
    }

    private static EntityColumns columnsOf(Application application, FileOptions options) {
        Kinds kinds = application.kinds();
        String name = options.file.name();
        String table = kinds.storedName(name.replace(InputFile.TABLE, ""));
        if (kinds.declares(kinds.storedName("/" + name))) {
            if (kinds.declares(table)) {
                options.warn("It is read as the kind " + name + ". For the table of that name, write " + InputFile.TABLE
                        + name + "=FILE.");
            }
            return new EntityColumns(application, kinds.named(name), "", options);
        } else if (kinds.declares(table)) {
            return new EntityColumns(application, kinds.named(new CellLayout(kinds).kindOf(table)), table, options);
        }
        throw CommandException.unusable(
                "There is no kind or table " + name + ". The first kind has no name, the others are "
                        + kinds.all().stream().skip(1).map(Kind::name).toList() + ", and the tables are "
                        + kinds.rowTypes().keySet() + ".");
    }
}
