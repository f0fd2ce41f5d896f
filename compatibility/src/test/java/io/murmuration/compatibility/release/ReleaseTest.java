package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleaseTest {
    @Test
    void hasAConstantForEachRowOfTheTableOfReleases() {
        assertThat(Stream.of(Release.values()).map(Release::version))
                .containsExactlyElementsOf(Release.rows().keySet());
    }

    @Test
    void cachesOnlyAFinishedBuild(@TempDir Path directory) throws Exception {
        Path cached = directory.resolve("cached");

        assertThatIOException()
                .isThrownBy(() -> BuildCache.get(cached, (scratch, result) -> {
                    Files.writeString(result, "partial");
                    throw new IOException("interrupted");
                }));
        BuildCache.get(cached, (scratch, result) -> Files.writeString(result, "whole"));
        BuildCache.get(cached, (scratch, result) -> Files.writeString(result, "rebuilt"));

        assertThat(cached).hasContent("whole");
    }
}
