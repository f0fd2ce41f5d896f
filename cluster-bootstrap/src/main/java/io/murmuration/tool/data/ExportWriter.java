package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes items as JSON Lines. It reads every value back, and adds the stored bytes of one that would change. Not
 * thread-safe.
 */
final class ExportWriter implements Item.Sink {
    private final Application application;
    private final OutputStream out;
    private final @Nullable String partition;
    private final StateChecksum checksum = new StateChecksum();
    private final ObjectNode feedEnds = Output.object();
    private @Nullable ExportedShards shards;

    ExportWriter(Application application, OutputStream out) {
        this(application, out, null);
    }

    /** {@code partition} marks a file that gets only that partition's items. */
    ExportWriter(Application application, OutputStream out, @Nullable String partition) {
        this.partition = partition;
        this.application = application;
        this.out = out;
    }

    /**
     * The first line has every field, in a form from which a reader that samples lines infers text and JSON columns.
     */
    @Override
    public void begin(Item.Cut cut) throws IOException {
        write(line("format")
                .putNull("shard")
                .put("kind", "")
                .put("key", "")
                .put("table", "")
                .put("name", "")
                .put("type", ExportFormat.TYPE)
                .put("value", ExportFormat.VERSION)
                .put("meta", ""));
        Layout layout = cut.layout();
        ObjectNode source = Output.object()
                .put("shards", layout.shards())
                .put("replicationFactor", layout.replicationFactor())
                .put("taken", cut.taken().toString());
        BackupManifest.put(source, layout.partitions());
        if (partition != null) {
            source.put("partition", partition);
        }
        if (cut.schema() != null) {
            source.put("schema", cut.schema().text());
        }
        shards = new ExportedShards(application, layout);
        shards.markSource(source);
        write(line("source")
                .put("name", layout.name())
                .put("value", layout.describe())
                .set("meta", source));
        for (int number = 0; number < cut.shards().size(); number++) {
            Item.Shard shard = cut.shards().get(number);
            ObjectNode meta = Output.object()
                    .put("index", shard.last().index())
                    .put("term", shard.last().term())
                    .put("time", time(shard.timeMillis()))
                    .put("elapsedMillis", shard.elapsedMillis())
                    .put("version", shard.version())
                    .put("keyMillis", Long.toString(shard.retention().millis()))
                    .put("keyBytes", Long.toString(shard.retention().bytes()))
                    .put("featureLevel", shard.featureLevel());
            if (!shard.held().isEmpty()) {
                meta.put("hold", HeldWork.words(shard.held()));
            }
            write(line("shard")
                    .put("shard", number)
                    .<ObjectNode>set("value", Output.object())
                    .set("meta", meta));
        }
    }

    @Override
    public void accept(int shard, Item item, long origin) throws IOException {
        ObjectNode line = line(ExportFormat.recordOf(item)).put("shard", shard);
        ObjectNode meta = Output.object();
        ValueJson.Text value = describe(item, line, meta);
        Objects.requireNonNull(shards).mark(shard, line, meta);
        if (item instanceof Item.FeedStart || item instanceof Item.Event) {
            feedEnds.set(Integer.toString(shard), line.get("name"));
        }
        if (value == null) {
            write(meta.isEmpty() ? line : line.set("meta", meta));
            return;
        }
        if (!value.tags().isEmpty()) {
            value.tags().forEach(meta.putObject("tags")::put);
        }
        if (meta.get("stored") instanceof ObjectNode stored) {
            stored.put("of", ExportFormat.checksumOf(new String(value.json(), UTF_8)));
        }
        // A value may be a whole state, so it is not copied into the tree.
        byte[] start = ValueJson.bytesOf(line.put("type", value.type()));
        checksum.add(line::path, ValueJson.FACTORY.createParser(value.json()));
        out.write(start, 0, start.length - 1);
        out.write(",\"value\":".getBytes(UTF_8));
        out.write(value.json());
        if (!meta.isEmpty()) {
            out.write(",\"meta\":".getBytes(UTF_8));
            out.write(ValueJson.bytesOf(meta));
        }
        out.write('}');
        out.write('\n');
    }

    /** Adds an item's fields, and returns its value. */
    private ValueJson.@Nullable Text describe(Item item, ObjectNode line, ObjectNode meta) {
        if (item instanceof Item.Cell cell) {
            owned(line, cell.owner());
            if (!cell.table().isEmpty()) {
                line.put("table", cell.table()).put("name", cell.row());
            }
            return textOf(cell.value(), cell.stored(), meta);
        } else if (item instanceof Item.State state) {
            return textOf(state, meta);
        } else if (item instanceof Item.Awaited awaited) {
            owned(line, awaited.owner()).put("name", awaited.request().toString());
            if (!awaited.incarnation().equals(Incarnations.ANY)) {
                meta.put("incarnation", Long.parseLong(awaited.incarnation()));
            }
            return null;
        } else if (item instanceof Item.Timer timer) {
            TimerKey parts = application.hasEntities() ? TimerKey.of(timer.key()) : null;
            owned(line, parts == null ? null : new Item.Owner(parts.kind(), parts.entity()))
                    .put("name", parts == null ? timer.key() : parts.name());
            if (timer.dueAt() != null) {
                meta.put("dueAt", timer.dueAt().toString());
            }
            if (timer.setAside() != null) {
                meta.put("setAside", timer.setAside());
            }
            return textOf(timer.command(), meta.put("dueInMillis", timer.dueInMillis()));
        } else if (item instanceof Item.Effect effect) {
            owned(line, effect.owner()).put("name", effect.queue());
            return textOf(
                    effect.value(),
                    meta.put("id", effect.id().toString())
                            .put("index", effect.index())
                            .put("time", time(effect.timeMillis()))
                            .put("ageMillis", effect.ageMillis()));
        } else if (item instanceof Item.Key key) {
            owned(line, key.owner()).put("name", key.key());
            Encoded reply = describe(
                    key.reply(),
                    meta.put("fingerprint", Long.toString(key.fingerprint()))
                            .put("contents", Long.toString(key.contents()))
                            .put("index", key.index())
                            .put("ageMillis", key.ageMillis()));
            return reply == null ? null : textOf(reply, meta);
        } else if (item instanceof Item.Projection projection) {
            line.put("name", projection.name());
            meta.put("count", projection.count())
                    .put("loadsState", projection.loadsState())
                    .put("retired", projection.retired());
            if (projection.edited()) {
                meta.put("edited", true);
            }
            return null;
        } else if (item instanceof Item.Dropped dropped) {
            line.put("name", dropped.relation());
            return null;
        } else if (item instanceof Item.Event event) {
            line.put("key", event.key()).put("name", event.offset().toString());
            return textOf(
                    event.value(), meta.put("time", time(event.timeMillis())).put("ageMillis", event.ageMillis()));
        }
        line.put("name", ((Item.FeedStart) item).offset().toString());
        return null;
    }

    private static @Nullable Encoded describe(Reply reply, ObjectNode meta) {
        if (reply instanceof Reply.Replied replied) {
            meta.put("outcome", "accepted");
            return replied.isVoid() ? null : replied.value();
        } else if (reply instanceof Reply.Declined declined) {
            meta.put("outcome", "rejected").put("reason", declined.reason());
            return declined.value();
        } else if (reply instanceof Reply.Aborted aborted) {
            meta.put("outcome", "threw").put("reason", aborted.why());
        } else {
            meta.put("outcome", "reply lost").put("reason", ((Reply.Unencodable) reply).why());
        }
        return null;
    }

    private ValueJson.Text textOf(Encoded stored, ObjectNode meta) {
        Object value = application.decodeOrNull(stored);
        if (value == null) {
            keep(stored, meta);
            return new ValueJson.Text(stored.manifest(), "null".getBytes(UTF_8), Map.of());
        }
        return textOf(value, stored, meta);
    }

    private ValueJson.Text textOf(Object value, Encoded stored, ObjectNode meta) {
        ValueJson.Text text = application.json.write(value, stored.serializer(), stored.manifest());
        if (!application.json.preserves(text, value, stored.serializer())) {
            keep(stored, meta);
        }
        return text;
    }

    private ValueJson.Text textOf(Item.State state, ObjectNode meta) {
        EncodedState stored = application.codec.encodeState(state.value(), Long.MAX_VALUE);
        return textOf(
                state.value(),
                new Encoded(
                        stored.serializer(), stored.manifest(), stored.bytes().joined()),
                meta);
    }

    private static void keep(Encoded stored, ObjectNode meta) {
        meta.putObject("stored")
                .put("serializer", stored.serializer())
                .put("manifest", stored.manifest())
                .put("bytes", stored.bytes());
    }

    /** Marks the file as complete. */
    void end() throws IOException {
        ObjectNode line = line("end");
        line.putObject("meta").put("checksum", checksum.text()).set("feedEnds", feedEnds);
        write(line);
    }

    private static ObjectNode line(String record) {
        return Output.object().put("record", record);
    }

    private static ObjectNode owned(ObjectNode line, Item.@Nullable Owner owner) {
        return owner == null ? line : line.put("kind", owner.kind()).put("key", owner.key());
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private void write(ObjectNode line) throws IOException {
        out.write(ValueJson.bytesOf(line));
        out.write('\n');
    }
}
