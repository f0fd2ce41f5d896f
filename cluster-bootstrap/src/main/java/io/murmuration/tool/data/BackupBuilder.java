package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.BackupInfo;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.MovedOutcomes;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.sharding.backup.EntityPlacement;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.tool.cli.CommandException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds a backup from items, which it moves to the shards of their entities. Equal input gives equal files. Not
 * thread-safe.
 */
final class BackupBuilder implements Item.Sink, Closeable {
    static final long HEAP_BYTES = 32 << 20;

    /**
     * What to build.
     *
     * @param seed determines all ids
     * @param scratch a directory with room for the data
     * @param origins describes the origin of an item
     */
    record Plan(
            Layout layout,
            String seed,
            Path scratch,
            long heapBytes,
            LongFunction<String> origins,
            Consumer<String> progress) {}

    private final Application application;
    private final Plan plan;
    private final Layout layout;
    private final Codec codec;
    private final @Nullable ShardedGroup<?> service;
    private final List<String> groups;
    private final Sorter rows;
    private final PendingOrder pending;
    private final MovedOutcomes moved = new MovedOutcomes();
    private final Sorter outcomes;
    private final Mail mail = new Mail();
    private final FeedEnd feedEnd = new FeedEnd();
    private final List<NewShard> shards = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> dropped = new HashSet<>();
    private @Nullable StoredSchema source;
    private Instant taken = Instant.EPOCH;
    private boolean reshards;
    private @Nullable EntityPlacement placement;

    BackupBuilder(Application application, Plan plan) throws IOException {
        this.application = application;
        this.plan = plan;
        this.layout = plan.layout();
        this.codec = application.codecOf(layout);
        this.service = layout.isSharded() ? application.service(layout) : null;
        this.groups = layout.groupNames();
        this.rows = new Sorter(plan.scratch(), plan.heapBytes());
        this.pending = new PendingOrder(plan.scratch(), plan.heapBytes() / 2);
        this.outcomes = new Sorter(plan.scratch(), plan.heapBytes() / 8);
    }

    @Override
    public void begin(Item.Cut cut) {
        taken = cut.taken();
        source = cut.schema();
        if (source != null) {
            dropped.addAll(source.dropped());
        }
        reshards = !layout.placesLike(cut.layout());
        Partitions before = cut.layout().partitions();
        if (cut.layout().isSharded() && layout.isSharded() && !before.equals(layout.partitions())) {
            warnings.add("The service changes from " + before + " to " + layout.partitions()
                    + ", as --definition declares. Only a release with the new rule can run it.");
        }
        if (reshards && !application.hasEntities()) {
            throw CommandException.unusable(
                    "Only entities can move to another number of shards. This machine has one state,"
                            + " which cannot be split.");
        }
        if (service != null && application.hasEntities()) {
            Layout declared = application.layout();
            placement = new EntityPlacement(
                    service, cut.layout().groups(), before, declared == null || !declared.isSharded());
        }
        IntSummaryStatistics versions =
                cut.shards().stream().mapToInt(Item.Shard::version).summaryStatistics();
        if (versions.getMax() > application.machine.options().version()) {
            throw CommandException.unusable("The data has machine version " + versions.getMax()
                    + ". Pass the classes of a release that implements it.");
        }
        if (reshards && versions.getMin() != versions.getMax()) {
            throw CommandException.unusable(
                    "The shards have different machine versions. Finish the upgrade, and take the data again.");
        }
        Item.Shard latest = cut.shards().stream().reduce(BackupBuilder::later).orElseThrow();
        long jump = (latest.elapsedMillis()
                        - cut.shards().stream()
                                .mapToLong(Item.Shard::elapsedMillis)
                                .min()
                                .orElseThrow())
                / 1_000;
        if (reshards && jump > 0) {
            warnings.add("Meta.elapsed() advances by up to " + jump
                    + " s. Timers keep their delays, but a deadline that an entity has stored passes earlier.");
        }
        for (int number = 0; number < layout.groups(); number++) {
            shards.add(new NewShard(
                    number,
                    idOf(groups.get(number)),
                    reshards ? latest : cut.shards().get(number),
                    rows,
                    application,
                    plan.origins()));
        }
    }

    /** No entity may see an index, a term or a time go back, and no pending command may depend on a later entry. */
    private static Item.Shard later(Item.Shard one, Item.Shard other) {
        return new Item.Shard(
                new EntryId(
                        Math.max(one.last().index(), other.last().index()),
                        Math.max(one.last().term(), other.last().term())),
                Math.max(one.timeMillis(), other.timeMillis()),
                Math.max(one.elapsedMillis(), other.elapsedMillis()),
                one.version(),
                new ManagedState.Retention(
                        Math.max(one.retention().millis(), other.retention().millis()),
                        Math.max(one.retention().bytes(), other.retention().bytes())),
                Math.max(one.featureLevel(), other.featureLevel()),
                HeldWork.union(one.held(), other.held()));
    }

    private UUID idOf(String name) {
        return UUID.nameUUIDFromBytes(
                (plan.seed() + " " + layout.shards() + layout.partitions().suffix() + " " + name).getBytes(UTF_8));
    }

    @Override
    public void accept(int from, Item item, long origin) {
        if (item instanceof Item.Dropped gone) {
            dropped.add(gone.relation());
            return;
        }
        if (feedEnd.takes(from, item, reshards)) {
            return;
        }
        String entity = application.hasEntities() ? entityOf(item) : null;
        List<NewShard> targets = entity != null
                ? List.of(shards.get(shardOf(entity, from, item)))
                : reshards ? targetsWithoutEntity(item) : List.of(shards.get(from));
        for (NewShard shard : targets) {
            shard.origin = origin;
            try {
                add(shard, item);
            } catch (EntityRefused | Codec.CodecException refused) {
                throw CommandException.unusable(String.valueOf(refused.getMessage()));
            }
        }
    }

    @Override
    public boolean keepsOutcomes(int from, Row row) {
        return moved.read(row, outcome -> {
            OptionalInt shard =
                    placement == null ? OptionalInt.of(0) : placement.shardOf(outcome.entity(), from, false);
            shard.ifPresent(number -> outcomes.add(number, Row.DELETED, outcome.bytes(), 0));
            return shard.isPresent();
        });
    }

    private void addOutcomes() throws IOException {
        outcomes.sort();
        for (NewShard shard : shards) {
            MovedOutcomes.Shard target = moved.shard(shard::add);
            outcomes.valuesOf(shard.number).forEachRemaining(value -> target.add(ListedOutcome.of(value)));
            target.finish(shard.start.elapsedMillis());
        }
        if (moved.needsDecisions()) {
            warnings.add("The data is from an undo, and has pending work that has begun since. The new shards cannot"
                    + " tell that from the undone work, so each effect that equals an undone one waits for a decision."
                    + " Decide on them one by one, and not with --all.");
        }
    }

    @Override
    public void stateWasEdited() {
        feedEnd.edited = true;
    }

    /** Spreads the forks over the new shards, because each stores only a few. An archive reads those of all. */
    void continues(List<Fork> forks) {
        for (int at = 0; at < forks.size(); at++) {
            shards.get(at % shards.size()).forks.add(forks.get(at));
        }
    }

    /** Whether the events and offsets that it has accepted are in the backup. */
    boolean keepsFeed() {
        return !reshards && application.machine.options().publishing() != null;
    }

    private int shardOf(String entity, int from, Item item) {
        EntityPlacement rule = placement;
        return rule == null
                ? 0
                : rule.shardOf(entity, from, item instanceof Item.Cell)
                        .orElseThrow(() -> CommandException.unusable("The shard of the entity "
                                + Printable.quoted(entity) + " is unknown. " + rule.refusal(entity)));
    }

    /** The key of the entity that an item belongs to, or null if that is unknown. */
    private @Nullable String entityOf(Item item) {
        if (item instanceof Item.Cell cell) {
            return cell.owner().key();
        } else if (item instanceof Item.Awaited awaited) {
            return awaited.owner().key();
        } else if (item instanceof Item.Key key && key.owner() != null) {
            return key.owner().key();
        } else if (item instanceof Item.Timer timer
                && (timer.key().startsWith(ManagedState.Timer.RESULT)
                        || timer.key().startsWith(ManagedState.Timer.VERSION))) {
            return reshards ? entityOfResult(timer) : null;
        } else if (item instanceof Item.Timer timer) {
            TimerKey parts = TimerKey.of(timer.key());
            return parts != null
                    ? parts.entity()
                    : application.kinds().apply(application.codec.decode(timer.command()));
        } else if (item instanceof Item.Effect effect) {
            if (effect.owner() != null) {
                return effect.owner().key();
            }
            return application.decodeOrNull(effect.value()) instanceof Response<?, ?> answer
                    ? application.kinds().apply(Objects.requireNonNull(answer.command()))
                    : null;
        }
        return null;
    }

    /** Its key may be why the result or upgrade command was set aside. */
    private String entityOfResult(Item.Timer timer) {
        String problem = "its key is invalid";
        try {
            String key = application.kinds().apply(application.codec.decode(timer.command()));
            if (key != null && Keys.isValid(key)) {
                return key;
            }
        } catch (RuntimeException thrown) {
            problem = thrown.toString();
        }
        throw CommandException.unusable("The entity of the timer " + Printable.quoted(timer.key()) + " is unknown ("
                + Printable.of(problem) + "). Retry or discard that timer, and take the data again.");
    }

    private List<NewShard> targetsWithoutEntity(Item item) {
        if (item instanceof Item.Effect effect) {
            throw CommandException.unusable("The effect " + effect.id()
                    + " is from before feature level 6, so its entity is unknown. Wait until it is"
                    + " delivered, and take the data again.");
        }

        return shards;
    }

    private void add(NewShard shard, Item item) {
        if (item instanceof Item.Cell cell) {
            add(shard, cell);
        } else if (item instanceof Item.Awaited awaited) {
            shard.add(
                    CellLayout.awaited(
                            application.kinds().named(awaited.owner().kind()).name(),
                            awaited.owner().key(),
                            awaited.request()),
                    awaited.incarnation().getBytes(UTF_8));
        } else if (item instanceof Item.Timer timer) {
            shard.add(timer);
        } else if (item instanceof Item.Effect effect) {
            pending.add(
                    shard,
                    effect.owner(),
                    new ManagedState.Effect(
                            effect.queue(),
                            effect.id(),
                            effect.index(),
                            effect.timeMillis(),
                            addressed(shard, effect.value()),
                            shard.elapsedAt(effect.ageMillis())));
        } else if (item instanceof Item.Key key) {
            pending.add(
                    shard,
                    key.owner(),
                    new ManagedState.Key(
                            key.key(),
                            key.fingerprint(),
                            key.index(),
                            shard.elapsedAt(key.ageMillis()),
                            key.reply(),
                            key.contents()));
        } else if (item instanceof Item.State state) {
            if (application.hasEntities()) {
                throw CommandException.unusable(
                        "The data has one state, but the machine of --definition has entities.");
            }
            shard.addState(stateOf(shard, state.value()));
        } else if (application.machine.options().publishing() == null) {
            warnings.add("The events were left out, because the machine of --definition has no feed.");
        } else if (item instanceof Item.FeedStart start) {
            shard.feed = new FeedLoader(start.offset(), shard::add);
        } else {
            add(shard, (Item.Event) item);
        }
    }

    private static void add(NewShard shard, Item.Event event) {
        if (shard.feed == null || shard.feed.count() + 1 != event.offset().count()) {
            throw CommandException.unusable(
                    "The event before this one is missing. Keep all events of a shard in their order, or none.");
        }
        shard.feed.add(
                event.offset().history(),
                shard.elapsedAt(event.ageMillis()),
                event.timeMillis(),
                event.key(),
                event.value());
    }

    private void add(NewShard shard, Item.Cell cell) {
        Item.Owner owner = cell.owner();
        byte[] key = cell.table().isEmpty()
                ? Item.Owner.cellOf(owner)
                : CellLayout.row(cell.table(), owner.key(), cell.row());
        application.requireDeclared("/" + owner.kind());
        Objects.requireNonNull(shard.cells).index(owner.kind(), cell.table(), key, cell.value());
        shard.add(key, Row.valueOf(cell.stored()));
        if (!cell.table().isEmpty()) {
            shard.require(owner);
        }
    }

    private Encoded addressed(NewShard sender, Encoded effect) {
        if (service == null) {
            return effect;
        }
        // If it were a command, it would never be delivered without its envelope.
        Object value = application.codec.decode(effect);
        return value instanceof Command<?> command && service.routes(SealedTypes.classOf(command))
                ? codec.encode(mail.address(sender.id, service.shardOf(command), command))
                : effect;
    }

    private EncodedState stateOf(NewShard shard, Object content) {
        return codec.encodeState(service == null ? content : Mail.newShard(shard.number, content), Long.MAX_VALUE);
    }

    /**
     * Writes the backup into a file, or that of a service into a directory, which must not exist. Returns the warnings.
     */
    List<String> writeTo(Path out) throws IOException {
        plan.progress().accept("Sorting ...");
        pending.moveInto(shards);
        addOutcomes();
        shards.forEach(this::finish);
        rows.sort();
        // Nodes with other indices or descriptions then print other layouts, and do not start a shard together.
        UUID id = idOf(
                Long.toString(shards.stream().mapToLong(shard -> shard.keysHash).sum()));
        List<BackupInfo> written = new ArrayList<>();
        for (NewShard shard : shards) {
            String group = groups.get(shard.number);
            plan.progress().accept("Writing group " + group + " ...");
            written.add(shard.write(
                    Staging.newFile(service == null ? out : BackupManifest.file(out, id, group)),
                    group,
                    taken,
                    () -> stateOf(shard, EntityState.withoutTable(application.machine.initial()))));
        }
        if (service != null) {
            String group = groups.get(layout.shards());
            written.add(writePlacement(Staging.newFile(BackupManifest.file(out, id, group)), group));
            Files.writeString(
                    out.resolve(BackupManifest.FILE),
                    new BackupManifest(id, layout.name(), layout.replicationFactor(), written)
                                    .json()
                                    .toPrettyString() + "\n");
        }
        return List.copyOf(warnings);
    }

    private void finish(NewShard shard) {
        Partitions rule = Partitions.of(application.machine);
        boolean refuses = application.machine.options().refusesKeys();
        // The first leader may lower the limit of keys before any command has told the replicas its rule.
        shard.counters = rule.isDeclared()
                ? shard.managed.finish(new RowCounters.OfPartitions(true, rule.separator(), refuses, 0, 0))
                : shard.managed.finish();
        if (shard.cells != null && source != null) {
            StoredSchema schema =
                    source.with(application.schema(shard.start.version()).relations(), dropped);
            shard.cells.finish(schema);
            shard.addLengthDigest();
            shard.keysHash += schema.text().hashCode();
        } else if (shard.cells != null) {
            shard.cells.finish();
        }
        MachineOptions options = application.machine.options();
        if (options.publishing() != null) {
            feedEnd.addTo(shard, warnings::add);
        }
        if (reshards
                && (shard.counters.effects().count() / 2 > options.backlog().effects()
                        || shard.counters.effects().bytes() / 2
                                > options.backlog().bytes())) {
            throw CommandException.unusable("The effects of shard " + shard.number
                    + " would be more than twice its backlog's limit. Choose more shards, or wait"
                    + " until they are delivered.");
        }
        long keyBytes = 2 * shard.counters.keys().end();
        if (reshards && keyBytes > options.retention().bytes() && !options.refusesKeys()) {
            if (options.limitsKeyBytes()) {
                throw CommandException.unusable(String.format(
                        Locale.ROOT,
                        "The idempotency keys of shard %d need a limit of %,d bytes. Raise it in"
                                + " retainingKeys, or choose more shards.",
                        shard.number,
                        keyBytes));
            }
            warnings.add("The idempotency keys exceed the default limit of a shard in the heap. Use"
                    + " murmuration.entities.storage = disk, or the oldest are dropped early.");
        }
    }

    private BackupInfo writePlacement(Path file, String group) throws IOException {
        UUID id = idOf(group);
        PlacementMap map = PlacementMap.ofExisting(
                ServiceIdentity.of(layout.shards(), layout.replicationFactor(), layout.partitions()), id);
        Item.Shard start = Item.Shard.empty(0);
        Blocks head = NewShard.head(
                id,
                start,
                List.of(),
                application.codecOf(PlacementMachine.MACHINE).encodeState(map, Long.MAX_VALUE),
                ManagedState.EMPTY);
        return NewBackupFile.write(file, group, id, start.last(), taken, out -> NewBackupFile.copy(head, out));
    }

    @Override
    public void close() throws IOException {
        try (rows;
                outcomes) {
            pending.close();
        }
    }
}
