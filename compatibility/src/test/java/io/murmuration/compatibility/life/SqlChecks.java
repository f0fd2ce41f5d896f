package io.murmuration.compatibility.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.tool.SqlCopy;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Compares what {@code murmuration sql} shows with the model, and with an export. */
final class SqlChecks {
    private SqlChecks() {}

    /** It reads the archive, because a backup would take a snapshot, and so shorten the logs of later steps. */
    static void compare(Life life) throws IOException {
        life.archiving.awaitRestorable(Instant.now());
        // After an import or the restore of an older backup, the newest timeline does not continue the others.
        List<Path> timelines = ArchivePaths.timelines(life.archiving.directory);
        String timeline = " --timeline "
                + timelines.get(timelines.size() - 1).getFileName().toString().replace("timeline-", "");
        Path backup = life.cluster.newPath("cut");
        ToolRun.of("restore " + life.archiving.directory + timeline + " --until latest --out " + backup)
                .succeeds();
        String classes = life.builds.toolOptions(life.release);
        Path export = life.cluster.newPath("export.jsonl");
        ToolRun.of("export " + backup + " --out " + export + classes).succeeds();

        SqlCopy withClasses = new SqlCopy(life.cluster.newPath("classes.duckdb"));
        ToolRun.of("sql " + backup + " --save " + withClasses.file() + classes).succeeds();
        withClasses.requireEqualTo(export);
        requireModel(life, withClasses, true);

        SqlCopy without = new SqlCopy(life.cluster.newPath("bare.duckdb"));
        ToolRun saved = ToolRun.of("sql " + life.archiving.directory + timeline + " --save " + without.file());
        saved.succeeds();
        boolean hasOldForms = saved.printed().contains("has values in a form that a migration changes");
        // After a rollback to the first of two steps, the other form is the later one.
        boolean migrates = life.release.form > 1 || life.release.readsUpTo > 1;
        assertThat(!hasOldForms || migrates).as(saved.printed()).isTrue();
        requireModel(life, without, !hasOldForms);
    }

    private static void requireModel(Life life, SqlCopy copy, boolean hasColumns) {
        Model model = life.model;
        String orders = '"' + life.release.orders.stored() + '"';
        // Each form of a price has another name for its amount, and adds 1,000 to it.
        String cents = hasColumns ? "price.amount%1$d - 1000 * %1$d".formatted(life.release.form) : "0";
        assertThat(copy.lines("select _key, _row, %s, %s from %s"
                        .formatted(hasColumns ? "mail" : "_value->>'mail'", cents, orders)))
                .containsExactlyInAnyOrderElementsOf(model.orders.values().stream()
                        .map(sale -> String.join(
                                " ",
                                sale.customer(),
                                sale.id(),
                                sale.mail(),
                                "" + (hasColumns ? sale.price().cents() : 0)))
                        .toList());
        assertThat(copy.lines("select name from _timers where wall_clock and due = '" + Application.LATE + "'"))
                .containsExactlyInAnyOrderElementsOf(model.lateTimers());
    }
}
