package io.murmuration.actor.table;

import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.table.TableWriter;

/**
 * A stored snapshot with a source, in the form in which it is sent and backed up. It stays readable when that snapshot
 * is deleted, until it and all its writers are closed. Thread-safe.
 */
public final class TableExport implements AutoCloseable {
    private final TableEnvelope inline;
    private final SourceRows rows;
    private int writers;
    private boolean closed;

    TableExport(TableEnvelope envelope, SourceRows rows) {
        this.inline = envelope.withSource("");
        this.rows = rows;
    }

    /** Reads the snapshot from its first byte. */
    public synchronized Stream open() {
        if (closed) {
            throw TableFailed.closed();
        }
        Stream stream = new Stream(new TableWriter(inline, rows.cursor()));
        writers++;
        return stream;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (writers == 0) {
            rows.close();
        }
    }

    private synchronized void release() {
        if (--writers == 0 && closed) {
            rows.close();
        }
    }

    /** One pass over the bytes. One thread at a time may use it. */
    public final class Stream implements AutoCloseable {
        private final TableWriter writer;
        private boolean ended;

        private Stream(TableWriter writer) {
            this.writer = writer;
        }

        /** Returns the next bytes, which are fewer than asked for only at the end. */
        public byte[] next(int bytes) {
            return writer.next(bytes);
        }

        public long position() {
            return writer.position();
        }

        @Override
        public void close() {
            if (!ended) {
                ended = true;
                writer.close();
                release();
            }
        }
    }
}
