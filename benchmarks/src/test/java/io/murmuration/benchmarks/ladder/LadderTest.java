package io.murmuration.benchmarks.ladder;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.benchmarks.ladder.Rung.Feature;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LadderTest {
    private final StringWriter out = new StringWriter();

    @Test
    void aRungHasTheFeaturesBeforeItAndThoseThatItAdds() {
        assertThat(Rung.of("disk+event").features())
                .containsExactly(Feature.PLAIN, Feature.HEAP, Feature.DISK, Feature.EVENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tape", "plain+index", "key:0", "key:many", "--against=missing.jar"})
    void refusesAnInvalidArgumentBeforeItStartsAnything(String argument) {
        assertThat(LadderBenchmark.run(new PrintWriter(out), argument)).isEqualTo(2);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aRatioIncludesARareCompactionButNotTheWarmUp() {
        Series.print(new PrintWriter(out), "key", List.of(series(50, 51, 52, 62), series(0, 2, 4, 6)));

        assertThat(out.toString()).containsPattern("ratio +2.000 ").contains("by window: CPU 0.50");
    }

    @Test
    void anotherBuildGetsNoneOfThisBuildsLibraries(@TempDir Path build) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : Builds.classPath(build.toString()).split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader classes = new URLClassLoader(urls.toArray(URL[]::new), null)) {
            assertThat(classes.findResource("io/murmuration/Group.class")).isNull();
            assertThat(classes.findResource("org/rocksdb/RocksDB.class")).isNotNull();
        }
    }

    private static Series series(long... cpu) {
        return new Series(IntStream.range(0, cpu.length)
                .mapToObj(at -> new Costs(at, at, Map.of(Costs.Kind.CPU, cpu[at])))
                .toList());
    }
}
