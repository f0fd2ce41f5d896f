package io.murmuration.persistence.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.persistence.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableFolderTest {
    @Test
    void groupsThatDifferOnlyInCaseNeverShareADirectory(@TempDir Path data) throws IOException {
        List<Path> folders = Stream.of("bank", "Bank", "bAnk", "BANK", "B".repeat(64))
                .map(group -> TableFolder.of(data, group))
                .toList();
        for (Path folder : folders) {
            Files.createDirectories(folder);
        }

        assertThat(folders.stream()
                        .map(folder -> folder.getFileName().toString().toLowerCase(Locale.ROOT)))
                .containsExactly("bank", "bank.1", "bank.2", "bank.f", "b".repeat(64) + ".ffffffffffffffff");
        assertThat(TableFolder.groups(new LocalDisk(), data)).containsExactlyInAnyOrderElementsOf(folders);
    }
}
