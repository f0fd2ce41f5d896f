package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.actor.StoredForms.SnapshotHead;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.feed.EventRow;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.MovedOutcomes;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.data.BackupOutline;
import io.murmuration.data.BackupRows;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a backup into items. Indices, sessions, the rows of deleted entities, and dropped tables and kinds are left
 * out. Not thread-safe.
 */
final class BackupReader {
    private final Layout layout;
    private final Instant taken;
    private final List<BackupSource> shards;
    private final Application application;
    private final Codec codec;
    private final @Nullable SourceSchema schema;
    private final Consumer<String> lines;
    private final Mail mail = new Mail();

    /** Checks a backup's file or directory. */
    BackupReader(Path backup, Application application, Consumer<String> lines) throws IOException {
        CheckedBackup checked = CheckedBackup.of(backup, lines);
        layout = checked.layout();
        taken = checked.taken();
        shards = checked.shards();
        SqlDates.chooseTimeZone(application);
        this.application = application;
        this.lines = lines;
        this.schema = application.hasEntities() ? new SourceSchema(application) : null;
        this.codec = application.codecOf(layout);
    }

    Layout layout() {
        return layout;
    }

    /** Equal for all copies of this backup. */
    String identity() {
        return shards.stream()
                .map(shard -> shard.info().groupId() + shard.head().last())
                .collect(Collectors.joining(" ", "", taken.toString()));
    }

    /** Where this backup has left the logs of its groups, after the forks that have led to them. */
    List<Fork> forks() {
        Set<Fork> earlier = new LinkedHashSet<>();
        List<Fork> own = new ArrayList<>();
        for (BackupSource shard : shards) {
            SnapshotHead head = shard.head();
            for (Fork fork : SuccessorRecords.forks(head.members(), head.group(), head.last())) {
                (fork.group().equals(head.group()) ? own : earlier).add(fork);
            }
        }
        return Stream.concat(earlier.stream(), own.stream()).toList();
    }

    void readInto(Item.Sink sink) throws IOException {
        try {
            List<Item.Shard> heads = new ArrayList<>();
            for (BackupSource shard : shards) {
                heads.add(note(shard));
            }
            sink.begin(new Item.Cut(layout, taken, heads, schema == null ? null : schema.carried()));
            for (int shard = 0; shard < shards.size(); shard++) {
                read(shard, sink);
            }
        } catch (Codec.CodecException unreadable) {
            throw CommandException.unusable("The application's classes cannot read " + layout.describe() + ". "
                    + unreadable.getMessage() + " Check --definition and --class-path.");
        }
    }

    private Item.Shard note(BackupSource shard) throws IOException {
        if (schema != null && shard.head().members().featureLevel() >= FeatureLevel.LOGGED_RESULTS) {
            Cells outline = BackupOutline.read(shard.file(), codec).cells();
            requireUpgraded(shard, outline);
            StoredSchema stored = StoredSchema.read(outline);
            if (stored != null) {
                schema.add(stored, outline);
            }
        }
        try (BackupRows rows = new BackupRows(shard.file())) {
            Snapshot head = rows.head();
            if (layout.isSharded()) {
                mail.note((ShardState<?>) codec.decodeHead(head.state()));
            } else if (head.state().manifest().startsWith(ShardState.class.getName())) {
                throw CommandException.unusable(layout.name() + " is one shard. Use a backup of its whole service.");
            }
            if (head.timeMillis() - head.clockMillis() > LogTime.AHEAD_MILLIS_REPORTED) {
                lines.accept("Warning: a clock was ahead, so Meta#time of "
                        + shard.info().group() + " stands at " + Instant.ofEpochMilli(head.timeMillis())
                        + ". To reset it, import an export with --reset-time.");
            }
            return new Item.Shard(
                    head.last(),
                    head.timeMillis(),
                    head.elapsedMillis(),
                    head.managed().version(),
                    head.managed().retention(),
                    head.members().featureLevel(),
                    HeldWork.ofBits(head.managed().held()));
        }
    }

    /** No item carries a pending upgrade, so the moved data would have the version without its command. */
    private static void requireUpgraded(BackupSource shard, Cells outline) {
        PendingUpgrade pending = PendingUpgrade.in(outline);
        if (pending != null) {
            throw CommandException.unusable(
                    ("The group " + shard.info().group() + " has not applied its upgrade from machine version "
                                            + pending.from() + ". " + pending.failure())
                                    .strip()
                            + " Wait until it has, and take the data again. If only this backup is left, first"
                            + " restore it without --shards, and start the nodes.");
        }
    }

    private void read(int shard, Item.Sink sink) throws IOException {
        try (BackupRows rows = new BackupRows(shards.get(shard).file());
                DeletedRows garbage = new DeletedRows(shards.get(shard).file())) {
            Snapshot head = rows.head();
            Object state = codec.decodeHead(head.state());
            if (!application.hasEntities()) {
                sink.accept(
                        shard,
                        new Item.State(
                                state instanceof ShardState<?> wrapper
                                        ? Objects.requireNonNull(wrapper.content())
                                        : state),
                        0);
            } else if (shards.get(shard).table() == null) {
                throw CommandException.unusable(
                        "The backup has one state, but the machine of --definition has entities.");
            }
            ManagedState managed = head.managed();
            for (Record each : Stream.of(managed.timers(), managed.effects(), managed.keys())
                    .<Record>flatMap(List::stream)
                    .toList()) {
                pass(shard, itemOf(each, null, head), sink);
            }
            Incarnations.Reader requests = new Incarnations.Reader();
            long outcomes = 0;
            for (Row row = rows.next(); row != null; row = rows.next()) {
                if (MovedOutcomes.reads(row)) {
                    outcomes += !sink.keepsOutcomes(shard, row) && ListedOutcomes.isUnused(row) ? 1 : 0;
                } else if (!garbage.includes(row.key())
                        && !(CellKeys.holdsValue(row.key()) && omits(StoredRelations.nameOf(row.key()), sink))) {
                    pass(shard, itemOf(row, head, requests), sink);
                }
            }
            if (outcomes > 0) {
                lines.accept("Warning: " + shards.get(shard).info().group() + " still awaits the repetition of "
                        + outcomes + " effects that a restore has undone. Their outcomes are left out, so a service"
                        + " that starts from this data delivers them again. Take the data once they have passed, or"
                        + " once you have discarded those that explain reports as EFFECTS_NOT_REPEATED.");
            }
        }
    }

    private boolean omits(String relation, Item.Sink sink) throws IOException {
        return schema != null && (schema.wasDropped(relation) || schema.drops(relation, sink));
    }

    /** As on a node, a dropped kind takes its timers and awaited answers with it, but not its effects and keys. */
    private void pass(int shard, @Nullable Item item, Item.Sink sink) throws IOException {
        TimerKey key = schema != null && item instanceof Item.Timer timer ? TimerKey.of(timer.key()) : null;
        String kind = item instanceof Item.Awaited awaited ? awaited.owner().kind() : key == null ? "" : key.kind();
        if (item != null && !omits("/" + kind, sink)) {
            sink.accept(shard, item, 0);
        }
    }

    private @Nullable Item itemOf(Row row, Snapshot head, Incarnations.Reader requests) {
        if (CellKeys.holdsValue(row.key())) {
            return cellOf(row);
        }
        if (FeedLoader.isEvent(row)) {
            EventRow event = EventRow.of(row.value());
            return new Item.Event(
                    event.key(),
                    FeedLoader.offsetOf(row),
                    event.timeMillis(),
                    head.elapsedMillis() - event.elapsedMillis(),
                    event.value());
        }
        if (FeedTable.isLocal(row.key())) {
            return new Item.FeedStart(FeedLoader.offsetOf(row));
        }
        ProjectionRecord projection = FeedLoader.projectionOf(row);
        if (projection != null) {
            return new Item.Projection(
                    projection.name(),
                    projection.count(),
                    projection.notes().loadsState(),
                    projection.isRetired(),
                    projection.notes().standing() == Standing.EDITED);
        }
        if (Incarnations.Reader.reads(row.key())) {
            Incarnations.Awaited awaited = requests.next(row.key(), new String(row.value(), UTF_8));
            return awaited == null
                    ? null
                    : new Item.Awaited(
                            new Item.Owner(awaited.kind(), awaited.entity()), awaited.request(), awaited.incarnation());
        }
        RowCounters counters = head.managed().rows();
        Record content = counters == null ? null : RowFormat.liveContentOf(row, counters);
        return content == null
                ? null
                : itemOf(
                        content,
                        content instanceof ManagedState.Timer ? null : Item.Owner.of(RowFormat.owner(row.value())),
                        head);
    }

    private Item cellOf(Row row) {
        List<String> names = CellKeys.namesOf(row.key());
        String table = names.get(2);
        Encoded stored = Row.entityOf(row.value());
        try {
            CellLayout cells = new CellLayout(application.kinds());
            Object value = application.codec.decodeCell(row.key(), stored);
            return new Item.Cell(
                    new Item.Owner(table.isEmpty() ? names.get(0) : cells.kindOf(table), names.get(1)),
                    table,
                    names.get(3),
                    value,
                    // The number may be stored in another class.
                    value instanceof Number ? application.codec.encodeEntity(value) : stored);
        } catch (RuntimeException unreadable) {
            application.requireDeclared(StoredRelations.nameOf(row.key()));
            throw new Codec.CodecException(
                    "Entity " + CellKeys.describe(row.key()) + ": " + unreadable.getMessage(), unreadable);
        }
    }

    private @Nullable Item itemOf(Record content, Item.@Nullable Owner owner, Snapshot head) {
        long now = head.elapsedMillis();
        if (content instanceof ManagedState.Timer timer) {
            // A parked timer is due, so the leader parks it again if it must.
            return timer.command().manifest().equals(Maintenance.class.getName())
                    ? null
                    : new Item.Timer(
                            timer.key(),
                            timer.dueInMillis(now, head.clockMillis()),
                            timer.isOnClock() ? Instant.ofEpochMilli(timer.dueMillis()) : null,
                            timer.hold() instanceof ManagedState.SetAside aside ? aside.why() : null,
                            opened(timer.command()));
        }
        if (content instanceof ManagedState.Effect effect) {
            boolean arrived =
                    Mail.isEnvelope(effect.value().manifest()) && mail.hasArrived(codec.decode(effect.value()));
            return arrived
                    ? null
                    : new Item.Effect(
                            owner,
                            effect.key(),
                            effect.id(),
                            effect.index(),
                            effect.timeMillis(),
                            effect.ageMillis(now, head.timeMillis()),
                            opened(effect.value()));
        }
        ManagedState.Key key = (ManagedState.Key) content;
        return new Item.Key(
                owner,
                IdempotencyKeys.keyOfUse(key.key()),
                key.fingerprint(),
                key.contents(),
                key.index(),
                now - key.elapsedMillis(),
                key.reply());
    }

    private Encoded opened(Encoded value) {
        return Mail.isEnvelope(value.manifest())
                ? application.codec.encode(Objects.requireNonNull(((Relayed<?>) codec.decode(value)).command()))
                : value;
    }
}
