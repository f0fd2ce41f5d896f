package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.StateMachine;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class DefinitionOptionsTest {

    static StateMachine<?> broken() {
        throw new IllegalStateException("It has no fold.");
    }

    @Test
    void theExceptionOfADefinitionEndsInOnePeriod() {
        DefinitionOptions options = CommandLine.populateCommand(
                new DefinitionOptions(), "--definition=" + getClass().getName() + ".broken");

        assertThatThrownBy(options::load).hasMessageContaining("It has no fold. Pass --class-path");
    }
}
