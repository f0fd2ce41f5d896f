package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CorrectionTest {
    private static final List<String> RECORDED = List.of("a 500", "b 200");

    private final Expectations corrected = Expectations.uncorrected(RECORDED).with(correction("a 500", "a 400"));

    @Test
    void eachListedCorrectionChangesARecordThatAGateReads() throws IOException {
        for (String file :
                Correction.ALL.stream().map(Correction::file).distinct().toList()) {
            assertThat(file).isIn("json.txt", "json-examples.txt", "metrics.txt", "routes.txt");
            Expectations expected = Expectations.of(file);
            assertThat(expected.required()).isNotEqualTo(expected.recorded());
        }
    }

    @Test
    void requiresTheRightLineAndAllOthers() {
        check("a 400", "b 200");

        assertThatThrownBy(() -> check("a 500", "b 200")).hasMessageContainingAll("lacks", "a 400");
        assertThatThrownBy(() -> check("a 400")).hasMessageContainingAll("lacks", "b 200");
    }

    @Test
    void canBeCorrectedAgainInPlace() {
        assertThat(corrected.with(correction("a 400", "a 422")).required()).containsExactly("a 422", "b 200");
    }

    @Test
    void isStaleIfTheWrongLineIsStillShownOrWasNeverRecorded() {
        assertThatThrownBy(() -> check("a 400", "a 500", "b 200")).hasMessageContainingAll("stale", "a 500");
        assertThatThrownBy(() -> corrected.with(correction("c 500", "c 400")))
                .hasMessageContainingAll("stale", "c 500");
    }

    @Test
    void needsAReasonAndAReplacement() {
        assertThatThrownBy(() -> new Correction("routes.txt", " ", RECORDED, List.of("a 400")))
                .hasMessageContaining("reason");
        assertThatThrownBy(() -> new Correction("routes.txt", "A bug.", RECORDED, List.of()))
                .hasMessageContaining("replacement");
        assertThatThrownBy(() -> correction("a 500", "a 500")).hasMessageContaining("replacement");
    }

    private void check(String... shown) {
        corrected.check(lines ->
                lines.stream().filter(line -> !List.of(shown).contains(line)).toList());
    }

    private static Correction correction(String wrong, String right) {
        return new Correction("routes.txt", "A bug.", List.of(wrong), List.of(right));
    }
}
