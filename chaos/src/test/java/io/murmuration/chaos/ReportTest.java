package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.history.Operation.Status;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReportTest {
    private static final String MARKUP = "</script><img src=x> & $1 {{repeat}}";

    @Test
    void escapesMarkupInText() throws IOException {
        Findings findings = new Findings();
        findings.violated(MARKUP);
        Injection fault = new Injection(ChaosFault.PAUSE, 1_000);
        fault.action = MARKUP;
        fault.confirm(false, MARKUP);
        findings.injections.add(fault);

        String html = Report.html(MARKUP, findings);

        assertThat(html)
                .doesNotContain("<img")
                .contains(">&lt;/script&gt;&lt;img src=x&gt; &amp; $1 {{repeat}}</pre>", "NOT APPLIED")
                .contains("\"action\":\"\\u003c/script>\\u003cimg");
        assertThat(html.split("</script>", -1)).hasSize(3);
    }

    @Test
    void loadsNothingEvenForARunThatNeverStarted() throws IOException {
        Findings findings = new Findings();
        findings.failed("The cluster did not start.");

        assertThat(Report.html("testkit/chaos", findings))
                .contains("<h1>Chaos run: setup failed</h1>", "var uPlot=")
                .doesNotContainPattern("src=\"|href=\"(?!data:)|@import|url\\(");
    }

    @Test
    void aSecondWithoutAnAnswerHasNoLatency() {
        Timeline timeline = Timeline.of(List.of(
                new Call("n1", "c", "Add", 0, 2_000_000, Status.OK, 0, "r", "1"),
                new Call("n1", "", "", 0, 1_500_000_000, Status.FAIL, 0, "", ""),
                new Call("n1", "", "", 0, 2_500_000_000L, Status.OK, 3, "s", "1")));

        assertThat(timeline.commands()).containsExactly(1, 0, 0);
        assertThat(timeline.reads()).containsExactly(0, 0, 1);
        assertThat(timeline.unanswered()).containsExactly(0, 1, 0);
        assertThat(timeline.slowest()).containsExactly(2.0, null, 2_500.0);
    }
}
