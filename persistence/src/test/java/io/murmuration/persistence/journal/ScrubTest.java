package io.murmuration.persistence.journal;

import static io.murmuration.persistence.journal.JournalScript.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScrubTest {
    @TempDir
    Path root;

    @Test
    void leavesNoDeletedRecordInAnyFileAndKeepsTheOthers() throws Exception {
        Path folder = root.resolve("n1");
        Object before;
        try (Storage storage = Storage.open(new LocalDisk(), folder, "n1", JournalFixture.settings(4_000))) {
            Journal journal = storage.journal();
            for (int number = 1; number <= 60; number++) {
                await(journal.append(List.of(JournalFixture.event("a", number, "secret".repeat(50)))));
                if (number > 45) {
                    await(journal.append(List.of(JournalFixture.event("quiet", number, "kept".repeat(150)))));
                }
            }
            await(journal.deleteTo("a", 60));
            before = JournalScript.read(storage);
            assertThat(withSecret(folder))
                    .anyMatch(name -> name.endsWith(".spare"))
                    .anyMatch(name -> !name.endsWith(".spare"));

            UUID id = UUID.randomUUID();
            assertThat(await(journal.scrub(id))).isTrue();
            assertThat(withSecret(folder)).isEmpty();
            long copied = journal.copiedBytes();
            assertThat(await(journal.scrub(id))).isTrue();
            assertThat(journal.copiedBytes()).isEqualTo(copied);
        }
        try (Storage storage = Storage.open(new LocalDisk(), folder, "n1", JournalFixture.settings(4_000))) {
            assertThat(JournalScript.read(storage)).isEqualTo(before);
        }
    }

    private static List<String> withSecret(Path folder) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder.resolve("journal"))) {
            for (Path file : files.toList()) {
                if (Files.readString(file, ISO_8859_1).contains("secret")) {
                    names.add(file.toString());
                }
            }
        }
        return names;
    }
}
