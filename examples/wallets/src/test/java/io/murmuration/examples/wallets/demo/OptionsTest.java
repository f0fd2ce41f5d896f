package io.murmuration.examples.wallets.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OptionsTest {
    @Test
    void theDefaultIsTenMillionWallets() {
        assertThat(Options.parse(List.of()).entities()).isEqualTo(10_000_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--entities", "--entities 999", "--entities 1e7", "--entities 9999999999", "--fast", "-Dx"})
    void namesTheOptionThatIsWrong(String line) {
        List<String> arguments = List.of(line.split(" "));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.parse(arguments))
                .withMessageContaining(arguments.get(0));
    }
}
