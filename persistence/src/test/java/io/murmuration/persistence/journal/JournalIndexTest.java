package io.murmuration.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests the detection of empty segments, which is queried after each write but recomputed only after a possible change.
 */
final class JournalIndexTest {
    private final JournalIndex index = new JournalIndex();

    private Segment begun(long number) {
        Segment segment = new Segment(SegmentId.of(number, 17), 100);
        index.add(segment);
        return segment;
    }

    @Test
    void emptySegmentBecomesDeadOnlyOnceANewerOneExists() {
        Segment first = begun(1);
        assertThat(index.dead()).isEmpty();
        assertThat(index.dead()).isEmpty();

        begun(2);

        assertThat(index.dead()).containsExactly(first);
    }

    @Test
    void deadSegmentIsListedUntilItIsRemoved() {
        Segment first = begun(1);
        begun(2);

        assertThat(index.dead()).containsExactly(first);
        assertThat(index.dead()).containsExactly(first);
        index.remove(first);
        assertThat(index.dead()).isEmpty();
    }
}
