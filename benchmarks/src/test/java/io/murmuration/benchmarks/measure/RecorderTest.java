package io.murmuration.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.measure.Recorder.Measured;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class RecorderTest {
    @Test
    void takesPercentilesOfSeveralProcessesFromAllTheirAnswers() throws Exception {
        Measured all = sent(995, 10, 2, "refused").and(sent(5, 900, 0, "")).and(sent(0, 0, 0, ""));

        assertThat(all.perSecond()).isEqualTo(500);
        assertThat(all.percentile(99)).isEqualTo(10);
        assertThat(all.percentile(99.9)).isEqualTo(900);
        assertThat(all.failures()).isEqualTo(2);
        assertThat(all.failure()).isEqualTo("refused");
    }

    private static Measured sent(long answers, long micros, long failures, String failure) throws Exception {
        Histogram latencies = new Histogram(3);
        latencies.recordValueWithCount(micros, answers);
        Measured measured = new Measured(failures, failure, 2, new Recorder.Latencies(latencies), 0);
        ObjectMapper json = new ObjectMapper();
        return json.readValue(json.writeValueAsString(measured), Measured.class);
    }
}
