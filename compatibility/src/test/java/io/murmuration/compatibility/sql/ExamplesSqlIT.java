package io.murmuration.compatibility.sql;

import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.life.Builds;
import io.murmuration.compatibility.life.Hosts;
import io.murmuration.data.archive.Archive;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.SqlCopy;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code sql} shows the shop and the ledger as their models and their exports do, whatever has happened to the data.
 */
@Tag("slow")
final class ExamplesSqlIT {
    private static final String SETTINGS = "murmuration.admin.commands = [\"*\"]\n";

    @TempDir
    Path directory;

    private Example example;
    private Hosts hosts;
    private Builds builds;
    private MurmurationNode node;
    private Path classes;
    private int files;

    @AfterEach
    void close() throws IOException {
        stop();
        builds.close();
    }

    @ParameterizedTest
    @CsvSource({"shop,heap", "shop,disk", "ledger,heap", "ledger,disk"})
    void equalsTheModelAndTheExport(String name, String storage) throws Exception {
        example = name.equals("shop") ? new ShopExample() : new LedgerExample();
        hosts = new Hosts(directory.resolve("token"), 1, storage);
        builds = new Builds(directory);
        Path data = newPath();
        build(false, 4);
        start(data, "");
        example.fill(this::send);
        check();

        stop();
        build(true, 4);
        start(data, "");
        example.upgradeModel();
        example.deleteFromModel(example.forget(0, this::send));
        check();
        eventually(() -> {
            ToolRun bare = hosts.admin("sql");
            bare.succeeds();
            assertThat(bare.printed())
                    .contains(
                            "The table " + example.migrated.table() + " has values in a form that a migration changes")
                    .doesNotContainPattern("(?m)^" + example.dropped + " ");
        });

        Path backup = newPath();
        hosts.admin("backup --service " + name + " --out " + backup).succeeds();
        build(true, 3);
        restart(backup, " --shards 3" + definition());
        example.deleteFromModel(example.forget(1, this::send));
        check();

        undoAMistake();
        check();
    }

    private void undoAMistake() throws Exception {
        Path archive = newPath();
        Path before = newPath();
        Thread archiver = new Thread(
                () -> hosts.admin("backup --follow --interval 1s --service " + example.name + " --out " + archive));
        archiver.start();
        try {
            awaitRestorable(archive, Instant.now());
            Instant time = Instant.now();
            awaitRestorable(archive, time.plusSeconds(2));
            example.forget(2, this::send);
            awaitRestorable(archive, Instant.now());

            SqlCopy earlier = new SqlCopy(newPath());
            ToolRun.of("sql " + archive + " --until " + time + " --save " + earlier.file() + definition())
                    .succeeds();
            requireModel(earlier);
            hosts.admin("undo " + archive + " --until " + time + " --out " + before)
                    .succeeds();
        } finally {
            archiver.interrupt();
            archiver.join();
        }
        restart(before, "");
    }

    private static void awaitRestorable(Path archive, Instant time) {
        eventually(() -> assertThat(Archive.isArchive(archive)
                        && Archive.read(archive, progress -> {}).intervals().stream()
                                .anyMatch(interval -> !interval.until().isBefore(time)))
                .isTrue());
    }

    private void check() throws IOException {
        SqlCopy live = new SqlCopy(newPath());
        eventually(() -> {
            hosts.admin("sql --save " + live.file() + definition()).succeeds();
            assertThat(live.lines("select _type from _effects")).isEmpty();
        });
        requireModel(live);
        Path export = newPath();
        hosts.admin("export --out " + export + definition()).succeeds();
        live.requireEqualTo(export);
    }

    private void requireModel(SqlCopy copy) {
        assertThat(copy.lines("select table_name from duckdb_tables()").contains(example.dropped))
                .isEqualTo(example.columns.containsKey(example.dropped));
        example.columns.forEach((table, columns) -> assertThat(copy.lines("select " + columns + " from " + table))
                .as(table)
                .containsExactlyInAnyOrderElementsOf(example.rows.get(table)));
    }

    /** It waits for the commands between entities that the lines have caused. */
    private List<String> send(String type, String header, List<String> lines) throws IOException {
        Path file = Files.writeString(newPath(), header + "\n" + String.join("\n", lines) + "\n");
        Path results = newPath();
        hosts.admin("send " + type + " " + file + " --run r" + files + " --results " + results)
                .succeeds();
        String[] replies = new String[lines.size()];
        for (String line : Files.readAllLines(results)) {
            JsonNode result = new ObjectMapper().readTree(line);
            if (result.has("outcome")) {
                replies[result.path("position").asInt()] = result.path("reply").asText();
            }
        }
        SqlCopy copy = new SqlCopy(newPath());
        eventually(() -> {
            hosts.admin("sql --save " + copy.file()).succeeds();
            assertThat(copy.lines("select _type from _effects")).isEmpty();
            assertThat(
                            type.equals("Place")
                                    ? copy.lines("select _row from orders where status = 'RESERVING'")
                                    : List.of())
                    .isEmpty();
        });
        return List.of(replies);
    }

    private void build(boolean edited, int shards) throws IOException {
        classes = builds.compile(example.sources(edited, shards));
        Files.writeString(classes.resolve("application.conf"), SETTINGS + (edited ? example.migration() : ""));
    }

    private String definition() {
        return " --class-path " + classes + " --definition " + example.mainClass + ".service";
    }

    private void restart(Path backup, String options) throws Exception {
        stop();
        Path data = newPath();
        ToolRun.of("restore " + backup + options + " --data-dir " + data + " --node n1 --members n1")
                .succeeds();
        start(data, "murmuration.bootstrap-mode = never\n");
    }

    private void start(Path data, String settings) throws Exception {
        ClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
        node = hosts.all()
                .get(0)
                .launch(loader, settings + Files.readString(classes.resolve("application.conf")), data);
        join(node.start((ShardedGroup<?>)
                        loader.loadClass(example.mainClass).getMethod("service").invoke(null))
                .ready());
    }

    private void stop() {
        if (node != null) {
            join(node.stop());
            node = null;
        }
    }

    private Path newPath() {
        return directory.resolve("file" + ++files);
    }
}
