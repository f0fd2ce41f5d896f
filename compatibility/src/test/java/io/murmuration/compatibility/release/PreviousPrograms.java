package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.release.Manual.Sample;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compiles and tests the examples and the Java samples in a copy of a release, with the libraries of this build. */
record PreviousPrograms(Manual manual) {
    /** The demos inject faults for many minutes, and one builds itself with Maven. This build runs its own. */
    private static final Pattern DEMO = Pattern.compile("\\.demo\\.\\w+IT$|DemoIT$");

    private static final Path LAUNCHER =
            Path.of("src/test/java", TestLauncher.class.getName().replace('.', '/') + ".java");

    /** Copies a release into an empty directory, and applies the upgrade steps. */
    static PreviousPrograms copy(Release release, Path directory) throws Exception {
        Path sources = release.sources();
        Manual manual = new Manual(directory.toRealPath());
        for (Path file : Manual.files(sources, "")) {
            Path copy = manual.checkout().resolve(sources.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        // A user's first step is to select the new version.
        for (Path pom : Manual.files(manual.checkout().resolve("examples"), "pom.xml")) {
            Files.writeString(pom, Files.readString(pom).replace(versionIn(sources), versionIn(Release.CHECKOUT)));
        }
        for (UpgradeStep step : UpgradeStep.all()) {
            step.applyTo(manual, UpgradeActions.since(release));
        }
        return new PreviousPrograms(manual);
    }

    private static String versionIn(Path checkout) throws IOException {
        return Files.readString(checkout.resolve("pom.xml")).replaceFirst("(?s).*?(<version>.*?</version>).*", "$1");
    }

    /** The source directory of a sample, relative to the checkout. */
    static String directoryOf(Sample sample, Manual manual) {
        return manual.checkout().relativize(sample.file()).toString().replaceFirst("(/(main|test)/java)/.*", "$1");
    }

    /** Returns the outcomes of the tests with these tags. All of an example must compile. */
    List<String> testExample(String name, String tags) throws Exception {
        Path module = manual.checkout().resolve(name);
        List<Path> sources = Manual.files(module.resolve("src"), ".java");
        Path support = manual.checkout().resolve("examples/demo-support/src/main/java");
        Javac javac = new Javac(classPath(), List.of(support), module.resolve("target/classes"));
        assertThat(javac.compile(sources)).as("the errors in " + name).isEmpty();
        Path tests = module.resolve("src/test/java");
        List<String> classes = sources.stream()
                .filter(file -> file.startsWith(tests))
                .map(file -> Javac.className(tests.relativize(file)))
                .filter(type ->
                        type.matches(".*(Test|IT)") && !DEMO.matcher(type).find())
                .toList();
        return run(module, javac, tags, classes, "src/test/resources", "src/main/resources");
    }

    /** Compiles the samples in a source directory. */
    Javac compileSamples(String directory) throws Exception {
        List<Sample> samples = samplesIn(directory);
        for (Sample sample : samples) {
            assertThat(sample.regions()).as("the regions of " + sample).isNotEmpty();
        }
        // The release's tests may supply helpers, but its libraries nothing.
        List<Path> helpers = directory.endsWith("src/main/java")
                ? List.of()
                : Stream.of(directory, "framework/raft/src/test/fixtures", "framework/state/src/test/fixtures")
                        .map(manual.checkout()::resolve)
                        .toList();
        Path output =
                Files.createDirectories(manual.checkout().resolve(directory).resolveSibling("target"));
        List<Path> classPath = new ArrayList<>(classPath());
        if (directory.startsWith("framework/")) {
            classPath.addAll(Manual.files(Release.locationOf(Release.class).resolveSibling("pekko-test-kits"), ".jar"));
            Files.writeString(output.resolve("reference.conf"), "pekko.fail-mixed-versions = off");
        }
        Javac javac = new Javac(classPath, helpers, output);
        new SampleCompiler(javac, samples).compile();
        return javac;
    }

    /** Compiles the samples in a source directory, and returns the outcomes of the tests that use them. */
    List<String> testSamples(String directory) throws Exception {
        List<Sample> samples = samplesIn(directory);
        Map<Sample, List<String>> tests = new LinkedHashMap<>();
        for (Sample sample : samples) {
            tests.put(sample, testsOf(sample, samples));
        }
        List<String> all =
                tests.values().stream().flatMap(List::stream).distinct().toList();
        Path module = manual.checkout().resolve(directory + "/../../..").normalize();
        List<String> outcomes = run(module, compileSamples(directory), "any() | none()", all, "src/test/resources");
        tests.forEach((sample, own) -> {
            List<String> statuses = outcomes.stream()
                    .map(outcome -> outcome.split(" ", 3))
                    .filter(words -> own.stream().anyMatch(test -> (test + "#").startsWith(words[1] + "#")))
                    .map(words -> words[0])
                    .toList();
            System.out.printf("%s compiles. The outcomes of its %d tests: %s%n", sample, own.size(), statuses);
            assertThat(!own.isEmpty() && statuses.stream().allMatch("ABORTED"::equals))
                    .withFailMessage("No test of %s runs to its end. Repair one with an internal step: %s", sample, own)
                    .isFalse();
        });
        return outcomes;
    }

    private List<Sample> samplesIn(String directory) throws IOException {
        return manual.samples().stream()
                .filter(sample -> directoryOf(sample, manual).equals(directory))
                .toList();
    }

    private static List<String> testsOf(Sample sample, List<Sample> neighbors) throws IOException {
        List<String> tests = new ArrayList<>();
        for (Path file : neighbors.stream().map(Sample::file).distinct().toList()) {
            tests.addAll(SampleTests.of(sample, file));
        }
        return tests;
    }

    private static List<Path> classPath() throws Exception {
        // It belongs to a later Spring Boot than the other jars do, and is there only to compile the starter.
        return CurrentBuild.classPath().stream()
                .filter(entry -> !entry.getFileName().toString().startsWith("spring-boot-health"))
                .toList();
    }

    private static List<String> run(Path module, Javac javac, String tags, List<String> tests, String... resources)
            throws Exception {
        if (tests.isEmpty()) {
            return List.of();
        }
        assertThat(javac.compile(List.of(LAUNCHER))).isEmpty();
        List<Path> classPath = new ArrayList<>(List.of(javac.output()));
        Stream.of(resources).map(module::resolve).forEach(classPath::add);
        classPath.addAll(javac.classPath());
        Path outcomes = Files.createTempFile(module, "outcomes", ".txt");
        Path log = Files.createTempFile(module, "output", ".log");
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-ea"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("(-X|--|-Dpekko\\.|-Djava\\.net\\.).*"))
                .forEach(command::add);
        command.addAll(
                List.of("-cp", Javac.joined(classPath), TestLauncher.class.getName(), outcomes.toString(), tags));
        command.addAll(tests);
        ProcessBuilder builder = new ProcessBuilder(command);
        // Otherwise a test would fail, instead of being aborted, if a program such as a browser is not installed.
        builder.environment().remove("CI");
        Process process = builder.directory(module.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor())
                    .as("the exit code of the tests in " + module)
                    .isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.copy(log, System.out);
        }
        Files.copy(outcomes, System.out);
        return Files.readAllLines(outcomes);
    }
}
