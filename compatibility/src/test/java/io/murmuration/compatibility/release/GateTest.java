package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants breaks in a small release, to show what the gate lets pass and what it does not. */
@Tag("extended")
final class GateTest {
    private static final String DIRECTORY = "library/src/test/java";
    private static final String FILE = DIRECTORY + "/p/SumTest.java";

    /** With the real marks, PagesTest would take this text for a sample of the manual. */
    private static final String SOURCE = """
            package p;
            import io.murmuration.core.Gone;
            import io.murmuration.machine.Applied;
            import org.junit.jupiter.api.Test;
            class SumTest {
                private Gone internal;
                // MARK sum begins
                static Object sum() { return Applied.of(1, 2); }
                // MARK sum ends
                static Object helper() { return sum(); }
                @Test void usesIt() { assert helper() != null; }
                @Test void alsoUsesInternals() { sum(); var value = internal; value.toString(); }
                @Test void checksSomethingElse() { assert false; }
            }
            """.replace("MARK", "sample");

    private static final UpgradeActions ACTIONS = actions("- Replace `Applied.old` with `Applied.of`.");

    private Manual manual;

    @BeforeEach
    void writeTheRelease(@TempDir Path directory) throws IOException {
        manual = new Manual(directory.toRealPath());
        write("README.md", "<!-- sample: " + FILE + "#sum -->\n");
        write(FILE, SOURCE);
    }

    @Test
    void runsTheTestsOfASampleUpToTheFirstUseOfAChangedInternal() throws Exception {
        assertThat(test())
                .map(outcome -> outcome.replaceFirst("(#\\w+).*", "$1"))
                .containsExactlyInAnyOrder("SUCCESSFUL p.SumTest#usesIt", "ABORTED p.SumTest#alsoUsesInternals");
    }

    @Test
    void reportsASampleThatBehavesDifferently() throws Exception {
        write(FILE, SOURCE.replace("Applied.of(1, 2)", "null"));

        assertThat(test()).anyMatch(outcome -> outcome.startsWith("FAILED p.SumTest#usesIt"));
    }

    @Test
    void refusesASampleWhoseTypeHasMoved() throws IOException {
        write(FILE, SOURCE.replace("machine.Applied", "Applied"));

        assertThatThrownBy(this::test).hasMessageContaining("The sample SumTest.java#sum no longer compiles");
    }

    @Test
    void refusesASampleThatHasLostAllItsTests() throws IOException {
        write(FILE, SOURCE.replace("return sum();", "sum(); return internal;"));

        assertThatThrownBy(this::test).hasMessageContaining("No test of SumTest.java#sum runs to its end");
    }

    @Test
    void aBrokenSampleCompilesAfterItsUpgradeStep() throws Exception {
        String broken = SOURCE.replace("Applied.of", "Applied.old");
        write(FILE, broken);
        assertThatThrownBy(this::test).hasMessageContaining("The sample SumTest.java#sum no longer compiles");
        write(FILE, broken);

        apply("changelog: Replace `Applied.old`\n\nin: **/*.java\n-Applied.old(\n+Applied.of(\n");

        assertThat(test()).anyMatch(outcome -> outcome.startsWith("SUCCESSFUL"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            changelog: Replace it              | in: **.java | -Applied.of(  | quotes no upgrade action
            changelog: Released                | in: **.java | -Applied.of(  | quotes no upgrade action
            changelog: No action               | in: **.java | -Applied.of(  | quotes no upgrade action
            changelog: Replace `Applied.old`   | in: **.java | -Applied.old( | no longer applies
            changelog: Replace `Applied.old`   | in: **.java | Applied.of(   | belong to no replacement
            internal: the helper has moved     | in: **.java | -Applied.of(  | must quote an upgrade action
            internal: the helper has moved     | in: **.conf | -port         | must quote an upgrade action
            """)
    void refusesAWrongStep(String head, String files, String old, String message) throws IOException {
        write("examples/counter/application.conf", "port = 1");

        assertThatThrownBy(() -> apply(String.join("\n", head, files, old, "+new\n")))
                .hasMessageContaining(message);
    }

    @Test
    void anInternalStepChangesTheCodeAroundASample() throws IOException {
        apply("internal: the type has moved\nin: " + FILE + "\n-core.Gone;\n+actor.Gone;\n");

        assertThat(manual.checkout().resolve(FILE)).hasContent(SOURCE.replace("core.Gone", "actor.Gone"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            settings.md | `murmuration.data-dir`    | Rename `murmuration.data-dir`.  | `murmuration.data-dir-max`
            metrics.md  | `murmuration_asks_total`  | `murmuration_asks_total` is gone | murmuration_asks_total
            cli.md      | `--retention TIME`        | Drop `backup --retention`.      | `--retention-max`
            """)
    void aNameThatLeavesAReferenceNeedsAnAction(String page, String cell, String action, String other)
            throws IOException {
        Manual today = new Manual(Release.CHECKOUT);
        for (String name : List.of("settings.md", "metrics.md", "cli.md")) {
            String text = today.page("reference/" + name);
            write("docs/reference/" + name, text);
        }
        Set<Name> before = ReferenceNames.of(manual);
        write("docs/reference/" + page, today.page("reference/" + page).replace("| " + cell, "| `renamed`"));
        Set<Name> now = ReferenceNames.of(manual);

        assertThat(actions(other).unannounced(before, now)).hasSize(1);
        assertThat(actions(action).unannounced(before, now)).isEmpty();
    }

    @Test
    void anOptionThatOtherCommandsKeepNeedsAnActionWithItsCommand() {
        Name lost = new Name("option", "backup", "--json");
        Set<Name> now = Set.of(new Name("command", "backup"), new Name("option", "--json"));

        assertThat(actions("`backup` is slower.\n`--json` is faster.").unannounced(Set.of(lost), now))
                .containsExactly(lost);
        assertThat(actions("`murmuration backup` lost `--json`.").unannounced(Set.of(lost), now))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            murmuration.entities.medium = disk                            | murmuration.entities.medium is a setting
            murmuration.bootstrap-mode = sometimes                        | bootstrap-mode
            pekko.io.tcp.worker-dispatcher = murmuration.gone-dispatcher  | murmuration.gone-dispatcher is gone
            pekko.actor.default-dispatcher.executor = io.murmuration.Gone | io.murmuration.Gone is gone
            """)
    void refusesAConfigurationSampleThatNoLongerWorks(String sample, String message) {
        assertThatThrownBy(() -> ConfigSample.check(sample)).hasMessageContaining(message);
    }

    private List<String> test() throws Exception {
        return new PreviousPrograms(manual).testSamples(DIRECTORY);
    }

    private void apply(String step) throws IOException {
        new UpgradeStep("step", step).applyTo(manual, ACTIONS);
    }

    private void write(String name, String text) throws IOException {
        Path file = manual.checkout().resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static UpgradeActions actions(String lines) {
        return UpgradeActions.parse("""
                ## 2.0.0 (unreleased)
                ### Upgrade actions
                %s
                ### Other changes
                No action
                ## 1.0.0
                ### Upgrade actions
                Released
                """.formatted(lines), "1.0.0");
    }
}
