package io.murmuration.tool.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.table.TableFailed;
import org.junit.jupiter.api.Test;

final class VerifyCommandTest {

    @Test
    void aCorruptMemberIsToldFromASilentOne() {
        assertThat(VerifyCommand.labelOf("Its state cannot be hashed: " + TableFailed.corrupt("a bad block", null)))
                .isEqualTo("CORRUPT");
        assertThat(VerifyCommand.labelOf("It did not answer.")).isEqualTo("NO ANSWER");
    }

    @Test
    void theDefaultTimeoutGrowsWithTheTableUpToWhatANodeAccepts() {
        assertThat(VerifyCommand.timeoutFor(0)).hasMinutes(5);
        assertThat(VerifyCommand.timeoutFor(10_000_000)).hasMinutes(15);
        assertThat(VerifyCommand.timeoutFor(Long.MAX_VALUE)).hasHours(24);
    }
}
