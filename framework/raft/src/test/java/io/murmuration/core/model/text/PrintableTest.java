package io.murmuration.core.model.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PrintableTest {
    private static final String EMOJI = Character.toString(0x1F600);

    @Test
    void escapesWhatBreaksOrHidesALineAndKeepsOtherText() {
        String text = new String(new int[] {'\n', 0x1B, 0x85, 0x2028, 0x202E, 0xD800}, 0, 6);

        assertThat(Printable.of(text)).isEqualTo("\\u000a\\u001b\\u0085\\u2028\\u202e\\ud800");
        assertThat(Printable.of("Größe %s {} " + EMOJI)).isEqualTo("Größe %s {} " + EMOJI);
        assertThat(Printable.quoted("a\"b\\")).isEqualTo("\"a\\\"b\\\\\"");
    }

    @Test
    void cutsBetweenCharacters() {
        assertThat(Printable.of("abc", 3)).isEqualTo("abc");
        assertThat(Printable.of("abcd", 3)).isEqualTo("abc...");
        assertThat(Printable.of(EMOJI.repeat(9), 3)).isEqualTo(EMOJI + "...");
        assertThat(Printable.of("\n".repeat(9), 12)).hasSize(15);
    }

    @Test
    void keepsBothEndsOfAnError() {
        assertThat(Printable.error("cause remedy", 12)).isEqualTo("cause remedy");
        assertThat(Printable.error("cause " + "x".repeat(99) + "remedy", 12)).isEqualTo("cause ...remedy");
        assertThat(Printable.error(EMOJI.repeat(9), 6)).isEqualTo(EMOJI + "..." + EMOJI);
    }

    @Test
    void copiesAnExceptionOnlyIfAMessageIsNotPrintable() {
        Exception plain = new IllegalStateException("plain", new IllegalArgumentException("cause"));
        Exception broken = new IllegalStateException("outer", new IllegalArgumentException("a\nb"));

        assertThat(Printable.failure(plain)).isSameAs(plain);
        assertThat(Printable.failure(broken))
                .hasMessage("java.lang.IllegalStateException: outer")
                .hasRootCauseMessage("java.lang.IllegalArgumentException: a\\u000ab");
        assertThat(Printable.failure(broken).getStackTrace()).isEqualTo(broken.getStackTrace());
    }
}
