package io.murmuration.compatibility.life.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.tool.ToolRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What {@code murmuration check-release} has printed, as its reader understands it. */
record Report(int exitCode, String printed) {
    /** The steps that a rollout of this test takes in any case, or that {@link Trial} takes when it reads them. */
    private static final Pattern ROUTINE = Pattern.compile("(?i)Test that (the migration|it) converts"
            + "|supportedForwardVersion|stop (using|writing to) it|rebuild-index|harmless if their command is retired"
            + "|Deploy the new type to its consumers first");

    private static final Pattern UNDO =
            Pattern.compile("\\b([Kk]eep|Undo|[Rr]estore) (the|its|their|that|it)\\b|Declare the stored type again");
    private static final Pattern REBUILD = Pattern.compile("murmuration (rebuild-index [\\w.]*\\w)");

    static Report of(Path backup, Path classes, String mainClass) {
        ToolRun run = ToolRun.of(
                "check-release " + backup + " --class-path " + classes + " --definition " + mainClass + ".definition");
        Report report = new Report(run.exitCode(), run.printed());
        assertThat(run.exitCode()).as(run.printed()).isIn(0, 1, 6);
        assertThat(report.problems().isEmpty()).as(run.printed()).isEqualTo(report.isSafe());
        assertThat(report.lines("rollback (possible|not possible|unknown)"))
                .as(run.printed())
                .hasSize(1);
        return report;
    }

    boolean isSafe() {
        return exitCode == 0;
    }

    boolean allowsRollback() {
        return !lines("rollback possible").isEmpty();
    }

    boolean findsUnreadableValues() {
        return !lines("breaking: This release cannot read").isEmpty();
    }

    boolean advises(Pattern remedy) {
        return problems().stream().anyMatch(remedy.asPredicate());
    }

    boolean advisesUndo() {
        return advises(UNDO);
    }

    /**
     * Whether nothing is breaking, and the test knows how to take every step.
     *
     * @param keepsInitial whether the initial entity means the same, even if it has another form
     */
    boolean allowsRollout(boolean keepsInitial) {
        Predicate<String> harmless = line -> keepsInitial && line.contains("only if all such entities should change");
        return exitCode != 1
                && problems().stream().allMatch(ROUTINE.asPredicate().or(harmless));
    }

    /** The command that it asks for after the rollout. */
    Optional<String> rebuild() {
        return REBUILD.matcher(printed).results().findFirst().map(found -> found.group(1));
    }

    private List<String> problems() {
        return lines("breaking|needs a step");
    }

    private List<String> lines(String beginning) {
        return printed.lines()
                .filter(Pattern.compile("^(" + beginning + ")").asPredicate())
                .toList();
    }
}
