package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Moves the data into new directories with the command-line tool. */
final class Moves {
    /** A backup, with what it holds and the release that wrote it. */
    record Saved(Path backup, Model model, Release release) {}

    /** Restores a backup from before the previous step, under the release from after it. */
    static final Variant RESTORE_EARLIER = new Variant("restore-earlier", Moves::restoreEarlier);

    static final List<Variant> RESTORES = Stream.concat(
                    Stream.of(new Variant("restore", life -> start(life, life.cluster.backup(), "")), RESTORE_EARLIER),
                    TimeRestores.ALL.stream())
            .toList();

    static final List<Variant> IMPORTS = List.of(
            new Variant("export-and-import", life -> exportAndImport(life, life.release)),
            new Variant("import-into-migrated-release", life -> {
                life.previous = life.release;
                exportAndImport(life, life.release.with(next -> next.migrateTo(next.form + 1)));
            }),
            new Variant("import-without-migration", Moves::importWithoutMigration),
            new Variant("rehearse-and-import-csv", Moves::rehearseAndImport));

    static final List<Variant> RESHARDINGS =
            List.of(new Variant("reshard", Moves::reshard), new Variant("reshard-by-import", Moves::reshardByImport));

    private Moves() {}

    /** The backup records that the history has all its events, which a later import makes impossible to tell. */
    static Saved save(Life life) {
        life.operator.awaitProjections();
        return new Saved(life.cluster.backup(), life.model.copy(), life.release);
    }

    /** The projections reach their database late, and must not claim meanwhile what only the backup says. */
    static void start(Life life, Path backup, String options) throws IOException {
        life.cluster.restore(backup, options);
        life.targets.database.suspend();
        life.cluster.runAll(life.release);
        life.operator.awaitVersion();
        life.checks.projections(life.anyNode());
        life.targets.database.resume();
    }

    /** Starts from data whose history is not that of the targets. */
    static void startOver(Life life, Path backup, Model model) throws IOException {
        life.model = model;
        life.operator.expect(Advice.REBUILD_REPORT);
        life.operator.expect(Advice.RESUME_HISTORY);
        start(life, backup, "");
        // One shard publishes before the operator acts, and the others stay at the offset where they began.
        life.callers.place(life.callers.sale("m0"));
    }

    /** A backup from before a resharding needs the shards and the projections of that time. */
    private static void restoreEarlier(Life life) throws IOException {
        Saved saved = life.earlier;
        if (life.followsUndo) {
            // The backup is newer than the deployed release, which may be unable to read it.
            life.previous = life.release;
            life.release = saved.release();
        }
        life.release = life.release.with(next -> {
            next.shards = saved.release().shards;
            next.projections = saved.release().projections;
        });
        life.operator.expectRebuildBetween(saved.release(), life.release);
        startOver(life, saved.backup(), saved.model());
    }

    private static void reshard(Life life) throws IOException {
        Release next = resharded(life);
        String options = " --shards " + next.shards + life.builds.toolOptions(next);
        Cluster cluster = life.cluster;
        fallBehind(life);
        catchUp(life, cluster.restore(cluster.backup(), options, life.anyNode(), cluster.newPath("refused")));
        life.release = next;
        start(life, cluster.backup(), options);
    }

    private static void reshardByImport(Life life) throws IOException {
        Release next = resharded(life);
        fallBehind(life);
        catchUp(life, runImport(export(life) + life.builds.toolOptions(next), life.cluster.newPath("refused")));
        exportAndImport(life, next);
    }

    /** Keeps the projections' names, which the guide says to change, to get the advice. */
    private static Release resharded(Life life) {
        life.operator.expect(Advice.RENAME_PROJECTIONS);
        return life.release.with(next -> next.shards = 1 + (next.shards + life.random.nextInt(2)) % 3);
    }

    private static void fallBehind(Life life) {
        life.targets.database.suspend();
        life.callers.place(life.callers.sale("m0"));
    }

    /** The new feeds start empty, so a resharding must be refused while the history lacks an event. */
    private static void catchUp(Life life, ToolRun resharding) {
        resharding.exitsWith(2);
        assertThat(resharding.printed()).contains(life.release.history(), "Let it catch up");
        life.targets.database.resume();
        life.operator.awaitProjections();
    }

    private static void exportAndImport(Life life, Release next) throws IOException {
        Path backup = imported(life, export(life) + life.builds.toolOptions(next));
        life.release = next;
        start(life, backup, "");
    }

    private static Path export(Life life) throws IOException {
        Path export = life.cluster.newPath("export.jsonl");
        life.cluster
                .admin("export --service " + Application.NAME + " --out " + export
                        + life.builds.toolOptions(life.release))
                .succeeds();
        return export;
    }

    private static Path imported(Life life, String arguments) {
        Path backup = life.cluster.newPath("import");
        runImport(arguments, backup).succeeds();
        return backup;
    }

    private static ToolRun runImport(String arguments, Path backup) {
        return ToolRun.of("import " + arguments + " --out " + backup);
    }

    /** The running service stands for the source, which changes between the two copies. Both feed the same targets. */
    private static void rehearseAndImport(Life life) throws IOException {
        Saved rehearsal = importCsv(life);
        life.callers.write();
        Saved real = importCsv(life);
        startOver(life, rehearsal.backup(), rehearsal.model());
        life.operator.settle();
        startOver(life, real.backup(), real.model());
    }

    private static Saved importCsv(Life life) throws IOException {
        Path backup = imported(life, CsvFiles.of(life) + life.builds.toolOptions(life.release));
        return new Saved(backup, life.model.onlyCustomersAndOrders(), life.release);
    }

    /** Starts again from a file of the customers alone, with a migration that the nodes see and the tool does not. */
    private static void importWithoutMigration(Life life) throws IOException {
        life.previous = life.release;
        life.release = life.release.with(next -> next.migrateTo(next.form + 1));
        Release release = life.release;
        String type = release.structures.isEmpty() ? "" : "\"type\": \"Account\", ";
        List<String> lines = new ArrayList<>();
        life.model.spent.forEach((customer, spent) -> lines.add("{\"key\": \"%s\", %s\"spent\": %s}"
                .formatted(customer, type, Sources.json(new Application.Money(spent, 0, 0), release))));
        Path file = Files.write(life.cluster.newPath("customers.jsonl"), lines);
        String withoutMigration =
                life.builds.toolOptions(release, Sources.of(release).aliases());
        life.cluster.restore(imported(life, file + withoutMigration), "");
        life.cluster.runAll(release);

        Refusal refusal = Refusal.correctedBy(
                "(?s)(?=.*Price).*migration", "(?i)repeat the import with the node's migrations", (next, advice) -> {});
        life.cluster.nodes.forEach(
                node -> eventually(() -> assertThat(refusal.on(node)).isPresent()));
        startOver(life, imported(life, file + life.builds.toolOptions(release)), life.model.onlyCustomers());
    }
}
