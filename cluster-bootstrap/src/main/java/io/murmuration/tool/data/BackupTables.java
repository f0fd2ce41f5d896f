package io.murmuration.tool.data;

import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.data.BackupOutline;
import io.murmuration.data.BackupRows;
import io.murmuration.data.archive.StandIn;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.TimedProgress;
import io.murmuration.tool.sql.Database;
import io.murmuration.tool.sql.StoredJson;
import io.murmuration.tool.sql.StoredTypes;
import io.murmuration.tool.sql.TableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entities, rows, timers and effects of a backup as the tables of a database. It leaves out what an export
 * does, and needs the application's classes only for values that a migration or their own serializer must read. Not
 * thread-safe.
 */
final class BackupTables implements Closeable {
    private static final String FIRST_KIND = "entities";
    private static final String TIMERS = "_timers";
    private static final String EFFECTS = "_effects";
    private static final Pattern SHARD = Pattern.compile(".*-([0-9]{1,4})-of-([0-9]{1,5})" + Partitions.SUFFIX);

    /** Any layout will do to read envelopes, and a backup may be that of one shard. */
    private static final Layout ONE_SHARD = new Layout("any", 1, 1, Partitions.NONE);

    /**
     * What to write.
     *
     * @param partition the only one, or null
     * @param query if it names tables, only these are written. Null for all
     * @param values whether the tables have the column {@code _value}
     */
    record Selection(@Nullable String partition, @Nullable String query, boolean values) {}

    private final CheckedBackup backup;
    private final @Nullable Application application;
    private final Selection selection;
    private final Path directory;
    private final TimedProgress progress;
    private final List<BackupOutline> outlines = new ArrayList<>();

    /** By the name of a relation, or by a space and {@link #TIMERS} or {@link #EFFECTS}. */
    private final Map<String, TableFile> tables = new LinkedHashMap<>();

    private final Set<String> dropped = new HashSet<>();
    private Partitions partitions = Partitions.NONE;
    private @Nullable Mail mail;
    private @Nullable Codec envelopes;
    private long rows;

    BackupTables(
            CheckedBackup backup,
            @Nullable Application application,
            Selection selection,
            Path directory,
            Consumer<String> lines) {
        this.backup = backup;
        this.application = application;
        this.selection = selection;
        this.directory = directory;
        this.progress = new TimedProgress(lines);
    }

    /** Returns the closed tables. */
    Collection<TableFile> write() throws IOException {
        List<StoredTypes> types = new ArrayList<>();
        Map<String, List<Consumer<TableFile>>> relations = new TreeMap<>(Map.of("/", new ArrayList<>()));
        for (BackupSource shard : backup.shards()) {
            types.add(describe(shard, relations));
        }
        relations.keySet().removeAll(dropped);
        requirePartition();
        create(relations);
        for (int shard = 0; shard < types.size(); shard++) {
            read(shard, types.get(shard));
        }
        close();
        return tables.values();
    }

    private StoredTypes describe(BackupSource shard, Map<String, List<Consumer<TableFile>>> relations)
            throws IOException {
        BackupOutline outline = BackupOutline.read(shard.file(), new StandIn());
        outlines.add(outline);
        if (outline.isPlain()) {
            throw CommandException.unusable(
                    shard.info().group() + " has one state instead of entities. Use murmuration export to see it.");
        }
        StoredSchema stored = StoredSchema.read(outline.cells());
        StoredSchema schema = application == null
                ? stored
                : application.schema(application.machine.options().version());
        StoredTypes types = application != null
                ? new StoredTypes(application.codec.typeShapes(), null)
                : stored == null
                        ? new StoredTypes(Map.of(), Map.of())
                        : new StoredTypes(stored.shapes(), stored.migrations());
        StoredRelations.in(outline.cells()).forEach(name -> relations.putIfAbsent(name, new ArrayList<>()));
        if (stored != null) {
            dropped.addAll(stored.dropped());
            stored.relations().keySet().stream()
                    .filter(name -> !stored.hasTypeOf(name))
                    .forEach(dropped::add);
        }
        if (application != null) {
            dropped.addAll(application.kinds().dropping());
            if (stored != null) {
                SourceSchema source = new SourceSchema(application);
                source.add(stored, outline.cells());
                for (String relation : relations.keySet()) {
                    if (source.drops(relation)) {
                        dropped.add(relation);
                    }
                }
            }
        }
        if (schema != null) {
            schema.relations()
                    .forEach((name, part) -> relations
                            .computeIfAbsent(name, any -> new ArrayList<>())
                            .add(table -> table.declare(part.type(), types)));
        }
        RowCounters counters = outline.head().managed().rows();
        char separator = counters == null ? 0 : counters.keys().partitions().separator();
        partitions = Stream.of(
                        Partitions.ofGroup(shard.info().group()),
                        application == null ? Partitions.NONE : application.partitions(),
                        new Partitions(separator),
                        partitions)
                .filter(Partitions::isDeclared)
                .findFirst()
                .orElse(Partitions.NONE);
        return types;
    }

    private void requirePartition() {
        String partition = selection.partition();
        if (partition != null && !partitions.isDeclared()) {
            throw CommandException.unusable((application != null
                            ? "The machine of --definition has no partitions."
                            : "The data has no partitions, or only --definition can tell how it is partitioned.")
                    + " Leave out --partition, and select the keys in the query, as in where _key like 'acme/%'.");
        } else if (partition != null && !partitions.ofKey(partition).equals(partition)) {
            throw CommandException.unusable(
                    "--partition contains '" + partitions.separator() + "'. Pass only the text before that separator.");
        }
        String first = backup.shards().get(0).info().group();
        Matcher name = SHARD.matcher(first);
        if (partition != null && backup.shards().size() == 1 && name.matches()) {
            ShardSettings shards = ShardSettings.ofShards(Integer.parseInt(name.group(2)));
            int shard = ShardedGroup.of("any", StandIn.machine(), shards).shardOf(partition);
            if (shard != Integer.parseInt(name.group(1))) {
                throw CommandException.unusable("The partition is in shard " + shard + ", but the source is only "
                        + first + ". Use that shard or the whole service.");
            }
        }
    }

    private void create(Map<String, List<Consumer<TableFile>>> relations) throws IOException {
        Set<String> used = new HashSet<>(Set.of(TIMERS, EFFECTS));
        Map<String, String> names = new LinkedHashMap<>();
        relations
                .keySet()
                .forEach(relation -> names.put(
                        relation,
                        Database.unused(relation.equals("/") ? FIRST_KIND : relation.replace("/", ""), used)));
        List.of(TIMERS, EFFECTS).forEach(name -> names.put(" " + name, name));
        String query = selection.query();
        if (query != null && names.values().stream().anyMatch(name -> SqlCommand.names(query, name))) {
            names.values().removeIf(name -> !SqlCommand.names(query, name));
        }
        for (Map.Entry<String, String> each : names.entrySet()) {
            List<Consumer<TableFile>> declarations = relations.get(each.getKey());
            TableFile table = new TableFile(
                    each.getValue(),
                    Staging.newFile(directory.resolve(tables.size() + TableFile.SUFFIX)),
                    columnsOf(each.getKey()),
                    declarations != null,
                    selection.values());
            tables.put(each.getKey(), table);
            Stream.ofNullable(declarations).flatMap(List::stream).forEach(declaration -> declaration.accept(table));
        }
    }

    private Map<String, String> columnsOf(String relation) {
        String own = switch (relation) {
            case " " + TIMERS ->
                "kind VARCHAR,_key VARCHAR,name VARCHAR,due TIMESTAMPTZ,wall_clock BOOLEAN,state VARCHAR,"
                        + "reason VARCHAR";
            case " " + EFFECTS -> "kind VARCHAR,_key VARCHAR,name VARCHAR,id UUID,emitted TIMESTAMPTZ";
            default -> StoredRelations.isKind(relation) ? "_key VARCHAR" : "_key VARCHAR,_row VARCHAR";
        };
        Map<String, String> columns = new LinkedHashMap<>();
        for (String column : (own + (partitions.isDeclared() ? ",_partition VARCHAR" : "")
                        + ",_shard INTEGER,_bytes BIGINT")
                .split(",", -1)) {
            columns.put(column.substring(0, column.indexOf(' ')), column.substring(column.indexOf(' ') + 1));
        }
        return columns;
    }

    private void read(int shard, StoredTypes types) throws IOException {
        BackupSource source = backup.shards().get(shard);
        Matcher number = SHARD.matcher(source.info().group());
        Shard reader = new Shard(
                number.matches() ? Integer.parseInt(number.group(1)) : shard,
                outlines.get(shard).head(),
                types);
        ManagedState managed = reader.head.managed();
        for (Record each : Stream.<Record>concat(managed.timers().stream(), managed.effects().stream())
                .toList()) {
            reader.addPending(each, null);
        }
        try (BackupRows in = new BackupRows(source.file());
                DeletedRows deleted = new DeletedRows(source.file())) {
            var _ = in.head();
            RowCounters counters = managed.rows();
            for (Row row = in.next(); row != null; row = in.next()) {
                if (CellKeys.holdsValue(row.key())) {
                    TableFile table = tables.get(StoredRelations.nameOf(row.key()));
                    if (table != null && !deleted.includes(row.key())) {
                        reader.addCell(table, row);
                    }
                } else if (counters != null
                        && (tables.containsKey(" " + TIMERS) || tables.containsKey(" " + EFFECTS))) {
                    reader.addPending(RowFormat.liveContentOf(row, counters), row);
                }
                if (++rows % 10_000 == 0) {
                    progress.accept(String.format(
                            Locale.ROOT,
                            "Reading %s, after %,d rows ...",
                            source.info().group(),
                            rows));
                }
            }
        }
    }

    /** The mailboxes need Pekko's serializers, which take a second to start. */
    private Mail mail() {
        if (mail == null) {
            Mail noted = new Mail();
            if (outlines.get(0).head().state().manifest().startsWith(ShardState.class.getName())) {
                try (Application standIn = Application.start(StandIn.machine(), BackupTables.class.getClassLoader())) {
                    StandIn codec = new StandIn(standIn.groups(ONE_SHARD).get(0).machine(), standIn.codecOf(ONE_SHARD));
                    outlines.forEach(outline -> noted.note(
                            (ShardState<?>) codec.decodeState(outline.head().state())));
                }
            }
            mail = noted;
        }
        return mail;
    }

    private final class Shard {
        private final int number;
        private final Snapshot head;
        private final StoredTypes types;

        Shard(int number, Snapshot head, StoredTypes types) {
            this.number = number;
            this.head = head;
            this.types = types;
        }

        /** Returns null for an entity of another partition, or for work without an entity if one is selected. */
        private @Nullable Map<String, @Nullable Object> cellsOf(@Nullable String key, int bytes) {
            String partition = key == null || !partitions.isDeclared() ? null : partitions.ofKey(key);
            if (selection.partition() != null && !selection.partition().equals(partition)) {
                return null;
            }
            Map<String, @Nullable Object> cells = new HashMap<>();
            cells.put("_key", key);
            cells.put("_partition", partition);
            cells.put("_shard", number);
            cells.put("_bytes", bytes);
            return cells;
        }

        void addCell(TableFile table, Row row) throws IOException {
            List<String> names = CellKeys.namesOf(row.key());
            var cells = cellsOf(names.get(1), Row.size(row.key(), row.value()));
            if (cells == null) {
                return;
            }
            cells.put("_row", names.get(3));
            Encoded stored = Row.entityOf(row.value());
            Object value = null;
            if (application != null) {
                try {
                    value = application.codec.decodeCell(row.key(), stored);
                    stored = application.codec.encodeEntity(value);
                } catch (Codec.CodecException unreadable) {
                    application.requireDeclared(StoredRelations.nameOf(row.key()));
                    throw CommandException.unusable(
                            "The application's classes cannot read " + CellKeys.describe(row.key()) + ". "
                                    + unreadable.getMessage() + " Check --definition and --class-path.");
                }
            }
            add(table, cells, stored, value);
        }

        private void add(TableFile table, Map<String, ?> cells, Encoded stored, @Nullable Object decoded)
                throws IOException {
            StoredJson.Value value = StoredJson.read(stored);
            if (value == null && application != null && decoded != null) {
                value = new StoredJson.Value(
                        decoded.getClass().getName(), JsonLines.exactTree(application.json.writeByClass(decoded)));
            }
            if (value == null) {
                table.addUnread(cells, stored, types);
            } else {
                table.add(cells, value, stored.size(), types);
            }
        }

        void addPending(@Nullable Record content, @Nullable Row row) throws IOException {
            TableFile timers = tables.get(" " + TIMERS);
            TableFile effects = tables.get(" " + EFFECTS);
            if (content instanceof ManagedState.Timer timer && timers != null) {
                addTimer(timers, timer);
            } else if (content instanceof ManagedState.Effect effect && effects != null) {
                Item.Owner owner = row == null ? null : Item.Owner.of(RowFormat.owner(row.value()));
                var cells = cellsOf(
                        owner == null ? null : owner.key(), effect.value().size());
                if (cells != null) {
                    cells.put("kind", owner == null ? null : kindOf(owner.kind()));
                    cells.putAll(Map.of(
                            "name",
                            effect.key(),
                            "id",
                            effect.id(),
                            "emitted",
                            Instant.ofEpochMilli(effect.timeMillis())));
                    addWork(effects, cells, effect.value(), true);
                }
            }
        }

        private void addTimer(TableFile table, ManagedState.Timer timer) throws IOException {
            TimerKey key = TimerKey.of(timer.key());
            var cells =
                    cellsOf(key == null ? null : key.entity(), timer.command().size());
            if (cells == null && key == null && timer.hold() instanceof ManagedState.SetAside) {
                table.warn("The shard has set-aside work that names no entity, and may belong to this partition."
                        + " Leave out --partition to see it.");
            }
            if (cells == null
                    || timer.command().manifest().equals(Maintenance.class.getName())
                    || (key != null && dropped.contains("/" + key.kind()))) {
                return;
            }
            cells.put("kind", key == null ? null : kindOf(key.kind()));
            cells.put("name", key == null ? timer.key() : key.name());
            cells.put(
                    "due",
                    Instant.ofEpochMilli(
                            head.clockMillis() + timer.dueInMillis(head.elapsedMillis(), head.clockMillis())));
            cells.put("wall_clock", timer.isOnClock());
            if (timer.hold() instanceof ManagedState.SetAside aside) {
                cells.putAll(Map.of("state", "set aside", "reason", aside.why()));
            } else if (isHeld(timer)) {
                cells.put("state", "held");
            } else if (timer.hold() instanceof ManagedState.Parked parked) {
                cells.putAll(Map.of("state", "parked", "reason", parked.queue()));
            } else {
                cells.put("state", "scheduled");
            }
            addWork(table, cells, timer.command(), false);
        }

        /** A hold by a node's setting shows only in the timers that it has parked. */
        private boolean isHeld(ManagedState.Timer timer) {
            return HeldWork.ofBits(head.managed().held()).contains(HeldWork.TIMERS)
                    || (timer.hold() instanceof ManagedState.Parked parked
                            && parked.queue().equals(TimerHold.QUEUE));
        }

        private static String kindOf(String stored) {
            return stored.isEmpty() ? FIRST_KIND : stored;
        }

        /** A command between shards is shown without its envelope, and only until it has arrived. */
        private void addWork(TableFile table, Map<String, ?> cells, Encoded stored, boolean isEffect)
                throws IOException {
            StoredJson.Value value = StoredJson.read(stored);
            boolean isEnvelope = value != null && Mail.isEnvelope(stored.manifest());
            if (value != null && isEnvelope && isEffect && mail().hasArrived(value.tree())) {
                return;
            }
            Object decoded = application == null
                    ? null
                    : isEnvelope ? opened(application, stored) : application.decodeOrNull(stored);
            if (application != null && decoded != null) {
                add(table, cells, application.codec.encode(decoded), decoded);
            } else if (value == null) {
                table.addUnread(cells, stored, types);
            } else {
                table.add(cells, carriedBy(value), stored.size(), types);
            }
        }

        private static StoredJson.Value carriedBy(StoredJson.Value value) {
            String manifest = value.manifest();
            int end = manifest.lastIndexOf('>');
            if (end < 0 || !Mail.isEnvelope(manifest)) {
                return value;
            }
            String type = manifest.substring(manifest.indexOf('<') + 1, end) + manifest.substring(end + 1);
            return new StoredJson.Value(type, value.tree().path("command"));
        }
    }

    /** The command in an envelope, or null if the application cannot read it. */
    private @Nullable Object opened(Application classes, Encoded envelope) {
        if (envelopes == null) {
            envelopes = classes.codecOf(ONE_SHARD);
        }
        try {
            return ((Relayed<?>) envelopes.decode(envelope)).command();
        } catch (Codec.CodecException unreadable) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        for (TableFile table : tables.values()) {
            table.close();
        }
    }
}
