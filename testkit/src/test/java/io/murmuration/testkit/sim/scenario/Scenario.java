package io.murmuration.testkit.sim.scenario;

import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a scenario script. Commands start at the beginning of a line and are followed by their recorded output, which is
 * indented; comments start with {@code #}. The result is the same text with the current output, so a change of behavior
 * shows up as a diff.
 */
final class Scenario {
    private static final String INDENT = "    ";

    private Scenario() {}

    /**
     * Runs a script in a new environment.
     *
     * @param script the text, with or without recorded output
     * @return the text with the output of this run
     * @throws IllegalArgumentException if a command cannot be executed; the message has its line number
     */
    static String run(String script) {
        ScenarioTranscript transcript = new ScenarioTranscript();
        ScenarioCommands commands = new ScenarioCommands(transcript);
        List<String> lines = new ArrayList<>();
        boolean violated = false;
        int number = 0;
        for (String line : script.lines().toList()) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                lines.add(line.stripTrailing());
            } else if (!Character.isWhitespace(line.charAt(0))) {
                lines.add(line.stripTrailing());
                violated = violated || !holds(commands, line, number, transcript);
                transcript.take().forEach(each -> lines.add(INDENT + each));
                if (violated) {
                    lines.add(INDENT + "(the script has stopped: an invariant was violated)");
                }
            }
        }
        return String.join("\n", lines) + "\n";
    }

    /** Executes a command and returns whether all invariants held. */
    private static boolean holds(ScenarioCommands commands, String line, int number, ScenarioTranscript transcript) {
        try {
            commands.execute(line);
            return true;
        } catch (Violation violation) {
            Invariant invariant = Invariant.named(violation.invariant());
            transcript.plain("VIOLATED " + violation.invariant() + ": " + violation.getMessage());
            transcript.plain("must hold: " + (invariant == null ? "the core's own assertions" : invariant.sentence()));
            return false;
        } catch (IllegalArgumentException | IllegalStateException wrong) {
            throw new IllegalArgumentException("Line " + number + ": " + wrong.getMessage(), wrong);
        }
    }
}
