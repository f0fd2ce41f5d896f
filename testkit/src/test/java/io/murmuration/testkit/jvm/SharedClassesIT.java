package io.murmuration.testkit.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("parallel")
final class SharedClassesIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";
    /** How the JVM names a CDS archive as the source of a class. */
    private static final String SHARED = "source: shared objects file";

    private SharedClasses classes = new SharedClasses(100, null);

    @TempDir
    private Path folder;

    private void makeTheArchiveAfterThreeChildren() {
        for (int i = 1; i <= 3; i++) {
            classes.make();
            assertThat(loaded(run(), JarMain.OF_A_JAR)).doesNotContain(SHARED);
        }
        classes.make();
    }

    @Test
    void laterChildLoadsJarClassesFromTheCdsArchiveAndOthersFromTheirDirectory() {
        makeTheArchiveAfterThreeChildren();
        String printed = run();

        assertThat(loaded(printed, JarMain.OF_A_JAR)).contains(SHARED);
        assertThat(loaded(printed, JarMain.class.getName())).contains("test-classes");
    }

    @Test
    void cdsArchiveIsRebuiltOnlyWhenManyClassesAreMissing() throws Exception {
        makeTheArchiveAfterThreeChildren();
        FileTime first = Files.getLastModifiedTime(archive());
        for (int i = 1; i <= 3; i++) {
            run();
        }
        classes.make();
        assertThat(Files.getLastModifiedTime(archive())).isEqualTo(first);

        for (int i = 1; i <= 3; i++) {
            assertThat(loaded(run("json"), JarMain.MAPPER)).doesNotContain(SHARED);
        }
        classes.make();

        String printed = run("json");
        assertThat(loaded(printed, JarMain.MAPPER)).contains(SHARED);
        assertThat(loaded(printed, JarMain.OF_A_JAR)).contains(SHARED);
    }

    @Test
    void childStartsEvenWithACorruptCdsArchive() throws Exception {
        makeTheArchiveAfterThreeChildren();
        Path archive = archive();
        Files.delete(archive);
        Files.writeString(archive, "no archive");

        String printed = run();

        assertThat(loaded(printed, JarMain.OF_A_JAR)).doesNotContain(SHARED);
        assertThat(printed).doesNotContain("[cds");
    }

    @Test
    void firstChildOfAnotherJvmUsesTheSharedCdsArchiveUntilAJarChanges() throws Exception {
        classes = new SharedClasses(100, folder.toString());
        makeTheArchiveAfterThreeChildren();

        classes = new SharedClasses(100, folder.toString());
        assertThat(loaded(run(), JarMain.OF_A_JAR)).contains(SHARED);

        Files.setLastModifiedTime(archive().resolveSibling("0.jar"), FileTime.fromMillis(0));
        assertThat(new SharedClasses(100, folder.toString()).options()).noneMatch(option -> option.startsWith(ARCHIVE));
    }

    private Path archive() {
        return classes.options().stream()
                .filter(option -> option.startsWith(ARCHIVE))
                .map(option -> Path.of(option.substring(ARCHIVE.length())))
                .findFirst()
                .orElseThrow();
    }

    /** The line that tells where a class came from. */
    private static String loaded(String printed, String name) {
        return printed.lines()
                .filter(line -> line.contains(" " + name + " source: "))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " was not loaded: " + printed));
    }

    /** What a child prints, with each class that it loads. */
    private String run(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(classes.options());
        command.addAll(List.of("-Xlog:class+load", JarMain.class.getName()));
        command.addAll(List.of(arguments));
        JvmProcess child = JvmProcess.start("child", command, folder.resolve("out"), folder.resolve("err"));
        try {
            child.awaitReady(LONG);
        } finally {
            child.kill();
            child.awaitExit(LONG);
        }
        return child.printed();
    }

    /** A child that loads a class of a jar. */
    static final class JarMain {
        static final String OF_A_JAR = "org.assertj.core.api.Assertions";
        /** Loaded, with hundreds of others, if there is an argument. */
        static final String MAPPER = "com.fasterxml.jackson.databind.ObjectMapper";

        private JarMain() {}

        public static void main(String[] args) throws Exception {
            Class.forName(OF_A_JAR);
            if (args.length > 0) {
                Class.forName(MAPPER).getConstructor().newInstance();
            }
            JvmChild.endWithParent();
            JvmChild.ready("");
            Thread.currentThread().join();
        }
    }
}
