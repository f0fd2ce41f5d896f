package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plants bugs that would show one tenant another's data. The test kit's mutants cannot load this module, so each runs a
 * method of {@link ScopeTest} in its own JVM. The ordinary run of that test is the control.
 */
@Tag("slow")
final class ScopeMutantsIT {
    private static final int CAUGHT = 42;

    /** @param leak part of the failed assertion, so that no other failure counts */
    record Mutant(String name, String file, String from, String to, String test, String leak) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Mutant> mutants() {
        return List.of(
                new Mutant(
                        "an unconfined page",
                        "Scope.java",
                        "if (partition == null) {",
                        "if (partition == null) { if (request instanceof Query<?>) return;",
                        "aPageMustLieInOneOfTheCallersPartitions",
                        "t1x0/a"),
                new Mutant(
                        "an unfiltered feed",
                        "FeedMerge.java",
                        "!partition.equals(event.partition())",
                        "false",
                        "streamsThatShareAFeedGetOnlyTheirOwnEvents",
                        "t1x0/a"),
                new Mutant(
                        "an unconfined derived query",
                        "Access.java",
                        "scope.check(caller, request);",
                        "",
                        "aDerivedQueryIsConfinedAndItsRefusalTellsTheOutcome",
                        "\"200 1\""));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void eachMutantIsCaughtByItsTest(Mutant mutant, @TempDir Path directory) throws Exception {
        String source = Files.readString(Path.of("src/main/java/io/murmuration/http", mutant.file()));
        assertThat(source).as("Plant the same bug in the current code").containsOnlyOnce(mutant.from());
        Path patched = Files.writeString(directory.resolve(mutant.file()), source.replace(mutant.from(), mutant.to()));
        String classPath = System.getProperty("java.class.path");
        String[] options = {"-proc:none", "-cp", classPath, "-d", directory.toString(), patched.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();

        Path output = directory.resolve("output");
        Process trial = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dpekko.logger-startup-timeout=5m",
                        "-cp",
                        directory + File.pathSeparator + classPath,
                        getClass().getName(),
                        mutant.test())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(trial.waitFor()).as("%s", Files.readString(output)).isEqualTo(CAUGHT);
            assertThat(output).content().contains(mutant.leak());
        } finally {
            trial.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        int status = 0;
        try {
            ScopeTest test = new ScopeTest();
            test.start();
            ScopeTest.class.getDeclaredMethod(arguments[0]).invoke(test);
        } catch (Throwable thrown) {
            thrown.printStackTrace();
            status = thrown instanceof InvocationTargetException && thrown.getCause() instanceof AssertionError
                    ? CAUGHT
                    : 1;
        }
        Runtime.getRuntime().halt(status);
    }
}
