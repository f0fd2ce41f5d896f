package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns an export into items. Not thread-safe. */
final class ExportReader {
    private final Application application;
    private final Path file;
    private final JsonLines lines;
    private final @Nullable SourceSchema schema;
    private Item.Cut cut;
    private final ExportedShards exportedShards;

    /** The classes that have been found to fit a kind or table. */
    private final Set<List<Object>> fitting = new HashSet<>();

    static boolean recognizes(InputText in) {
        return in.beginning
                .stripLeading()
                .lines()
                .limit(1)
                .anyMatch(line -> line.startsWith("{") && line.contains('"' + ExportFormat.TYPE + '"'));
    }

    /** Reads the lines before the data. */
    ExportReader(Application application, InputText in) throws IOException {
        SqlDates.chooseTimeZone(application);
        this.application = application;
        this.file = in.file;
        this.lines = new JsonLines(in);
        this.schema = application.hasEntities() ? new SourceSchema(application) : null;
        in.allowLongRecords();
        try {
            ExportLine source = readSource();
            this.cut = readCut(source);
            this.exportedShards = new ExportedShards(application, cut.layout());
            exportedShards.readSource(source);
        } catch (BadField | CommandException failure) {
            throw BadField.at(file, lines.number(), failure);
        }
    }

    Layout layout() {
        return cut.layout();
    }

    /** Sets the time of each shard back to when the data was taken, or to now if that lies ahead too. */
    void resetTime() {
        Instant time = Collections.min(List.of(cut.taken(), Instant.now()));
        cut = new Item.Cut(
                cut.layout(),
                time,
                cut.shards().stream().map(shard -> shard.notAfter(time)).toList(),
                cut.schema());
    }

    private ExportLine readSource() throws IOException {
        if (!next("format").value().equals(Integer.toString(ExportFormat.VERSION))) {
            throw new BadField(
                    "value",
                    "This build reads exports of version " + ExportFormat.VERSION
                            + ". Use the build that wrote it, or a later one.");
        }
        return next("source");
    }

    private Item.Cut readCut(ExportLine source) throws IOException {
        if (source.has("meta.partition")) {
            throw CommandException.unusable(
                    "This export has only one partition, so a service that starts from it would lack all"
                            + " others. Import an export that was written without --partition.");
        }
        Instant taken = Instant.ofEpochMilli(source.time("meta.taken"));
        Layout layout = new Layout(
                source.text("name"),
                (int) source.number("meta.shards", 0, ShardedGroup.SHARDS_MAX),
                (int) source.number("meta.replicationFactor", 1, ShardedGroup.REPLICAS_MAX),
                source.has("meta.partitionedAt")
                        ? source.parsed("meta.partitionedAt", BackupManifest::partitionsAt)
                        : Partitions.NONE);
        if (schema != null && source.has("meta.schema")) {
            schema.add(source.parsed("meta.schema", StoredSchema::parse), RowTable.empty(application.codec));
        }
        List<Item.Shard> shards = new ArrayList<>();
        while (shards.size() < layout.groups()) {
            ExportLine shard = next("shard");
            shard.number("shard", shards.size(), shards.size());
            int level = shard.has("meta.featureLevel")
                    ? (int) shard.number("meta.featureLevel", 0, FeatureLevel.LATEST)
                    : FeatureLevel.FLOOR;
            shards.add(new Item.Shard(
                    new EntryId(Math.max(1, shard.count("meta.index")), Math.max(1, shard.count("meta.term"))),
                    shard.time("meta.time"),
                    shard.count("meta.elapsedMillis"),
                    (int) shard.number("meta.version", 0, Integer.MAX_VALUE),
                    new ManagedState.Retention(
                            shard.number("meta.keyMillis", 0, Long.MAX_VALUE),
                            shard.number("meta.keyBytes", 0, Long.MAX_VALUE)),
                    level,
                    shard.has("meta.hold") ? shard.parsed("meta.hold", HeldWork::parse) : Set.of()));
        }
        return new Item.Cut(layout, taken, shards, schema == null ? null : schema.carried());
    }

    private ExportLine next(String record) throws IOException {
        ExportLine line = next();
        if (!line.text("record").equals(record)) {
            throw new BadField(
                    "record", "It must be \"" + record + "\". Keep the first lines of an export as they are.");
        }
        return line;
    }

    private ExportLine next() throws IOException {
        Map<String, String> fields = lines.next();
        if (fields == null) {
            throw new BadField("", "The export is truncated: it lacks the record \"end\". Copy it again.");
        }
        return new ExportLine(fields);
    }

    void readInto(Item.Sink sink) throws IOException {
        sink.begin(cut);
        try {
            StateChecksum checksum = new StateChecksum();
            ExportedFeeds feeds = new ExportedFeeds(sink);
            ExportLine line = next();
            for (; !line.text("record").equals("end"); line = next()) {
                checksum.add(line::at, ValueJson.FACTORY.createParser(line.value()));
                if (isDropped(line, sink)) {
                    continue;
                }
                Item item = itemOf(line);
                feeds.accept(exportedShards.of(line, item), item, lines.number());
            }
            feeds.finish(line, cut.layout().groups(), lines.number());
            if (line.has("meta.checksum") && !line.text("meta.checksum").equals(checksum.text())) {
                sink.stateWasEdited();
            }
            if (lines.next() != null) {
                throw new BadField("", "It follows the record \"end\". Move it before that.");
            }
        } catch (BadField | CommandException | Codec.CodecException | EntityRefused failure) {
            throw BadField.at(file, lines.number(), failure);
        }
    }

    private boolean isDropped(ExportLine line, Item.Sink sink) throws IOException {
        return schema != null
                && List.of("entity", "row", "timer", "awaited").contains(line.text("record"))
                && (schema.drops(line.at("table").asText(), sink)
                        || schema.drops("/" + line.at("kind").asText(), sink));
    }

    private Item itemOf(ExportLine line) {
        return switch (line.text("record")) {
            case "entity" -> cellOf(line, "", "");
            case "row" -> cellOf(line, storedName(line.key("table")), line.key("name"));
            case "state" ->
                new Item.State(valueOf(
                        line,
                        stored -> application.codec.decodeState(
                                new EncodedState(stored.serializer(), stored.manifest(), Blocks.of(stored.bytes())))));
            case "awaited" ->
                new Item.Awaited(
                        ownerOf(line),
                        line.parsed("name", UUID::fromString),
                        line.has("meta.incarnation")
                                ? Long.toString(line.count("meta.incarnation"))
                                : Incarnations.ANY);
            case "timer" -> timerOf(line);
            case "effect" ->
                new Item.Effect(
                        originOf(line),
                        line.text("name"),
                        line.parsed("meta.id", UUID::fromString),
                        line.count("meta.index"),
                        line.time("meta.time"),
                        line.count("meta.ageMillis"),
                        encodedOf(line));
            case "idempotency" ->
                new Item.Key(
                        originOf(line),
                        line.key("name"),
                        line.parsed("meta.fingerprint", Long::parseLong),
                        line.parsed("meta.contents", Long::parseLong),
                        line.count("meta.index"),
                        line.count("meta.ageMillis"),
                        replyOf(line));
            case "projection" ->
                new Item.Projection(
                        line.parsed("name", name -> {
                            Kinds.requireName("projection", name);
                            return name;
                        }),
                        line.signed("meta.count"),
                        line.at("meta.loadsState").asBoolean(),
                        line.at("meta.retired").asBoolean(),
                        line.at("meta.edited").asBoolean());
            case "dropped" -> droppedOf(line.key("name"));
            case "feed" -> new Item.FeedStart(line.offset("name"));
            case "event" ->
                new Item.Event(
                        line.text("key"),
                        line.offset("name"),
                        line.time("meta.time"),
                        line.count("meta.ageMillis"),
                        encodedOf(line));
            default -> throw new BadField("record", "An export has no such record here.");
        };
    }

    private Item droppedOf(String relation) {
        if (application.kinds().declares(relation)) {
            throw new BadField(
                    "name",
                    "The " + StoredRelations.label(relation) + " was dropped from this export, but this"
                            + " release declares it. Export with this release, or remove the line to start it empty.");
        }
        return new Item.Dropped(relation);
    }

    private String storedName(String relation) {
        return schema == null ? relation : schema.require(relation);
    }

    private Item.Owner ownerOf(ExportLine line) {
        return new Item.Owner(
                application
                        .kinds()
                        .named(storedName("/" + line.text("kind")).substring(1))
                        .name(),
                line.key("key"));
    }

    /** The entity of an effect or idempotency key, which may outlive its kind. */
    private Item.@Nullable Owner originOf(ExportLine line) {
        return line.has("key")
                ? new Item.Owner(
                        application.kinds().storedName("/" + line.text("kind")).substring(1), line.key("key"))
                : null;
    }

    private Item cellOf(ExportLine line, String table, String row) {
        Item.Owner owner = ownerOf(line);
        Object value = valueOf(line, application.codec::decode);
        try {
            String relation = table.isEmpty() ? "/" + owner.kind() : table;
            value = value instanceof Number ? application.kinds().asDeclared(relation, value) : value;
        } catch (IllegalArgumentException inexact) {
            throw new BadField("value", String.valueOf(inexact.getMessage()));
        }
        if (fitting.add(List.of(owner.kind(), table, value.getClass()))) {
            Kinds kinds = application.kinds();
            boolean fits = table.isEmpty()
                    ? EntityFields.mayBeOf(kinds.named(owner.kind()), value.getClass())
                    : new CellLayout(kinds).kindOf(table).equals(owner.kind())
                            && Objects.requireNonNull(kinds.rowTypes().get(table))
                                    .isInstance(value);
            if (!fits) {
                throw new BadField("type", "It does not belong to this kind or table.");
            }
        }
        return new Item.Cell(owner, table, row, value, application.codec.encodeEntity(value));
    }

    private Item timerOf(ExportLine line) {
        String key = line.text("name");
        Encoded command = encodedOf(line);
        if (application.hasEntities() && (line.has("key") || !key.startsWith("//"))) {
            Item.Owner owner = ownerOf(line);
            Object decoded = application.decodeOrNull(command);
            if (decoded != null && !application.kinds().apply(decoded).equals(owner.key())) {
                throw new BadField("value", "A timer's command must be for its own entity.");
            }
            key = TimerKey.prefix(owner.kind(), owner.key()) + key;
        }
        Instant dueAt = line.has("meta.dueAt") ? Instant.ofEpochMilli(Math.max(0, line.time("meta.dueAt"))) : null;
        return new Item.Timer(
                key,
                dueAt != null && !line.has("meta.dueInMillis")
                        ? dueAt.toEpochMilli() - cut.taken().toEpochMilli()
                        : line.signed("meta.dueInMillis"),
                dueAt,
                line.has("meta.setAside") ? line.text("meta.setAside") : null,
                command);
    }

    private Reply replyOf(ExportLine line) {
        return switch (line.text("meta.outcome")) {
            case "accepted" -> line.has("type") ? new Reply.Replied(encodedOf(line)) : Reply.Replied.VOID;
            case "rejected" -> new Reply.Declined(line.text("meta.reason"), line.has("type") ? encodedOf(line) : null);
            case "threw" -> new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, line.text("meta.reason"));
            case "reply lost" -> new Reply.Unencodable(line.text("meta.reason"));
            default -> throw new BadField("meta.outcome", "It is not an outcome.");
        };
    }

    private Encoded encodedOf(ExportLine line) {
        return line.has("meta.stored")
                ? storedOf(line)
                : application.json.encode(valueOf(line, application.codec::decode), line.text("type"));
    }

    private Object valueOf(ExportLine line, Function<Encoded, Object> decoder) {
        if (line.has("meta.stored")) {
            return decoder.apply(storedOf(line));
        }
        Map<String, Integer> tags = new HashMap<>();
        line.at("meta.tags")
                .properties()
                .forEach(tag -> tags.put(tag.getKey(), tag.getValue().asInt()));
        try {
            return application.json.read(
                    new ValueJson.Text(line.text("type"), line.value().getBytes(UTF_8), tags));
        } catch (IOException invalid) {
            throw BadField.of(invalid, name -> name.isEmpty() ? "value" : "value." + name);
        }
    }

    /** An edit of the value must not be ignored. */
    private static Encoded storedOf(ExportLine line) {
        if (!ExportFormat.checksumOf(line.value()).equals(line.text("meta.stored.of"))) {
            throw new BadField(
                    "value",
                    "It was changed, but JSON cannot express this value exactly, so meta.stored has its"
                            + " bytes. Undo the change, or remove meta.stored.");
        }
        return new Encoded(
                (int) line.number("meta.stored.serializer", Integer.MIN_VALUE, Integer.MAX_VALUE),
                line.text("meta.stored.manifest"),
                line.parsed("meta.stored.bytes", Base64.getDecoder()::decode));
    }
}
