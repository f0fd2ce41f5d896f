package io.murmuration.actor.driver;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.PurgeStep.Kind;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.MachineRpc.PurgeReport;
import io.murmuration.core.model.MachineRpc.PurgeWanted;
import io.murmuration.core.model.admin.Holders;
import io.murmuration.core.model.table.TableFailed;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in one phase of a purge, on its Machine's thread. It has no timer and stores nothing: each request
 * repeats the current step, and a replica that has restarted begins again. Not thread-safe.
 */
final class ReplicaPurge {
    /** The stages of the first phase in their order, and that of the second. */
    private enum Stage {
        CATCH_UP("It has not applied the start of the purge yet. If that lasts, run murmuration explain on it."),
        SETTLE(""),
        MARK("It waits for its journal."),
        WRITE("It writes its changes to its table."),
        COMPACT("It compacts its table."),
        SNAPSHOT("It takes a snapshot."),
        DROP("It drops its old log, once no other member or archiver needs that."),
        RETIRE("It deletes its old snapshots, once no backup or transfer reads them."),
        RELEASE("It waits for a scan or a comparison that reads its old table files."),
        DONE(""),
        SCRUB("It rewrites its journal.");

        final String activity;

        Stage(String activity) {
            this.activity = activity;
        }
    }

    private final Machine<?> core;
    private final ReplicaHost host;
    private final Executor background;
    private final Runnable afterCompaction;
    private final PurgeWanted wanted;
    private Stage stage;
    private String activity;
    private boolean failed;
    private long floor;
    private Holders holders = Holders.NONE;
    private Supplier<@Nullable String> deletions = () -> null;
    private @Nullable PurgeStep asked;
    private boolean inBackground;

    /** The table that may hold deleted rows, and the index up to which its changes delete them. */
    private @Nullable Backing table;

    private long tableIndex;
    private BooleanSupplier released = () -> true;

    /** The last journal record that may hold deleted data. */
    private long record;

    /** A snapshot from this index on holds none. */
    private long clean;

    ReplicaPurge(Machine<?> core, ReplicaHost host, Executor background, Runnable afterCompaction, PurgeWanted wanted) {
        this.core = core;
        this.host = host;
        this.background = background;
        this.afterCompaction = afterCompaction;
        this.wanted = wanted;
        this.stage = wanted.journal() ? Stage.SCRUB : Stage.CATCH_UP;
        this.activity = stage.activity;
    }

    PurgeReport requested(long appliedByAll) {
        floor = appliedByAll;
        step();
        return new PurgeReport(
                wanted.purge(),
                wanted.journal(),
                activity,
                failed,
                applied(),
                core.members().everyone().toList(),
                holders);
    }

    private long applied() {
        return core.hasState() ? core.applied().index() : 0;
    }

    private void step() {
        if (failed || inBackground) {
            return;
        }
        switch (stage) {
            case CATCH_UP -> {
                if (applied() >= wanted.index()) {
                    deletions = core.appliedState().expiry().unfinished();
                    enter(Stage.SETTLE);
                }
            }
            case SETTLE -> settle();
            case MARK -> host.toStore(ask(Kind.MARK, 0));
            case WRITE -> write();
            case COMPACT -> onTable(Objects.requireNonNull(table)::compact, this::compacted);
            case SNAPSHOT -> {
                if (applied() >= clean) {
                    host.toSnapshots(ask(Kind.SNAPSHOT, clean));
                }
            }
            case DROP -> {
                if (floor >= clean) {
                    host.toLog(ask(Kind.DROP, clean));
                }
            }
            case RETIRE -> host.toSnapshots(ask(Kind.RETIRE, clean));
            case RELEASE ->
                onTable(released::getAsBoolean, gone -> {
                    if (gone) {
                        enter(Stage.DONE);
                    }
                });
            case SCRUB -> host.toStore(ask(Kind.SCRUB, 0));
            case DONE -> {}
        }
    }

    private void enter(Stage next) {
        stage = next;
        activity = next.activity;
        asked = null;
        step();
    }

    private PurgeStep ask(Kind kind, long index) {
        PurgeStep step = asked != null ? asked : new PurgeStep(wanted.purge(), kind, index, record);
        asked = step;
        return step;
    }

    /** The holders are counted here, because those that expire later stay in the files. */
    private void settle() {
        String unfinished = deletions.get();
        if (unfinished != null) {
            activity = unfinished;
            return;
        }
        RowTable rows = core.appliedState().table();
        table = rows == null ? null : rows.backing();
        tableIndex = rows == null || rows.changesBytes() == 0 ? 0 : rows.index();
        holders = core.appliedState().expiry().holders();
        clean = applied();
        enter(Stage.MARK);
    }

    private void write() {
        if (isReplaced()) {
            enter(Stage.CATCH_UP);
        } else if (Objects.requireNonNull(table).writtenIndex() >= tableIndex) {
            enter(Stage.COMPACT);
        } else {
            host.toSnapshots(ask(Kind.SNAPSHOT, applied()));
        }
    }

    /** Whether another member's snapshot has replaced the table. */
    private boolean isReplaced() {
        RowTable rows = core.appliedState().table();
        return rows != null && !Objects.equals(rows.backing(), table);
    }

    /** Only a checkpoint that has not begun yet lacks the old files. */
    private void compacted(BooleanSupplier gone) {
        released = gone;
        afterCompaction.run();
        clean = Math.max(clean, applied() + 1);
        enter(Stage.SNAPSHOT);
    }

    private <T> void onTable(Supplier<T> work, Consumer<T> then) {
        inBackground = true;
        background.execute(() -> {
            try {
                T result = work.get();
                resume(() -> then.accept(result));
            } catch (TableFailed failure) {
                resume(() -> {
                    if (isReplaced()) {
                        enter(Stage.CATCH_UP);
                    } else {
                        fail(String.valueOf(failure.getMessage()));
                    }
                });
            }
        });
    }

    private void resume(Runnable action) {
        host.toMachine(new MachineMessage.Read(0, read -> {
            inBackground = false;
            action.run();
        }));
    }

    private void fail(String why) {
        failed = true;
        activity = why;
    }

    /** Handles the answer to any step, which may be repeated, or belong to another purge. */
    void ended(PurgeStep.Ended result) {
        if (failed || !result.step().equals(asked)) {
            return;
        }
        if (result.failure() != null) {
            fail(result.failure());
            return;
        }
        switch (stage) {
            case MARK -> {
                record = result.sequence();
                clean = Math.max(clean, result.index());
                enter(table == null ? Stage.SNAPSHOT : Stage.WRITE);
            }
            // A downloaded snapshot has not written the changes, so the next request looks again.
            case WRITE -> asked = null;
            case SNAPSHOT -> {
                clean = result.index();
                enter(Stage.DROP);
            }
            case DROP -> {
                boolean deleted = result.sequence() >= record;
                clean += deleted ? 0 : 1;
                enter(deleted ? Stage.RETIRE : Stage.SNAPSHOT);
            }
            case RETIRE -> enter(table == null ? Stage.DONE : Stage.RELEASE);
            case SCRUB -> {
                holders = result.plugins() ? Holders.PLUGINS : Holders.NONE;
                enter(Stage.DONE);
            }
            default -> throw new IllegalStateException("A purge asks for nothing in the stage " + stage + ".");
        }
    }
}
