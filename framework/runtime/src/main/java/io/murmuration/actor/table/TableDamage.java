package io.murmuration.actor.table;

import io.murmuration.core.model.table.TableFailed;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The corruption with which one run of a replica continues, until another member's table has arrived. Thread-safe. */
public final class TableDamage {
    private final AtomicBoolean reported = new AtomicBoolean();
    private volatile @Nullable TableFailed found;
    private volatile boolean lasting;
    private volatile Runnable listener = () -> {};

    /** The listener is called on any thread when {@link #takeReport} becomes true. */
    public void listen(Runnable onReport) {
        listener = onReport;
    }

    /** Records a failure if it is corruption, and returns it. */
    public TableFailed report(TableFailed failure) {
        if (failure.kind() == TableFailed.Kind.CORRUPT) {
            found = failure;
            if (!reported.getAndSet(true)) {
                listener.run();
            }
        }
        return failure;
    }

    /** Whether corruption has been found since the last call. */
    public boolean takeReport() {
        return reported.getAndSet(false);
    }

    public boolean exists() {
        return found != null;
    }

    /** No member has supplied a table, so stopping the replica would not help. */
    public void markLasting() {
        lasting = true;
    }

    public boolean isLasting() {
        return lasting;
    }

    public void clear() {
        found = null;
        lasting = false;
        reported.set(false);
    }

    /** The problem and its remedy, or empty. */
    public String sentence() {
        TableFailed failure = found;
        if (failure == null) {
            return "";
        }
        return failure.getMessage()
                + (lasting
                        ? " No other member has supplied an intact table, so this replica keeps its own and serves"
                                + " the rest. Start any member that is down. If every member reports this, do not"
                                + " reseed or erase any: restore a backup."
                        : " This replica keeps its table until another member's has arrived.");
    }
}
