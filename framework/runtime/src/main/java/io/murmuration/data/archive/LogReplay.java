package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.UndoneTime;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.data.BackupRows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.HeldWork;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies one archived log to its base, with the code of a replica. It runs no fold, and keeps the rows on disk. Not
 * thread-safe.
 */
public final class LogReplay implements Closeable {
    /** The table may take twice as much. */
    public static final long CHANGES_BYTES = 16 << 20;

    private static final long REPLY_BYTES_MAX = 1 << 20;

    private final Blueprint<?> blueprint;
    private final ScratchRows rows;
    private final AppliedState<?> state;

    /** Null for a backup without a log. */
    private final @Nullable LogCursor cursor;

    private final ArrayDeque<Entry> ahead = new ArrayDeque<>();

    /**
     * What a replay runs on.
     *
     * @param machine that of a {@link StandIn}, or any release's
     * @param scratch a directory with room for twice the group's rows
     * @param changesBytes see {@link #CHANGES_BYTES}
     */
    public record Setup(
            StateMachine<?> machine, Codec codec, MachineSettings settings, Path scratch, long changesBytes) {}

    /** Checks and loads a log's base. */
    public LogReplay(Interval interval, Interval.Base base, int log, Setup setup) throws IOException {
        this(
                checked(base, log),
                base.groups().get(log),
                interval.timeline().logs().get(log).groupId(),
                interval.read(log, base.groups().get(log).index()),
                setup);
    }

    /** Loads a backup that a replay has written, so that it can get its {@linkplain #storeOutcomes outcomes}. */
    public LogReplay(Path backup, BackupInfo info, Setup setup) throws IOException {
        this(backup, info, UUID.fromString(info.groupId()), null, setup);
    }

    private LogReplay(Path file, BackupInfo info, UUID id, @Nullable LogCursor cursor, Setup setup) throws IOException {
        this.cursor = cursor;
        this.blueprint = blueprint(info.group(), id, setup.machine(), setup);
        this.state = initial(blueprint);
        this.rows = new ScratchRows(setup.scratch(), setup.changesBytes());
        try (BackupRows backup = new BackupRows(file)) {
            Snapshot head = backup.head();
            if (!backup.hasTable()) {
                throw new NotRestorable(
                        "The group " + info.group() + " has a plain state, whose log holds no results.");
            }
            Image<?> image = Image.of(head, blueprint.codec());
            RowTable table = rows.load(backup, info.bytes(), Objects.requireNonNull(state.table()));
            EntityState<?> entities = Objects.requireNonNull(EntityState.in(state.state()));
            state.restore(image.withState(EntityState.rewrapped(image.state(), entities.with(table))));
        } catch (IOException | RuntimeException e) {
            rows.close();
            throw e;
        }
    }

    private static Path checked(Interval.Base base, int log) throws IOException {
        check(base, log);
        return base.file(log);
    }

    private static <S> Blueprint<S> blueprint(String group, UUID id, StateMachine<S> machine, Setup setup) {
        return new Blueprint<>(group, new Peer(group, id), machine.spi().unobserved(), setup.codec(), setup.settings())
                .withId(id);
    }

    private static <S> AppliedState<S> initial(Blueprint<S> blueprint) {
        AppliedState<S> state =
                new AppliedState<>(blueprint, Members.NONE, blueprint.machine().initial());
        state.acceptAnySchema();
        return state;
    }

    /** Reads a whole file of a base, which must be the one that its segment names. */
    public static void check(Interval.Base base, int log) throws IOException {
        Path file = base.file(log);
        if (Files.exists(file) && !Files.isReadable(file)) {
            throw new IOException("This user may not read " + file + ".");
        }
        BackupInfo found;
        try {
            found = BackupFormat.read(file, OutputStream.nullOutputStream());
        } catch (IOException unusable) {
            throw new DamagedFile(file, unusable);
        }
        if (!found.equals(base.groups().get(log))) {
            throw new DamagedFile(file, "is another backup than the archive lists");
        }
    }

    /** The state after the last applied entry. */
    public AppliedState<?> state() {
        return state;
    }

    /**
     * Applies the entries up to an index, or to the end of the interval's chain.
     *
     * @param before receives each entry before it is applied
     */
    public void applyUntil(long index, Consumer<Entry> before) throws IOException {
        while (state.applied().index() < index && (!ahead.isEmpty() || ahead.addAll(cursor().next()))) {
            Entry entry = ahead.remove();
            before.accept(entry);
            state.fold(entry, null);
            writeIfFull();
            if (state.sessions().replyBytes() > REPLY_BYTES_MAX) {
                state.evictReplies(0);
            }
        }
    }

    private LogCursor cursor() {
        return Objects.requireNonNull(cursor);
    }

    private void writeIfFull() {
        RowTable table = Objects.requireNonNull(state.table());
        if (table.isFull()) {
            rows.write(table);
            state.trimTable();
        }
    }

    /** Gives the state the stored outcomes of the effects that its restore undoes. No entry may follow. */
    public void storeOutcomes(UndoneTime undone, Iterator<byte[]> outcomes) {
        ListedOutcomes stored = state.managed().outcomes;
        // A table tells the changes that it has not written by their indices.
        long index = state.applied().index();
        state.rows().begin(++index);
        stored.begin(undone, state.time().elapsedMillis());
        while (outcomes.hasNext()) {
            state.rows().begin(++index);
            stored.store(ListedOutcome.of(outcomes.next()));
            writeIfFull();
        }
    }

    /** See {@link LogCursor#timeBefore}. The entry must be the one that is being applied. */
    public Instant timeBefore(Entry entry) {
        return cursor().timeBefore(entry);
    }

    /** See {@link LogCursor#millisOf}. The entry must be the one that is being applied. */
    public long millisOf(Entry entry) {
        return cursor().millisOf(entry);
    }

    /**
     * Writes the state as the snapshot of a backup. It has no sessions, which every restore ends.
     *
     * @param last not below the last applied entry. A restore advances the index from there
     */
    public void writeSnapshot(EntryId last, OutputStream out) throws IOException {
        writeSnapshot(last, Set.of(), out);
    }

    /** The same for a backup that also holds these kinds of work. */
    public void writeSnapshot(EntryId last, Set<HeldWork> hold, OutputStream out) throws IOException {
        RowTable table = Objects.requireNonNull(state.table());
        Snapshot head = new Image<>(
                        last,
                        atFloor(forked(state.members())),
                        state.time(),
                        0,
                        0,
                        Sessions.Table.EMPTY,
                        EntityState.withoutTable(Objects.requireNonNull(state.state())),
                        state.managed().copy().holding(HeldWork.bits(hold)))
                .encoded(blueprint.id(), blueprint.codec(), Long.MAX_VALUE);
        TableEnvelope envelope =
                new TableEnvelope(table.size(), table.rowBytes(), "", SnapshotFormat.toBlocks(head, Long.MAX_VALUE));
        try (TableWriter writer = new TableWriter(envelope, table.cursor())) {
            while (writer.position() < writer.size()) {
                out.write(writer.next(Blocks.BLOCK_BYTES));
            }
        }
    }

    /** A log with results is at most one level below the floor, whose activation changes nothing in its state. */
    private static Members atFloor(Members members) {
        return members.withFeatureLevel(Math.max(members.featureLevel(), FeatureLevel.FLOOR));
    }

    /** The backup's own index does not tell where it has left the log. */
    private Members forked(Members members) {
        List<Fork> forks = SuccessorRecords.forks(members, blueprint.id(), state.applied());
        return members.withPredecessors(members.predecessors().withForks(forks));
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
