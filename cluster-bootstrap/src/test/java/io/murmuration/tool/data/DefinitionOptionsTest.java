package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class DefinitionOptionsTest {

    private final ClassLoader own = Thread.currentThread().getContextClassLoader();

    @AfterEach
    void restoreTheClassLoader() {
        Thread.currentThread().setContextClassLoader(own);
    }

    static Group<?> configured() {
        return Group.of(ConfigFactory.load().getString("first"), Purses.machine());
    }

    static StateMachine<?> broken() {
        throw new IllegalStateException("It has no fold.");
    }

    record Untyped(String id, Map<String, Object> fields) implements Command<Void> {}

    @Test
    void aRefusedTypeNamesTheApplicationsGroup() {
        Group<?> group = Group.of(
                "g",
                Entities.startingFrom(0L, Untyped.class, Untyped::id)
                        .on(Untyped.class, (count, command, meta) -> Applied.of(count))
                        .build());

        assertThatThrownBy(() -> Diaries.start(group)).hasMessageContainingAll("group \"g\"", "If your nodes start");
    }

    @Test
    void theExceptionOfADefinitionEndsInOnePeriod() {
        DefinitionOptions options = CommandLine.populateCommand(
                new DefinitionOptions(), "--definition=" + getClass().getName() + ".broken");

        assertThatThrownBy(options::load).hasMessageContaining("It has no fold. Pass --class-path");
    }

    @Test
    void readsTheClassesAndThenTheLibrariesOfASpringBootJar(@TempDir Path directory) throws IOException {
        byte[] library = zip(Map.of("application.conf", "first = library, second = library".getBytes(UTF_8)));
        Path jar = Files.write(
                directory.resolve("app.jar"),
                zip(Map.of(
                        "BOOT-INF/lib/library.jar",
                        library,
                        "BOOT-INF/classes/application.conf",
                        "first = own".getBytes(UTF_8))));

        try (Application application = optionsFor(jar).load()) {
            assertThat(application.layout().name()).isEqualTo("own");
            assertThat(application.settings().getString("second")).isEqualTo("library");
        }
    }

    @Test
    void refusesAnEntryOutsideTheJar(@TempDir Path directory) throws IOException {
        Path jar = Files.write(
                directory.resolve("app.jar"),
                zip(Map.of("BOOT-INF/lib/../../../" + directory.getFileName() + "/stray", new byte[1])));

        assertThatThrownBy(optionsFor(jar)::load).hasMessageContainingAll("cannot be unpacked", "outside the jar");
        assertThat(directory.resolve("stray")).doesNotExist();
    }

    private static DefinitionOptions optionsFor(Path jar) {
        return CommandLine.populateCommand(
                new DefinitionOptions(),
                "--class-path=" + jar,
                "--definition=" + DefinitionOptionsTest.class.getName() + ".configured");
    }

    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        }
        return bytes.toByteArray();
    }
}
