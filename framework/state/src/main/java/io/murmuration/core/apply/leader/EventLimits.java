package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.machine.Action;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The limits of a fold's events. Sizes differ between releases, so only a dry run may apply them. */
final class EventLimits {
    private static final int FOLD_BYTES_MAX = 4 << 20;

    /** So that many small events count too. */
    private static final int OVERHEAD_BYTES = 64;

    private EventLimits() {}

    /** Says why a fold with these actions is refused, or returns null. */
    static @Nullable String whyRefused(List<ManagedTables.Prepared> actions) {
        long total = 0;
        for (ManagedTables.Prepared each : actions) {
            if (each.value() != null && each.action() instanceof Action.Publish published) {
                long bytes = each.value().size() + 3L * published.key().length();
                if (bytes > FeedRows.PAGE_BYTES_MAX) {
                    return String.format(
                            Locale.ROOT,
                            "The event %s has %,d bytes with its key, and the limit is %,d. Split it.",
                            published.event().getClass().getSimpleName(),
                            bytes,
                            FeedRows.PAGE_BYTES_MAX);
                }
                total += bytes + OVERHEAD_BYTES;
            }
        }
        if (total > FOLD_BYTES_MAX) {
            return String.format(
                    Locale.ROOT,
                    "The fold publishes %,d bytes of events, and the limit is %,d. Split the work into several steps.",
                    total,
                    FOLD_BYTES_MAX);
        }
        return null;
    }
}
