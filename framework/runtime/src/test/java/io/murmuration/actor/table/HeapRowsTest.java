package io.murmuration.actor.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapRowsTest {
    @Test
    void aStoreBeyondTheLimitIsALackOfHeapAndNotAnIncompatibleRelease() {
        TableEnvelope envelope = new TableEnvelope(10, 2_000, "converted.checkpoint", Blocks.of());

        assertThatThrownBy(() -> new HeapRows(envelope, 1_000, (bytes, spare) -> true))
                .isInstanceOfSatisfying(
                        TableFailed.class, failure -> assertThat(failure.kind()).isEqualTo(TableFailed.Kind.HEAP))
                .hasMessageContainingAll("2000 bytes", "snapshot-bytes-max (1000)", "entities.storage = disk");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "converted.checkpoint", "restored.rows"})
    void manySmallRowsAreRefusedBeforeTheFirstIsRead(String source) {
        TableEnvelope envelope = new TableEnvelope(100_000, 2 << 20, source, Blocks.of());

        assertThatThrownBy(() -> new HeapRows(envelope, 1 << 30, (bytes, spare) -> bytes < 4 << 20))
                .hasMessageContaining("murmuration.entities.storage = disk");
    }
}
