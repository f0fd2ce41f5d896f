package io.murmuration.actor.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EventPartsTest {
    private final EventParts parts = new EventParts();

    @Test
    void startsAgainIfAnotherReplicaHasEncodedTheEventDifferently() {
        assertThat(addNextOf(new byte[] {1, 2})).isNull();
        for (int miss = 0; miss < EventParts.MISSES_MAX; miss++) {
            assertThat(addNextOf(new byte[] {2, 1})).isNull();
        }
        assertThat(addNextOf(new byte[] {2, 1})).isNull();
        assertThat(addNextOf(new byte[] {2, 1})).containsExactly(new byte[] {2, 1});
        assertThat(parts.size()).isZero();
    }

    @Test
    void completesWhileDifferentEncodingsAlternate() {
        assertThat(addNextOf(new byte[] {1, 2})).isNull();
        assertThat(addNextOf(new byte[] {2, 1})).isNull();
        assertThat(addNextOf(new byte[] {1, 2})).containsExactly(new byte[] {1, 2});
    }

    private List<byte[]> addNextOf(byte[] row) {
        return parts.add(new FeedQuery.Events(
                FeedQuery.Presence.RETAINED,
                FeedOffset.START,
                1,
                List.of(new byte[] {row[parts.size()]}),
                Optional.of(new FeedQuery.Large(row.length, Arrays.hashCode(row)))));
    }
}
