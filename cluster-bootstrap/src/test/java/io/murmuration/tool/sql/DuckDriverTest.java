package io.murmuration.tool.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DuckDriverTest {
    @ParameterizedTest
    @CsvSource({"v1.5.6, false", "v2.0.1, true", "v2.1.0, true", "v20.0.0, false", "v3.0.0, false"})
    void acceptsOnlyTheMajorVersionThatTheToolWasBuiltFor(String found, boolean accepted) {
        assertThat(DuckDriver.isCompatible(found, "2.0.1.0")).isEqualTo(accepted);
    }
}
