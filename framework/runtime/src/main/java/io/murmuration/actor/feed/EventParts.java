package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedQuery;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Joins the parts of an event that needs several pages. Not thread-safe. */
final class EventParts {

    /** A remote client asks the members in turn, so the one that sent the first part usually answers again. */
    static final int MISSES_MAX = 32;

    private int misses;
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
            if (++misses == MISSES_MAX) {
                clear();
            }
            return null;
        }
        misses = 0;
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
