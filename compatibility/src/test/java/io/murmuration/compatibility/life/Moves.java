package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Moves the data into new directories with the command-line tool. */
final class Moves {
    /** A backup, with what it holds and the release that wrote it. */
    record Saved(Path backup, Model model, Release release) {}

    /** Restores a backup from before the previous step, under the release from after it. */
    static final Variant RESTORE_EARLIER = new Variant("restore-earlier", Moves::restoreEarlier);

    static final List<Variant> RESTORES =
            List.of(new Variant("restore", life -> start(life, life.cluster.backup(), "")), RESTORE_EARLIER);

    static final List<Variant> IMPORTS = List.of(
            new Variant("export-and-import", life -> exportAndImport(life, life.release)),
            new Variant("import-into-migrated-release", life -> {
                life.previous = life.release;
                exportAndImport(life, life.release.with(next -> next.migrateTo(next.form + 1)));
            }),
            new Variant("import-without-migration", Moves::importWithoutMigration));

    static final List<Variant> RESHARDINGS = List.of(
            new Variant("reshard", life -> {
                Path backup = life.cluster.backup();
                life.release = resharded(life);
                start(life, backup, " --shards " + life.release.shards + life.builds.toolOptions(life.release));
            }),
            new Variant("reshard-by-import", life -> exportAndImport(life, resharded(life))));

    private Moves() {}

    static Saved save(Life life) {
        return new Saved(life.cluster.backup(), life.model.copy(), life.release);
    }

    private static void start(Life life, Path backup, String options) throws IOException {
        life.cluster.restore(backup, options);
        life.cluster.runAll(life.release);
    }

    private static void restoreEarlier(Life life) throws IOException {
        Saved saved = life.earlier;
        life.model = saved.model();
        life.release = life.release.with(next -> {
            next.shards = saved.release().shards;
            next.projection = saved.release().projection;
        });
        life.operator.expect(Advice.REBUILD_PROJECTION);
        life.operator.expectRebuildBetween(saved.release(), life.release);
        start(life, saved.backup(), "");
    }

    /** Keeps the projection's name, which the guide says to change, to get the advice. */
    private static Release resharded(Life life) {
        life.operator.expect(Advice.RENAME_PROJECTION);
        return life.release.with(next -> next.shards = 1 + (next.shards + life.random.nextInt(2)) % 3);
    }

    private static void exportAndImport(Life life, Release next) throws IOException {
        Path export = life.cluster.newPath("export.jsonl");
        life.cluster
                .admin("export --service " + Application.NAME + " --out " + export
                        + life.builds.toolOptions(life.release))
                .succeeds();
        life.release = next;
        startFrom(life, export, life.builds.toolOptions(next));
    }

    private static void startFrom(Life life, Path file, String toolOptions) throws IOException {
        Path backup = life.cluster.newPath("import");
        ToolRun.of("import " + file + " --out " + backup + toolOptions).succeeds();
        start(life, backup, "");
    }

    /** Starts again from a file of the customers alone, with a migration that the nodes see and the tool does not. */
    private static void importWithoutMigration(Life life) throws IOException {
        life.previous = life.release;
        life.release = life.release.with(next -> {
            next.migrateTo(next.form + 1);
            next.projection = "report" + life.nextNumber();
        });
        life.model = life.model.onlyCustomers();
        String line = Sources.fill("""
                {"key": "%s", %s"spent": {"${amount}": %d, "currency": "${HOME}"}}""", life.release);
        String type = life.release.structures.isEmpty() ? "" : "\"type\": \"Account\", ";
        Path file = Files.write(
                life.cluster.newPath("customers.jsonl"),
                life.model.spent.entrySet().stream()
                        .map(customer ->
                                line.formatted(customer.getKey(), type, customer.getValue() + 1000 * life.release.form))
                        .toList());
        startFrom(
                life,
                file,
                life.builds.toolOptions(life.release, Sources.of(life.release).aliases()));

        Refusal refusal = Refusal.correctedBy(
                "(?s)(?=.*Price).*migration", "(?i)repeat the import with the node's migrations", (next, advice) -> {});
        life.cluster.nodes.forEach(
                node -> eventually(() -> assertThat(refusal.on(node)).isPresent()));
        startFrom(life, file, life.builds.toolOptions(life.release));
    }
}
