package io.murmuration.tool.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class VerifyCommandTest {

    @Test
    void theDefaultTimeoutGrowsWithTheTableUpToWhatANodeAccepts() {
        assertThat(VerifyCommand.timeoutFor(0)).hasMinutes(5);
        assertThat(VerifyCommand.timeoutFor(10_000_000)).hasMinutes(15);
        assertThat(VerifyCommand.timeoutFor(Long.MAX_VALUE)).hasHours(24);
    }
}
