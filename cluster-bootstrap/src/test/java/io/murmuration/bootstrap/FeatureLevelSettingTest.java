package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FeatureLevelSettingTest {
    /** The previous release must still be able to start on the directory. */
    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void aLevelBelowTheFloorFailsTheStartBeforeAnyStorageIsOpened(int level, @TempDir Path directory) {
        NodeOptions options = NodeOptions.singleNode(directory).with("-Dmurmuration.feature-level-max=" + level);

        assertThatThrownBy(options::start)
                .hasMessageContainingAll(
                        "murmuration.feature-level-max is " + level,
                        "at least 8",
                        "Remove the setting.",
                        "must stop all its nodes");
        assertThat(directory).isEmptyDirectory();
    }
}
