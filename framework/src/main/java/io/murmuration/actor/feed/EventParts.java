package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedQuery;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Joins the parts of an event that needs several pages. Not thread-safe. */
final class EventParts {
    private ByteArrayOutputStream received = new ByteArrayOutputStream();
    private Optional<FeedQuery.Large> event = Optional.empty();

    /** How many bytes the next request skips. */
    int size() {
        return received.size();
    }

    /** Returns the complete rows, or null if the consumer must ask for the next part. */
    @Nullable
    List<byte[]> add(FeedQuery.Events page) {
        if (page.partOf().isEmpty()) {
            clear();
            return page.rows();
        }
        if (size() > 0 && !page.partOf().equals(event)) {
            clear();
            return null;
        }
        event = page.partOf();
        received.writeBytes(page.rows().get(0));
        if (size() < event.get().bytes()) {
            return null;
        }
        byte[] whole = received.toByteArray();
        clear();
        return List.of(whole);
    }

    private void clear() {
        received = new ByteArrayOutputStream();
    }
}
