package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The three nodes that {@link StoppedClusterWriter} has left at one feature level. */
record StoppedCluster(Release release, int level) {
    static Stream<StoppedCluster> all() {
        return Stream.of(Release.values()).flatMap(StoppedCluster::of);
    }

    /** One for each level that the release has added, or for its highest if it has added none. */
    static Stream<StoppedCluster> of(Release release) {
        int before = Stream.of(Release.values())
                .filter(other -> !other.isAtLeast(release))
                .mapToInt(Release::featureLevel)
                .max()
                .orElse(-1);
        return IntStream.rangeClosed(Math.min(before + 1, release.featureLevel()), release.featureLevel())
                .mapToObj(level -> new StoppedCluster(release, level));
    }

    Path extract(Path directory) throws IOException {
        return directoryIn(ReleasedData.STOPPED.extract(release, directory));
    }

    Path directoryIn(Path root) {
        return root.resolve("level-" + level);
    }
}
