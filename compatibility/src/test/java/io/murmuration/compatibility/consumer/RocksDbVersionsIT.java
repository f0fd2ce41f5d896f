package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.consumer.programs.EntitiesProgram;
import io.murmuration.compatibility.consumer.programs.ReplayProgram;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project whose build chooses another RocksDB works if that version can, and is otherwise told the reason. */
@Tag("slow")
@Tag("parallel")
final class RocksDbVersionsIT {
    private static final String ON_HEAP = "-Dmurmuration.entities.storage=heap";

    private Project project;

    @BeforeEach
    void createProject(@TempDir Path temporary) throws IOException {
        project = new Project(temporary);
    }

    @AfterEach
    void closeProject() throws IOException {
        project.close();
    }

    @Test
    void anOlderVersionIsRefusedOnlyForFilesThatItCannotRead() throws Exception {
        String older = classPathWith("9.7.3");
        assertThat(run(EntitiesProgram.class, older, 0)).contains("sum = 12");
        assertThat(run(EntitiesProgram.class, older, 0)).contains("sum = 24");
        assertThat(run(EntitiesProgram.class, classPathWith(Project.property("rocksdb.version")), 0))
                .contains("sum = 36");

        for (String refusal : List.of(
                run(EntitiesProgram.class, older, 1),
                run(EntitiesProgram.class, older, 1, ON_HEAP),
                run(ReplayProgram.class, older, 1))) {
            assertThat(refusal)
                    .contains("need RocksDB 10.4 or later", "rocksdbjni 9.7.3", "murmuration-bom")
                    .doesNotContain("corrupt");
        }

        assertThat(run(EntitiesProgram.class, classPathWith("10.5.1"), 0)).contains("sum = 48");
    }

    @Test
    void aVersionThatCannotRunTheEngineIsNamed() throws Exception {
        assertThat(run(EntitiesProgram.class, classPathWith("7.9.2"), 1))
                .contains("need RocksDB 8.11 or later", "rocksdbjni 7.9.2", "murmuration-bom");
    }

    @Test
    void aNativeLibraryThatCannotBeLoadedIsNotTakenForCorruption() throws Exception {
        String classPath = classPathWith(Project.property("rocksdb.version"));
        run(EntitiesProgram.class, classPath, 0);
        String noDirectory = "-Djava.io.tmpdir=" + Files.createFile(project.resolve("file"));

        for (String refusal : List.of(
                run(EntitiesProgram.class, classPath, 1, noDirectory),
                run(EntitiesProgram.class, classPath, 1, noDirectory, ON_HEAP))) {
            assertThat(refusal)
                    .contains("RocksDB cannot be started", "ROCKSDB_SHAREDLIB_DIR")
                    .doesNotContain("corrupt");
        }
    }

    private String classPathWith(String rocksDbVersion) throws Exception {
        project.writePom(
                Project.murmuration("rocksdb")
                        + Project.murmuration("testkit")
                        + Project.dependency("org.rocksdb", "rocksdbjni", Project.version(rocksDbVersion)),
                "");
        return project.classPathWith(Path.of(EntitiesProgram.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString());
    }

    private String run(Class<?> program, String classPath, int exitCode, String... properties) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(properties));
        arguments.addAll(List.of("-cp", classPath, program.getName()));
        FreePorts.take(3).forEach(port -> arguments.add(port.toString()));
        try (Child java = project.java(arguments.toArray(String[]::new))) {
            return java.awaitExit(exitCode);
        }
    }
}
