package io.murmuration.tool.data;

import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.tool.backup.BackupTaker;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.sql.Database;
import io.murmuration.tool.sql.DuckDriver;
import io.murmuration.tool.sql.ResultPrinter;
import io.murmuration.tool.sql.TableFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TimeZone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration sql} command. */
@Command(
        name = "sql",
        description = "Runs a query in DuckDB's SQL on a copy of the entities, tables, timers and effects of a running"
                + " group or service, a backup, or an archive. Without a query, it lists the tables. The"
                + " default timeout for taking the copy is 30m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration sql --url URL --save shop.duckdb",
            "  murmuration sql shop.duckdb 'select count(*) from entities'",
            "  murmuration sql ARCHIVE --until 2027-01-03T14:00:00Z 'from _timers'"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SqlCommand extends BackupTaker {
    private static final String COLUMNS = "SELECT table_name AS \"table\", column_name AS \"column\", data_type AS type"
            + " FROM duckdb_columns() WHERE schema_name = 'main' AND NOT internal ORDER BY table_name, column_index";

    @Parameters(
            paramLabel = "[SOURCE] QUERY",
            arity = "0..2",
            hideParamSyntax = true,
            description =
                    "SOURCE is a backup, an archive, or a file from --save. Without it, a backup is taken from --url.")
    private List<String> arguments = List.of();

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description = "Keeps the copy for further queries. Only its owner can read it.")
    private @Nullable Path save;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "The time of an archive, as for restore. Default: latest.")
    private @Nullable String until;

    @Option(
            names = "--timeline",
            paramLabel = "ID",
            description = "The history to use if the archive has several of that time.")
    private @Nullable String timeline;

    @Option(
            names = "--partition",
            paramLabel = "NAME",
            description = "Copies only this partition. Of a running service, it reads one shard.")
    private @Nullable String partition;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "table, csv or jsonl. Only jsonl keeps every text exactly. Default: table.")
    private ResultPrinter.Format format = ResultPrinter.Format.TABLE;

    @Option(
            names = "--keep-formulas",
            description = "In CSV, puts no apostrophe before a text that a spreadsheet would take for a formula.")
    private boolean keepsFormulas;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description = "What DuckDB may use besides the heap, before it spills to disk. Default: 1GB.")
    private String memory = "1GB";

    @Option(
            names = "--driver",
            paramLabel = "JAR",
            description = "DuckDB's JDBC driver. Default: the one beside the tool's jar.")
    private @Nullable Path driver;

    @Mixin
    private DefinitionOptions definition;

    /** Whether a query has a table's name as a word. */
    static boolean names(String query, String table) {
        return Pattern.compile("(?<!\\w)" + Pattern.quote(table) + "(?!\\w)", Pattern.CASE_INSENSITIVE)
                .matcher(query)
                .find();
    }

    @Override
    public Integer call() {
        // Every query that reads data has white space.
        boolean hasSource = arguments.size() == 2
                || (arguments.size() == 1 && (arguments.get(0).matches("\\S*") || new File(arguments.get(0)).exists()));
        Path source = hasSource ? Path.of(arguments.get(0)) : null;
        String query = arguments.size() > (hasSource ? 1 : 0) ? arguments.get(arguments.size() - 1) : null;
        if (source != null && !Files.exists(source)) {
            throw CommandException.unusable(source
                    + " does not exist. Name a backup, an archive or a saved copy, and put the query in quotes.");
        }
        // The driver converts the local times within lists and structs in the JVM's zone, where some may not exist.
        TimeZone zone = TimeZone.getDefault();
        try {
            return Failures.explained("", () -> run(source, query));
        } finally {
            TimeZone.setDefault(zone);
        }
    }

    private int run(@Nullable Path source, @Nullable String query) throws IOException {
        boolean isSaved = source != null && Database.isOne(source);
        if ((until != null || timeline != null) && (source == null || !Archive.isArchive(source))) {
            throw CommandException.unusable("--until and --timeline need an archive as the source.");
        } else if (isSaved && (save != null || partition != null || definition.isGiven())) {
            throw CommandException.unusable(
                    source + " is a saved copy. --save, --partition and --definition apply when one is made.");
        } else if (save != null && Files.exists(save, LinkOption.NOFOLLOW_LINKS) && !Database.isOne(save)) {
            throw CommandException.unusable(
                    "--save would replace " + save + ", which is not a saved copy. Name another file.");
        }
        Driver duck = DuckDriver.load(driver);
        try (Staging staging = save == null ? Staging.temporary() : Staging.beside(save)) {
            Path scratch = staging.directory();
            Path file = isSaved ? Objects.requireNonNull(source) : scratch.resolve("copy.duckdb");
            if (save != null && Files.exists(save)) {
                new Database(duck, save, scratch, memory).requireOwn();
            }
            if (!isSaved) {
                boolean values = query == null || Database.mayReadValues(duck, query) || save != null;
                copy(
                        source,
                        new BackupTables.Selection(partition, save == null ? query : null, values),
                        staging,
                        new Database(duck, file, scratch, memory));
            }
            if (save != null) {
                Staging.restrict(file, "rw-------");
                staging.publish(file, save);
                file = save;
            }
            TimeZone.setDefault(TimeZone.getTimeZone(ZoneOffset.UTC));
            ResultPrinter printer = new ResultPrinter(
                    output.isJson() ? ResultPrinter.Format.JSON : format, keepsFormulas, output.writer());
            new Database(duck, file, scratch, memory)
                    .query(query == null ? COLUMNS : query, origin -> describe(origin, query), printer);
            if (printer.changed() > 0) {
                output.progress("Warning: " + printer.changed()
                        + " texts were changed, because they have control characters or look like"
                        + " formulas. For exact values, such as the input of send, use --format jsonl.");
            }
            return ExitCodes.FINE;
        } catch (SQLException failure) {
            List<String> lines = String.valueOf(failure.getMessage())
                    .replaceFirst("(?s)^Invalid Input Error: Attempting to execute an unsuccessful.*?\\nError: ", "")
                    // DuckDB suggests its own system tables, and a temporary copy has only those of the query.
                    .replaceFirst(
                            "^(Catalog Error: Table with name .* does not exist!)(\\s*Did you mean .*)?",
                            "$1 The first kind is called entities. Leave out the query to list all tables.")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            throw CommandException.unusable(String.join(
                    " ",
                    lines.stream()
                            .takeWhile(line -> !line.startsWith("LINE "))
                            .map(String::strip)
                            .toList()));
        }
    }

    private void copy(@Nullable Path source, BackupTables.Selection selection, Staging staging, Database database)
            throws IOException, SQLException {
        try (Application application = definition.isGiven() ? definition.load() : null) {
            List<String> notes = new ArrayList<>();
            Path taken = staging.directory().resolve("backup");
            if (source == null) {
                output.progress("Taking a backup.");
                if (partition == null) {
                    takeInto(taken);
                } else {
                    takePartitionInto(partition, taken);
                }
            } else if (Archive.isArchive(source)) {
                notes.addAll(cut(source, taken, staging));
            }
            CheckedBackup backup =
                    CheckedBackup.of(Files.exists(taken) ? taken : Objects.requireNonNull(source), output::progress);
            if (application != null) {
                SqlDates.chooseTimeZone(application);
            }
            try (BackupTables tables =
                    new BackupTables(backup, application, selection, staging.directory(), output::progress)) {
                Collection<TableFile> written = tables.write();
                String whole = backup.layout().describe();
                database.create(
                        partition == null ? whole : "partition " + partition + " of " + whole,
                        backup.taken(),
                        notes,
                        written,
                        save != null);
            }
        }
    }

    /** Writes the backup of an archive's time, and returns its warnings. */
    private List<String> cut(Path archive, Path target, Staging staging) throws IOException {
        RestoreTarget time = RestoreTarget.parse(Objects.requireNonNullElse(until, "latest"));
        try (ArchiveReader reader = new ArchiveReader(archive, staging.directory(), output::progress)) {
            return reader.avoidingDamage(() -> {
                staging.clear();
                Cut cut = time.cutIn(reader.archive, timeline);
                new CutBackup(reader, cut, null, false).writeTo(target);
                return time.warnings(reader.archive, cut);
            });
        }
    }

    private void describe(Database.Origin origin, @Nullable String query) {
        Duration age = Duration.between(origin.taken(), Instant.now());
        String ago = age.toHours() >= 48
                ? age.toDays() + " days"
                : age.toMinutes() >= 120
                        ? age.toHours() + " hours"
                        : age.toSeconds() >= 120 ? age.toMinutes() + " minutes" : Math.max(0, age.toSeconds()) + " s";
        output.progress("The data is that of " + origin.description() + " at " + ArchiveTimes.format(origin.taken())
                + ", " + ago + " ago.");
        origin.notes().stream()
                .filter(note -> query == null || note.table().isEmpty() || names(query, note.table()))
                .forEach(note -> output.progress("Warning: " + note.text()));
    }
}
