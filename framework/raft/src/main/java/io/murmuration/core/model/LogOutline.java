package io.murmuration.core.model;

import java.util.List;

/**
 * What a replay keeps of the committed entries that it leaves in the journal.
 *
 * @param spans consecutive, in index order
 * @param configurations those of the entries that change the configuration
 */
public record LogOutline(List<Span> spans, List<Entry> configurations) {
    public static final LogOutline EMPTY = new LogOutline(List.of(), List.of());

    /**
     * Consecutive entries of one term.
     *
     * @param bytes the sum of their {@link Entry#size}
     * @param indexBytes the heap that it takes to find them in the journal
     */
    public record Span(long first, long last, long term, long bytes, long indexBytes) {}

    public LogOutline {
        spans = List.copyOf(spans);
        configurations = List.copyOf(configurations);
    }

    /** The last entry, or the given one if there is none. */
    public EntryId lastOr(EntryId base) {
        if (spans.isEmpty()) {
            return base;
        }
        Span span = spans.get(spans.size() - 1);
        return new EntryId(span.last(), span.term());
    }

    boolean holds(EntryId id) {
        return spans.stream()
                .anyMatch(span -> span.term() == id.term() && span.first() <= id.index() && id.index() <= span.last());
    }
}
