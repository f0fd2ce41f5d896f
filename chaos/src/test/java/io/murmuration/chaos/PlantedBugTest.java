package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PlantedBugTest {
    @ParameterizedTest
    @EnumSource
    void stillMatchesTheSourceAndCompiles(PlantedBug bug, @TempDir Path directory) throws IOException {
        bug.compile(directory);

        assertThat(directory).isDirectoryRecursivelyContaining("glob:**.class");
    }
}
