package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Lineage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves committed entries to archivers, in any role. It holds no entry between two messages. Not thread-safe. */
public final class ArchiveReads {
    /** The size of a slice, unless a larger entry was asked for. */
    public static final int SLICE_BYTES = 2 << 20;

    private static final int WAITING_MAX = 4;

    /**
     * Asks for the entries after an index.
     *
     * @param bytesMax 0 for no entries
     * @param large whether the first entry may exceed that size
     */
    public record Request(long after, int bytesMax, boolean large, Consumer<Slice> reader) {}

    /**
     * Answers a request.
     *
     * @param base the index after which the log begins
     * @param previous the entry at the requested index, or null unless the log knows it to be committed
     * @param entries committed, and all of one term
     * @param oversized whether there are none because the next entry exceeds the request's size
     * @param retainableBytes how much a pin at the requested index can keep
     * @param failure why the entries cannot be read now, as a clause
     */
    public record Slice(
            long base,
            @Nullable EntryId previous,
            List<Entry> entries,
            boolean oversized,
            Lineage lineage,
            long retainableBytes,
            @Nullable String failure) {}

    private final LogState state;

    /** The first one waits for the journal. */
    private final Queue<Request> waiting = new ArrayDeque<>(1);

    ArchiveReads(LogState state) {
        this.state = state;
    }

    void add(Request request) {
        if (!needsJournal(request)) {
            answerFromHeap(request);
        } else if (waiting.size() == WAITING_MAX) {
            answer(request, List.of(), WAITING_MAX + " other reads are waiting for the journal");
        } else {
            waiting.add(request);
            resume();
        }
    }

    /** Continues after a read of the journal has ended. */
    void resume() {
        while (!waiting.isEmpty()) {
            Request request = waiting.element();
            if (needsJournal(request)) {
                List<Entry> read =
                        state.reads().slice(JournalReads.Local.ARCHIVE, request.after() + 1, request.bytesMax());
                if (read.isEmpty()) {
                    return;
                }
                long term = read.get(0).term();
                answer(
                        request,
                        read.stream().takeWhile(entry -> entry.term() == term).toList(),
                        null);
            } else {
                answerFromHeap(request);
            }
            waiting.remove();
        }
        state.reads().consumed(JournalReads.Local.ARCHIVE, Long.MAX_VALUE);
    }

    /** The archiver can ask another replica, so this one neither repeats the read nor restarts. */
    void readFailed(String why) {
        Request request = waiting.poll();
        if (request != null) {
            answer(request, List.of(), why);
        }
    }

    private boolean needsJournal(Request request) {
        return hasNext(request)
                && !isOversized(request)
                && request.after() < state.tail().evictedTo();
    }

    private boolean hasNext(Request request) {
        return request.bytesMax() > 0
                && request.after() >= state.tail().base().index()
                && request.after() < state.commit();
    }

    private boolean isOversized(Request request) {
        return hasNext(request)
                && !request.large()
                && state.tail().estimatedSize(request.after() + 1) > request.bytesMax();
    }

    private void answerFromHeap(Request request) {
        LogTail tail = state.tail();
        List<Entry> entries = new ArrayList<>();
        if (hasNext(request) && !isOversized(request)) {
            long first = request.after() + 1;
            long last = tail.lastIndexUpToTerm(tail.term(first), state.commit());
            long bytes = 0;
            for (long index = first; index <= last; index++) {
                bytes += tail.size(index);
                if (index > first && bytes > request.bytesMax()) {
                    break;
                }
                entries.add(tail.entry(index));
            }
        }
        answer(request, entries, null);
    }

    private void answer(Request request, List<Entry> entries, @Nullable String failure) {
        long base = state.tail().base().index();
        boolean known = request.after() >= base && request.after() <= state.commit();
        Slice slice = new Slice(
                base,
                known ? state.tail().id(request.after()) : null,
                entries,
                isOversized(request),
                state.forks().lineage(),
                state.archivePins().retainableBytes(known ? request.after() : base),
                failure);
        state.emit(new Effect.Archive(request.reader(), slice));
    }
}
