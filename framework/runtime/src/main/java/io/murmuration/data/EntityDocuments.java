package io.murmuration.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.rows.RowTimers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.TimerKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Answers one {@link EntityQuery} as JSON, on the Machine's thread and with bounded work. */
public final class EntityDocuments {
    /** A list ends once its items have this size. */
    private static final int LIST_BYTES = 16 << 10;

    /** How many timers or effects of other entities are searched. */
    private static final int OTHERS_MAX = 20_000;

    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final AppliedState<?> state;
    private final Codec codec;
    private final ValueJson values;
    private final Cells cells;
    private final Kinds kinds;
    private final int bytesMax;
    private final ObjectNode document = JsonNodeFactory.instance.objectNode();
    private final List<ObjectNode> withValues = new ArrayList<>();
    private int listBytes;

    public EntityDocuments(AppliedState<?> state, Codec codec, int bytesMax) {
        EntityState<?> entities = Objects.requireNonNull(EntityState.in(state.state()), "The group has no entities.");
        this.state = state;
        this.codec = codec;
        this.values = ValueJson.of(codec);
        this.cells = (Cells) entities.table();
        this.kinds = Kinds.of(entities.schema());
        this.bytesMax = bytesMax;
    }

    /** The document has only the list {@code kinds} if the query names none of them. */
    public byte[] answer(EntityQuery asked) {
        EntityQuery query = new EntityQuery(
                kinds.storedName("/" + asked.kind()).substring(1), asked.key(), asked.after(), asked.limit());
        kinds.all().stream().map(Kind::name).forEach(document.putArray("kinds")::add);
        if (kinds.all().stream().anyMatch(kind -> kind.name().equals(query.kind()))) {
            document.put("index", state.applied().index());
            if (query.key().isEmpty()) {
                list(query);
            } else {
                show(query);
            }
        }
        byte[] json = ValueJson.bytesOf(document);
        for (; json.length > bytesMax && !withValues.isEmpty(); json = ValueJson.bytesOf(document)) {
            ObjectNode largest = Collections.max(
                    withValues, Comparator.comparingInt(each -> ValueJson.bytesOf(each.path("value")).length));
            withValues.remove(largest);
            largest.putNull("value")
                    .put("error", "It does not fit into a message. Ask a node with a replica of the shard.");
        }
        return json;
    }

    private void list(EntityQuery query) {
        ArrayNode items = newList("entities");
        byte[] after = CellKeys.entity(query.kind(), query.after());
        document.put(
                "more",
                null
                        != cells.scan(
                                Arrays.copyOf(after, after.length + 1),
                                CellKeys.endOfKind(query.kind()),
                                false,
                                cell -> add(
                                        items,
                                        query.limit(),
                                        item -> withValue(
                                                item.put(
                                                        "key",
                                                        CellKeys.namesOf(cell.key())
                                                                .get(1)),
                                                Row.entityOf(cell.stored()),
                                                LIST_BYTES))));
    }

    private void show(EntityQuery query) {
        Cells.Cell entity = cells.cell(CellKeys.entity(query.kind(), query.key()));
        document.put("exists", entity.exists());
        if (entity.exists()) {
            withValue(document, Row.entityOf(entity.stored()), VALUE_BYTES_MAX);
        }
        ArrayNode rows = newList("rows");
        boolean more = new CellLayout(kinds).scanRows(cells, query.kind(), query.key(), query.after(), cell -> {
            List<String> names = CellKeys.namesOf(cell.key());
            return add(
                    rows,
                    query.limit(),
                    item -> withValue(
                            item.put("table", names.get(2)).put("row", names.get(3)),
                            Row.entityOf(cell.stored()),
                            VALUE_BYTES_MAX));
        });
        JsonNode last = rows.path(rows.size() - 1);
        document.put(
                "next",
                more ? last.path("table").asText() + "/" + last.path("row").asText() : null);
        List<String> incomplete = new ArrayList<>();
        if (timers(query)) {
            incomplete.add("timers");
        }
        if (pending(entity.key())) {
            incomplete.add("pending");
        }
        ArrayNode awaited = newList("awaited");
        if (CellLayout.scanAwaited(
                cells,
                query.kind(),
                query.key(),
                id -> add(awaited, Integer.MAX_VALUE, item -> item.put("request", id)))) {
            incomplete.add("awaited");
        }
        incomplete.forEach(document.putArray("incomplete")::add);
    }

    /** Returns whether the list may be incomplete. */
    private boolean timers(EntityQuery query) {
        ArrayNode items = newList("timers");
        String prefix = TimerKey.prefix(query.kind(), query.key());
        boolean more = scanTimers(
                prefix, timer -> addTimer(items, shortened(timer.key().substring(prefix.length())), timer));
        return keptResults(query, items) || more;
    }

    /** The timer of a result is named after its effect, so only its command tells the entity. */
    private boolean keptResults(EntityQuery query, ArrayNode items) {
        int[] left = {OTHERS_MAX};
        boolean[] unknown = {false};
        boolean more = scanTimers(ManagedState.Timer.RESULT, timer -> {
            boolean own = false;
            try {
                Object command = codec.decode(timer.command());
                Kind kind = kinds.ofCommand(command);
                own = kind != null
                        && kind.name().equals(query.kind())
                        && query.key().equals(kinds.apply(command));
            } catch (Throwable unreadable) {
                ApplicationErrors.rethrowIfFatal(unreadable);
                unknown[0] = true;
            }
            return own ? addTimer(items, ManagedState.Timer.idOf(timer.key()), timer) : left[0]-- > 0;
        });
        return more || unknown[0];
    }

    private boolean addTimer(ArrayNode items, String name, ManagedState.Timer timer) {
        String held = timer.hold() instanceof ManagedState.Parked ? "parked" : "set aside";
        return add(items, Integer.MAX_VALUE, item -> {
            item.put("name", name);
            if (timer.isOnClock()) {
                item.put("dueAt", Instant.ofEpochMilli(timer.dueMillis()).toString());
            } else {
                item.put("dueInMillis", timer.dueMillis() - state.time().elapsedMillis());
            }
            item.put("state", timer.hold() == null || timer.isOnClock() ? "scheduled" : held);
            withValue(item, timer.command(), VALUE_BYTES_MAX);
        });
    }

    private boolean scanTimers(String prefix, Predicate<ManagedState.Timer> adding) {
        return state.managed().timers instanceof RowTimers rows
                ? rows.scanPrefix(prefix, OTHERS_MAX, adding)
                : !state.managed().timers.copy().stream()
                        .filter(timer -> timer.key().startsWith(prefix))
                        .allMatch(adding);
    }

    /** Below feature level 6, an effect does not say which entity has emitted it. */
    private boolean pending(byte[] entity) {
        ArrayNode items = newList("pending");
        return state.managed().effects instanceof RowEffects rows
                ? rows.scanOwnedBy(
                        entity,
                        OTHERS_MAX,
                        effect -> add(
                                items,
                                Integer.MAX_VALUE,
                                item -> withValue(
                                        item.put("id", effect.id().toString())
                                                .put("queue", shortened(effect.key()))
                                                .put(
                                                        "ageMillis",
                                                        effect.ageMillis(
                                                                state.time().elapsedMillis(),
                                                                state.time().millis())),
                                        effect.value(),
                                        VALUE_BYTES_MAX)))
                : state.managed().effects.count() > 0;
    }

    private static String shortened(String key) {
        return key.substring(0, Math.min(key.length(), Keys.LENGTH_MAX));
    }

    private ArrayNode newList(String name) {
        listBytes = 0;
        return document.putArray(name);
    }

    /** Returns false if the list is full. */
    private boolean add(ArrayNode items, int limit, Consumer<ObjectNode> filling) {
        if (items.size() >= limit || listBytes >= LIST_BYTES) {
            return false;
        }
        ObjectNode item = items.addObject();
        filling.accept(item);
        listBytes += ValueJson.bytesOf(item).length;
        return true;
    }

    private void withValue(ObjectNode item, Encoded value, int valueBytesMax) {
        if (value.size() > valueBytesMax) {
            item.put("type", value.manifest())
                    .putNull("value")
                    .put(
                            "error",
                            String.format(
                                    Locale.ROOT,
                                    "It has %,d bytes. %s",
                                    value.size(),
                                    value.size() > VALUE_BYTES_MAX
                                            ? "Only an export shows it."
                                            : "Get this entity alone."));
        } else {
            values.show(value, item);
            withValues.add(item);
        }
    }
}
