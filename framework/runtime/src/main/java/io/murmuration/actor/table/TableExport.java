package io.murmuration.actor.table;

import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.table.TableWriter;
import org.jspecify.annotations.Nullable;

/**
 * A stored snapshot with a source, in the form in which it is sent and backed up. It stays readable when that snapshot
 * is deleted, until it and all its writers are closed. Thread-safe.
 */
public final class TableExport implements AutoCloseable {
    private final TableEnvelope inline;
    private final SourceRows rows;
    private final TableDamage damage;
    private int writers;
    private boolean closed;

    TableExport(TableEnvelope envelope, SourceRows rows, TableDamage damage) {
        this.damage = damage;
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

        /** The writer cannot continue after it. */
        private @Nullable TableFailed failure;

        private Stream(TableWriter writer) {
            this.writer = writer;
        }

        /** Returns the next bytes, which are fewer than asked for only at the end. */
        public byte[] next(int bytes) {
            if (failure != null) {
                throw failure;
            }
            try {
                return writer.next(bytes);
            } catch (TableFailed failed) {
                failure = failed;
                throw damage.report(failed);
            }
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
