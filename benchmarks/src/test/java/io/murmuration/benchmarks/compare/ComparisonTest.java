package io.murmuration.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.measure.Window;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the order of the runs and the statistics, using a driver with known results. */
@DisabledOnOs(OS.WINDOWS)
final class ComparisonTest {
    private static final String DRIVER = """
            case $0 in
              murmuration) n=300 e=0;; tls) n=200 e=0;; slow|etcd) n=100 e=0;; failing) n=100 e=7;; *) exit 1;;
            esac
            while read what open rest; do
              if [ $what = settings ]; then echo "at $1"; continue; fi
              if [ $what = rtt ]; then n=$((n / open)); echo ok; continue; fi
              if [ $what = kill ]; then e=$((e + n)); echo $e; continue; fi
              printf '{"opsPerSec":%d,"p50us":%d,"errors":%d,' $((n * open)) $((500 - n)) $e
              echo '"p99us":7,"p999us":8,"maxUs":9,"cpuLeader":0.5,"cpuFollower":0.2,"cpuClient":0.1,"term":4}'
            done
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter errors = new StringWriter();

    @Test
    void reportsRatiosOfOursToTheirsAndAlternatesWhichRunsFirst() throws Exception {
        assertThat(run("slow")).isZero();

        JsonNode pair = pairs().get(0);
        assertThat(pair.get("settings").asText()).isEqualTo("at 21100");
        assertThat(pair.get("ratios")).hasSize(5).allSatisfy(ratio -> {
            assertThat(ratio.get("perSecond").asDouble()).isEqualTo(3);
            assertThat(ratio.get("p50").asDouble()).isEqualTo(0.5);
        });
        assertThat(pair.at("/ratios/0/theirs/cpuMicros").asDouble()).isEqualTo(10_000);
        assertThat(pair.get("windows").findValuesAsText("by"))
                .hasSize(20)
                .startsWith("murmuration", "slow")
                .endsWith("slow", "murmuration");
    }

    @Test
    void dividesEachVariantByTheOtherSystemForTheChosenLoads() throws Exception {
        assertThat(run("slow", "--variants=tls", "--loads=64,read")).isZero();

        JsonNode pair = pairs().get(0);
        assertThat(pair.get("ratios"))
                .map(ratio -> ratio.at("/ours/by").asText() + " "
                        + ratio.at("/ours/operation").asText() + " "
                        + ratio.get("perSecond").asDouble())
                .containsExactly("murmuration add 3.0", "tls add 2.0", "murmuration read 3.0", "tls read 2.0");
        assertThat(pair.get("windows").findValuesAsText("by"))
                .startsWith("murmuration", "tls", "slow")
                .endsWith("slow", "murmuration", "tls");
    }

    @Test
    void aFixedRateReplacesTheLoadsAndEachWindowHasItsTerm() throws Exception {
        assertThat(run("slow", "--rate=50")).isZero();
        assertThat(pairs().get(0).get("windows"))
                .hasSize(4)
                .map(window ->
                        window.get("operation").asText() + " " + window.get("outstanding") + " " + window.get("term"))
                .containsOnly("paced 50 4");
    }

    @Test
    void warmsUpANewLeaderBeforeTheNextWindow() throws Exception {
        // The fourth request moves the leader, and the result of each request is its number.
        String moving =
                DRIVER.replace("printf", "i=$((i + 1)); n=$i; printf").replace("\"term\":4", "\"leader\":'$((i / 4))'");

        assertThat(Comparison.run(
                        new PrintWriter(out, true),
                        new PrintWriter(errors, true),
                        "--with=slow",
                        "--loads=1",
                        "--warm-up=2",
                        "--repeat=3",
                        "--seconds=1",
                        "--",
                        "sh",
                        "-c",
                        moving))
                .isZero();

        assertThat(pairs().get(0).get("windows").findValuesAsText("perSecond"))
                .containsExactly("3", "3", "4", "4", "6", "6");
        assertThat(out.toString()).containsOnlyOnce("The leader of murmuration changed");
    }

    @Test
    void theChartHasOneBarForEachLoadOfSmallCommandsWithTheDefaults() throws Exception {
        assertThat(run("etcd", "--variants=tls")).isZero();

        String chart = ComparisonChart.draw(out.toString().lines().toList());

        assertThat(chart).containsOnlyOnce(">etcd<").doesNotContain(">2.00<");
        assertThat(chart.lines()).filteredOn(line -> line.contains(">3.00<")).hasSize(3);
        assertThatIOException().isThrownBy(() -> ComparisonChart.draw(List.of("no results")));
    }

    @Test
    void measuresEachLoadWithItsFastestPool() throws Exception {
        String pooled = DRIVER.replace("slow|", "postgres|")
                .replace("rest; do", "rest; do if [ $what = pool ]; then p=$open; echo ok; continue; fi")
                .replace("printf", "case $what$p in add8|hot4) n=150;; *[0-9]) n=100;; esac; printf");

        assertThat(Comparison.run(
                        new PrintWriter(out, true),
                        new PrintWriter(errors, true),
                        "--with=postgres",
                        "--pools=4,8,16",
                        "--loads=64,hot",
                        "--warm-up=0",
                        "--repeat=2",
                        "--seconds=1",
                        "--",
                        "sh",
                        "-c",
                        pooled))
                .isZero();

        assertThat(pairs().get(0).get("settings").asText()).contains("8 for add", "4 for hot");
        assertThat(pairs().get(0).get("ratios"))
                .map(ratio -> ratio.get("perSecond").asDouble())
                .containsExactly(2.0, 2.0);
    }

    @Test
    void repeatsTheComparisonAtEachRoundTrip() throws Exception {
        assertThat(run("slow", "--loads=1", "--rtt=1,20")).isZero();

        assertThat(pairs())
                .map(pair -> pair.get("rtt") + " " + pair.at("/ratios/0/ours/perSecond") + " "
                        + pair.at("/ratios/0/theirs/perSecond") + " " + pair.at("/ratios/0/passes/median"))
                .containsExactly("1.0 300 100 3.0", "20.0 15 5 3.0");
    }

    @Test
    void reportsTheQuartilesOfEachSystemsFailovers() {
        assertThat(run("slow", "--loads=1", "--failovers=5")).isZero();

        assertThat(out.toString())
                .contains("Failover of slow: 300 (200 to 400) ms", "Failover of murmuration: 900 (600 to 1200) ms");
    }

    @Test
    void refusesAnUnknownLoadAndARepeatedVariant() {
        assertThat(run("slow", "--loads=65")).isEqualTo(2);
        assertThat(run("slow", "--variants=tls,tls")).isEqualTo(2);

        assertThat(errors.toString()).contains("--loads contains 65", "List each once");
    }

    @Test
    void keepsEarlierResultsWhenADriverExits() throws Exception {
        assertThat(run("slow,absent")).isOne();

        assertThat(pairs()).hasSize(1);
        assertThat(errors.toString()).contains("The driver of absent exited without responding");
    }

    @Test
    void givesUpADriverThatHangs() throws Exception {
        try (Driver mute = new Driver(List.of("sh", "-c", "while read line; do :; done"), "mute", 0)) {
            assertThatIOException()
                    .isThrownBy(() -> mute.ask("settings", Duration.ofSeconds(1)))
                    .withMessageContaining("mute did not respond to \"settings\" within 1 s");
        }
    }

    @Test
    void failsWhereRequestsFailed() {
        assertThat(run("failing")).isOne();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void pausesAndResumesASystemThatPolls() throws Exception {
        try (Driver polling = new Driver(List.of("sh", "-c", "while read line; do echo $$; done"), "polling", 0);
                Driver ours = new Driver(List.of("sh", "-c", DRIVER), "murmuration", 0)) {
            Path status = Path.of("/proc", polling.settings(), "status");

            Window window = Driver.pauseDuring(List.of(polling), () -> {
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> Files.readString(status).contains("(stopped)"));
                return ours.measure(new Driver.Load("add", 1, 64), 1, 10);
            });

            assertThat(window.perSecond()).isEqualTo(300);
            assertThat(Files.readString(status)).doesNotContain("(stopped)");
        }
    }

    private int run(String with, String... options) {
        String[] arguments = Stream.concat(
                        Stream.of(options),
                        Stream.of(
                                "--with=" + with, "--repeat=2", "--warm-up=1", "--seconds=1", "--", "sh", "-c", DRIVER))
                .toArray(String[]::new);
        return Comparison.run(new PrintWriter(out, true), new PrintWriter(errors, true), arguments);
    }

    private JsonNode pairs() throws Exception {
        return new ObjectMapper()
                .readTree(out.toString().lines().reduce((one, next) -> next).orElseThrow())
                .get("pairs");
    }
}
