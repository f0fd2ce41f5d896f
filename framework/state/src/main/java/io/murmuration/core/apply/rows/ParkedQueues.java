package io.murmuration.core.apply.rows;

import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.table.Row;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Orders the parked timers again, by the effect key that they wait for. */
record ParkedQueues(ManagedRows rows) {
    /** How many timers wait for one effect key, and which is the earliest. */
    record Queue(int count, long dueMillis, long sequence) {
        static @Nullable Queue of(Row row) {
            RowInput in = new RowInput(row.value());
            return row.isDeleted() ? null : new Queue((int) in.number(), in.number(), in.number());
        }
    }

    @Nullable
    Queue get(String name) {
        return Queue.of(rows.get(RowKind.PARKED_QUEUE.named(name)));
    }

    void add(String name, Timer timer) {
        Row row = rows.get(RowKind.PARKED_QUEUE.named(name));
        Queue queue = Queue.of(row);
        byte[] added = RowKind.PARKED.inQueue(name, timer.dueMillis(), timer.sequence());
        rows.insert(added, ManagedRows.PRESENT);
        byte[] first = queue == null ? added : RowKind.PARKED.inQueue(name, queue.dueMillis(), queue.sequence());
        write(row, queue == null ? 1 : queue.count() + 1, Arrays.compareUnsigned(added, first) < 0 ? added : first);
    }

    void remove(String name, Timer timer) {
        Row row = rows.get(RowKind.PARKED_QUEUE.named(name));
        Queue queue = Queue.of(row);
        if (queue == null) {
            throw RowInput.corrupt();
        }
        rows.delete(new Row(RowKind.PARKED.inQueue(name, timer.dueMillis(), timer.sequence()), ManagedRows.PRESENT));
        byte[] first = RowKind.PARKED.inQueue(name, queue.dueMillis(), queue.sequence());
        if (queue.count() == 1) {
            rows.delete(row);
        } else if (queue.sequence() == timer.sequence()) {
            write(
                    row,
                    queue.count() - 1,
                    rows.next(RowKind.PARKED.inQueue(name), first).key());
        } else {
            write(row, queue.count() - 1, first);
        }
    }

    private void write(Row queue, int count, byte[] first) {
        RowOutput out = new RowOutput().number(count);
        rows.replace(
                queue,
                out.number(RowKind.numberIn(first, 2))
                        .number(RowKind.numberIn(first, 1))
                        .finish());
    }
}
