package io.murmuration.core.apply.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.internal.Partitions;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class DroppedPartitionsTest {
    @Test
    void remembersTheDocumentedNumberOfPartitionsWithinAPage() {
        DroppedPartitions dropped = new DroppedPartitions(Partitions.at('/'), FeedOffset.START);
        for (int n = 1; n <= 1_300; n++) {
            dropped.add(new UUID(0, n) + "/a", new FeedOffset(n, n));
        }
        assertThat(dropped.after(FeedOffset.START, FeedHistory.NONE))
                .singleElement()
                .matches(row -> row.length < FeedRows.PAGE_BYTES_MAX);
    }
}
