package io.murmuration.actor.table;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.table.TableEnvelope;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapRowsTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "converted.checkpoint", "restored.rows"})
    void manySmallRowsAreRefusedBeforeTheFirstIsRead(String source) {
        TableEnvelope envelope = new TableEnvelope(100_000, 2 << 20, source, Blocks.of());

        assertThatThrownBy(() -> new HeapRows(envelope, 1 << 30, (bytes, spare) -> bytes < 4 << 20))
                .hasMessageContaining("murmuration.entities.storage = disk");
    }
}
