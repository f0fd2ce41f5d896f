package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Restores from the archive. The tool replays all steps since the last move, without the classes of any release. */
final class TimeRestores {
    /** A restorable time, with the model and the releases of that time. */
    record Moment(Instant time, Model model, Release release, Release previous) {}

    /** Returns to the time and the release before the previous step, even if no rollback could. */
    static final Variant UNDO_STEP = new Variant("undo-step", TimeRestores::undoStep);

    static final List<Variant> ALL = List.of(
            new Variant("undo-command", TimeRestores::undoCommand),
            UNDO_STEP,
            new Variant("restore-latest", TimeRestores::restoreLatest));

    private TimeRestores() {}

    /** The next step may end the timeline. {@link Moves#save} says why this waits for the projections. */
    static Moment remember(Life life) {
        life.operator.awaitProjections();
        Moment moment = new Moment(betweenCommands(), life.model.copy(), life.release, life.previous);
        life.archiving.awaitRestorable(moment.time());
        return moment;
    }

    private static void undoStep(Life life) throws IOException {
        Moment moment = life.beforePreviousStep;
        Path backup = backupUntil(life, moment.time().toString());
        life.release = moment.release();
        life.previous = moment.previous();
        Moves.startOver(life, backup, moment.model());
    }

    /** Asks for the time before a command, at which the requests and timers of the step's writes may be pending. */
    private static void undoCommand(Life life) throws IOException {
        Instant from = betweenCommands();
        Model before = life.model.copy();
        Application.Sale mistake = life.callers.sale("m0");
        life.callers.place(mistake);
        life.callers.write();
        life.operator.awaitProjections();
        life.archiving.awaitRestorable(Instant.now());

        ToolRun history = ToolRun.of("entity history " + mistake.customer() + " --from " + from + " --archive "
                + life.archiving.directory + life.builds.toolOptions(life.release));
        history.succeeds();
        Matcher advice = Pattern.compile("(?s)Place [^\\n]*" + mistake.id() + ".*?undo with --until (\\S+)")
                .matcher(history.printed());
        assertThat(advice.find()).as(history.printed()).isTrue();
        assertThat(history.printed()).doesNotContain("cannot read");

        Moves.startOver(life, backupUntil(life, advice.group(1)), before);
    }

    /** Nothing is lost, so the projections must continue without a remedy. */
    private static void restoreLatest(Life life) throws IOException {
        life.archiving.awaitRestorable(Instant.now());
        Moves.start(life, backupUntil(life, "latest"), "");
    }

    private static Path backupUntil(Life life, String time) throws IOException {
        life.archiving.keepUp();
        Path backup = life.cluster.newPath("backup");
        ToolRun restore = ToolRun.of("restore " + life.archiving.directory + " --until " + time + " --out " + backup);
        restore.succeeds();
        life.log(restore.printed());
        return backup;
    }

    /** Returns a time that no acknowledged command is after, and that each later one is after. */
    private static Instant betweenCommands() {
        long millis = System.currentTimeMillis();
        eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(millis));
        return Instant.ofEpochMilli(millis);
    }
}
