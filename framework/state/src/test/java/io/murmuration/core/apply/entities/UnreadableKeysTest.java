package io.murmuration.core.apply.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.table.TableFailed;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreadableKeysTest {
    private final UnreadableKeys found = new UnreadableKeys(List.of("suspect"));

    @Test
    void aScanThatTheDiskAbortsHasNotPassed() {
        found.add(new EntityScan.Slice(List.of(), "", true, TableFailed.disk("I/O error", null)));

        assertThat(found.sentence()).contains("could not check all", "I/O error");
        assertThat(found.keys()).containsExactly("suspect");
    }

    @Test
    void aTableThatWasReplacedIsNoProblem() {
        found.add(new EntityScan.Slice(List.of(), "", true, TableFailed.closed()));

        assertThat(found.sentence()).isEmpty();
    }
}
