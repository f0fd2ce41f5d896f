package io.murmuration.persistence.journal;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A request to the writer thread. Requests are answered in arrival order. */
sealed interface JournalRequest {

    /** The largest request: 512 MiB. With it the offsets of a segment of 1 GiB stay below 2^31. */
    long BYTES_MAX = 512L << 20;

    /** Its size in the queue, which is also an upper bound on its size on disk. */
    long bytes();

    /** Completes the request with a failure. */
    void fail(Throwable failure);

    /** Stores events. */
    record Append(List<AtomicAppend> writes, long bytes, CompletableFuture<Void> answer) implements JournalRequest {

        static Append of(List<AtomicAppend> writes) {
            long bytes = 0;
            for (AtomicAppend write : writes) {
                bytes += RecordFrame.framedBytes(write.bodyBytes());
                bytes += streamRecordBytes(write.persistenceId());
            }
            return new Append(writes, bytes, new CompletableFuture<>());
        }

        /** A first write is preceded by a record that introduces the persistence id; a char takes at most 3 bytes. */
        private static long streamRecordBytes(String persistenceId) {
            return RecordFrame.framedBytes(2L * Integer.BYTES + 3L * persistenceId.length());
        }

        @Override
        public void fail(Throwable failure) {
            answer.completeExceptionally(failure);
        }
    }

    /** Deletes a persistence id's events up to a sequence number, inclusive. */
    record Delete(String persistenceId, long toSequenceNr, CompletableFuture<Void> answer) implements JournalRequest {

        static final int BODY_BYTES = Integer.BYTES + Long.BYTES;

        @Override
        public long bytes() {
            return RecordFrame.framedBytes(BODY_BYTES);
        }

        @Override
        public void fail(Throwable failure) {
            answer.completeExceptionally(failure);
        }
    }

    /** Reads the highest sequence number, after all writes submitted earlier. */
    record Highest(String persistenceId, CompletableFuture<Long> answer) implements JournalRequest {

        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public void fail(Throwable failure) {
            answer.completeExceptionally(failure);
        }
    }

    /** Takes one step towards a journal without the records that were deleted before the first request with this id. */
    record Scrub(UUID id, CompletableFuture<Scrubber.Progress> answer) implements JournalRequest {
        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public void fail(Throwable failure) {
            answer.completeExceptionally(failure);
        }
    }
}
