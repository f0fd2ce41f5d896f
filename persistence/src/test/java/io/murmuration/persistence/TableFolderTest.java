package io.murmuration.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.persistence.directory.TableFolder;
import io.murmuration.persistence.disk.FileOutput;
import io.murmuration.persistence.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TableFolderTest {

    private static final Path FOLDER = Path.of("/data").toAbsolutePath();
    private static final UUID ID = new UUID(0, 1);

    @Test
    void savedRowsSurviveAPowerFailure() throws IOException {
        FaultyDisk disk = new FaultyDisk(FOLDER);
        byte[] rows = {1, 2, 3};

        TableFolder.saveRows(disk, FOLDER, "g", ID, file -> new FileOutput(file).write(rows));

        assertThat(disk.afterPowerFailure(DiskImage.Outage.DROP_UNFORCED, 0)
                        .content(FOLDER.resolve("tables/g/" + ID + ".rows")))
                .isEqualTo(rows);
    }

    @Test
    void aFailedSaveKeepsTheEarlierFileAndLeavesNoOther(@TempDir Path folder) throws IOException {
        LocalDisk disk = new LocalDisk();
        TableFolder.saveRows(disk, folder, "g", ID, file -> new FileOutput(file).write(1));

        assertThatThrownBy(() -> TableFolder.saveRows(disk, folder, "g", ID, file -> {
                    throw new IOException("full");
                }))
                .hasMessage("full");

        assertThat(TableFolder.entries(disk, folder))
                .singleElement()
                .satisfies(file -> assertThat(file).hasBinaryContent(new byte[] {1}));
    }

    @Test
    void aGroupNameCannotLeaveTheDirectory(@TempDir Path folder) {
        assertThatThrownBy(() -> TableFolder.saveRows(new LocalDisk(), folder, "../g", ID, file -> {}))
                .hasMessageContaining("The group name \"../g\" is invalid");
        assertThat(folder).isEmptyDirectory();
    }
}
