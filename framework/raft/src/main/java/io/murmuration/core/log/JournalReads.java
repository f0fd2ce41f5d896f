package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LocalTimeoutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads evicted entries back from the journal. Only committed entries are evicted, so no truncation or change of role
 * can outdate a result. Each reader has one read in flight or one result in the heap. Not thread-safe.
 */
final class JournalReads {
    /** A failed read is repeated after T. This many failures in a row restart the replica. */
    static final int FAILURES_MAX = 5;

    /** The readers other than followers. */
    enum Local {
        MACHINE,
        FORK_CHECK,
        ARCHIVE
    }

    private final LogState state;

    /** By {@link Local} or follower. */
    private final Map<Object, Reader> readers = new LinkedHashMap<>();

    private long number;
    private long retryAt = Deadline.NEVER;

    private static final class Reader {
        /** The number of the read in flight, or 0. */
        long awaited;

        long first;
        List<Entry> entries = List.of();

        /** The size of the entries, or the limit of the read in flight. */
        long bytes;

        int failures;

        boolean endsBy(long index) {
            return awaited == 0 && first + Math.max(1, entries.size()) - 1 <= index;
        }
    }

    JournalReads(LogState state) {
        this.state = state;
    }

    /** Like {@link LogTail#slice} from an evicted entry on. Empty until they have been read, which this call starts. */
    List<Entry> slice(Object owner, long first, long bytesMax) {
        Reader reader = readers.computeIfAbsent(owner, absent -> new Reader());
        long offset = first - reader.first;
        if (offset >= 0 && offset < reader.entries.size()) {
            return Entry.prefix(reader.entries.subList((int) offset, reader.entries.size()), bytesMax);
        }
        if (reader.awaited == 0 && retryAt == Deadline.NEVER) {
            reader.awaited = ++number;
            reader.first = first;
            reader.entries = List.of();
            long limit = owner instanceof Local
                    ? state.limits().readBytes()
                    : state.limits().followerReadBytes(bytes() - reader.bytes);
            reader.bytes = Math.min(limit, state.tail().bytesAfter(first - 1));
            state.emit(new Effect.Read(number, first, state.tail().evictedTo(), reader.bytes));
        }
        return List.of();
    }

    /** Frees a reader's result if it ends by this index. */
    void consumed(Object owner, long index) {
        readers.computeIfPresent(owner, (same, reader) -> reader.endsBy(index) ? null : reader);
    }

    /** Frees all results that end by this index. */
    void dropTo(long index) {
        readers.values().removeIf(reader -> reader.endsBy(index));
    }

    /** Frees the results that were read under a much larger share. */
    void shrink() {
        readers.values()
                .removeIf(reader -> reader.entries.size() > 1
                        && reader.bytes
                                > Math.max(
                                        2 * state.limits().readBytes(),
                                        state.limits().followerReadBytes(0)));
    }

    /** Frees a result that exceeds every limit of a read, because its owner may be gone. */
    void forgetLarge(Object owner) {
        readers.computeIfPresent(owner, (same, reader) -> reader.bytes > ApplyWindow.SLICE_BYTES ? null : reader);
    }

    void forgetFollowers() {
        readers.keySet().removeIf(owner -> !(owner instanceof Local));
    }

    /** Takes the Store's answer. */
    void ended(long read, List<Entry> entries, @Nullable String failure, long now) {
        Reader reader = readers.values().stream()
                .filter(each -> each.awaited == read)
                .findFirst()
                .orElse(null);
        if (reader == null) {
            return;
        }
        reader.awaited = 0;
        reader.bytes = 0;
        if (reader.first <= state.tail().base().index()) {
            // The records may have been deleted during the read.
            readers.values().remove(reader);
        } else if (matchesLog(reader.first, entries)) {
            reader.entries = entries;
            reader.bytes = Entry.size(entries);
            reader.failures = 0;
        } else if (readers.remove(Local.ARCHIVE, reader)) {
            state.archiveReads().readFailed(failure == null ? "the journal returned other entries or none" : failure);
        } else {
            failed(reader, failure == null ? "it returned other entries or none" : failure, now);
        }
    }

    /** Index and term identify an entry (§5.3), so a truncated entry cannot pass for the one that replaced it. */
    private boolean matchesLog(long first, List<Entry> entries) {
        long index = first;
        for (Entry entry : entries) {
            if (entry.index() != index++
                    || entry.index() > state.tail().evictedTo()
                    || !state.tail().holds(entry.id())) {
                return false;
            }
        }
        return !entries.isEmpty();
    }

    private void failed(Reader reader, String why, long now) {
        String problem = "The journal cannot read the log from index " + reader.first + " (" + why + ")";
        if (++reader.failures == FAILURES_MAX) {
            throw new LocalTimeoutException(problem + ", so the replica restarts. Check this node's disk or database.");
        }
        retryAt = Deadline.after(now, state.settings().timeoutNanos());
        state.emit(new Effect.Warn(problem + ". The read will be repeated. Check this node's disk or database."));
    }

    long wakeAt() {
        return retryAt;
    }

    /** Whether the pause after a failure has just ended. */
    boolean resumes(long now) {
        boolean due = Deadline.due(retryAt, now);
        retryAt = due ? Deadline.NEVER : retryAt;
        return due;
    }

    /** The heap that results take or are about to take. */
    long bytes() {
        return readers.isEmpty()
                ? 0
                : readers.values().stream().mapToLong(reader -> reader.bytes).sum();
    }
}
