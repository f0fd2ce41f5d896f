package io.murmuration.core.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Tracks the terms and sizes of consecutive entries that are only in the journal. Sizes are summed over spans of about
 * 64 KiB, and interpolated within a span. Not thread-safe.
 */
public final class EvictedEntries {
    /** The heap that the embedded journal's index takes for a record, on average. */
    public static final long RECORD_INDEX_BYTES = 32;

    private static final long SPAN_BYTES = 64 << 10;
    /** An entry that exceeds a message has its own span, so that its size is known before it is read. */
    private static final long OWN_SPAN_BYTES = 128 << 10;

    /** The heap that a span takes here and in the Store. */
    private static final long SPAN_INDEX_BYTES = 192;

    /** The end of each span, after a mark for the start of the first. Empty if there are no entries. */
    private final ArrayList<Mark> marks = new ArrayList<>();

    /** The sizes are running totals. */
    private record Mark(long index, long term, long bytes, long indexBytes) {}

    public EvictedEntries(List<LogOutline.Span> spans) {
        spans.forEach(this::add);
    }

    /** The index size for each of so many entries, which were written in so many records. */
    public static long indexBytesPerEntry(long records, long entries) {
        return (RECORD_INDEX_BYTES * records + entries / 2) / entries;
    }

    /** Adds the next entry. */
    public void add(long index, long term, long bytes, long indexBytes) {
        int end = marks.size() - 1;
        if (isEmpty()
                || bytes > OWN_SPAN_BYTES
                || end().term() != term
                || end().bytes() - marks.get(end - 1).bytes() >= SPAN_BYTES) {
            add(new LogOutline.Span(index, index, term, bytes, indexBytes + SPAN_INDEX_BYTES));
        } else {
            marks.set(end, new Mark(index, term, end().bytes() + bytes, end().indexBytes() + indexBytes));
        }
    }

    private void add(LogOutline.Span span) {
        if (isEmpty()) {
            marks.add(new Mark(span.first() - 1, 0, 0, 0));
        }
        marks.add(new Mark(
                span.last(), span.term(), end().bytes() + span.bytes(), end().indexBytes() + span.indexBytes()));
    }

    public boolean isEmpty() {
        return marks.isEmpty();
    }

    long first() {
        return marks.get(0).index() + 1;
    }

    EntryId last() {
        return new EntryId(end().index(), end().term());
    }

    EntryId id(long index) {
        return new EntryId(index, at(index).term());
    }

    /** The size of the entries after any index. */
    public long bytesAfter(long index) {
        return isEmpty() ? 0 : end().bytes() - at(index).bytes();
    }

    /** The heap that it takes to find the entries after any index. */
    public long indexBytesAfter(long index) {
        return isEmpty() ? 0 : end().indexBytes() - at(index).indexBytes();
    }

    /** Forgets the entries up to any index. */
    public void dropTo(long index) {
        if (isEmpty() || index >= end().index()) {
            marks.clear();
            marks.trimToSize();
        } else if (index >= first()) {
            Mark start = at(index);
            marks.subList(1, firstReaching(index + 1)).clear();
            marks.set(0, start);
        }
    }

    List<LogOutline.Span> spans() {
        List<LogOutline.Span> spans = new ArrayList<>();
        for (int at = 1; at < marks.size(); at++) {
            Mark from = marks.get(at - 1);
            Mark to = marks.get(at);
            spans.add(new LogOutline.Span(
                    from.index() + 1,
                    to.index(),
                    to.term(),
                    to.bytes() - from.bytes(),
                    to.indexBytes() - from.indexBytes()));
        }
        return spans;
    }

    private Mark end() {
        return marks.get(marks.size() - 1);
    }

    private Mark at(long index) {
        if (index < first()) {
            return marks.get(0);
        } else if (index >= end().index()) {
            return end();
        }
        int position = firstReaching(index);
        Mark from = marks.get(position - 1);
        Mark to = marks.get(position);
        long part = index - from.index();
        long whole = to.index() - from.index();
        return new Mark(
                index,
                to.term(),
                from.bytes() + (to.bytes() - from.bytes()) * part / whole,
                from.indexBytes() + (to.indexBytes() - from.indexBytes()) * part / whole);
    }

    private int firstReaching(long index) {
        int found = Collections.binarySearch(marks, new Mark(index, 0, 0, 0), Comparator.comparingLong(Mark::index));
        return found < 0 ? -found - 1 : found;
    }
}
