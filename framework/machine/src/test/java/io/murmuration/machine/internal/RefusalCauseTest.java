package io.murmuration.machine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RefusalCauseTest {
    @Test
    void onlyTheReleasedCausesAreMatchedByTheirSentences() {
        assertThat(Stream.of(RefusalCause.values()).filter(cause -> !cause.hasCode()))
                .as("Give a new cause no pattern, and send it with reason().")
                .hasSize(20);
    }

    @Test
    void aCodeDecidesWhateverFollowsIt() {
        assertThat(RefusalCause.REPLY_TOO_LARGE.reason("Any\nwords.")).isEqualTo("[REPLY_TOO_LARGE] Any\nwords.");
        assertThat(RefusalCause.of("[REPLY_TOO_LARGE] Any\nwords.")).isEqualTo(RefusalCause.REPLY_TOO_LARGE);
        assertThat(RefusalCause.of("[OF_A_LATER_RELEASE] " + Refusals.NONE_SET_ASIDE))
                .isEqualTo(RefusalCause.OTHER);
    }

    @Test
    void aCodeThatAnExceptionQuotesHasNoEffect() {
        assertThat(RefusalCause.of("The fold for Claim threw java.lang.Error: [REPLY_TOO_LARGE] Any words."))
                .isEqualTo(RefusalCause.OTHER);
    }

    @Test
    void aTimeoutCanQuoteACode() {
        String problem = RefusalCause.STORED_NAMESAKE.reason("Any words.");

        assertThat(RefusalCause.STORED_NAMESAKE.isQuotedIn("It has timed out. " + problem))
                .isTrue();
        assertThat(RefusalCause.REPLY_TOO_LARGE.isQuotedIn(problem)).isFalse();
    }
}
