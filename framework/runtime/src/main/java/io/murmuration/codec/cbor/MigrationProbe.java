package io.murmuration.codec.cbor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.machine.internal.ApplicationErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes up values of an earlier version, whose class no longer exists. It invents each field that the migration asks
 * for, takes the others from a sample of the current class, and keeps the trees whose result can be decoded. The same
 * migration always gets the same values. Not thread-safe.
 */
public final class MigrationProbe {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Bounds the time that a start spends on one version. */
    private static final int RUNS_MAX = 1_000;

    private static final int SAMPLES_MAX = 32;

    private static final List<JsonNode> NUMBERS = List.of(
            NODES.numberNode(1234),
            NODES.numberNode(12),
            NODES.numberNode(12.75),
            NODES.numberNode(0),
            NODES.numberNode(-7),
            NODES.numberNode(1_000_003));
    private static final List<JsonNode> FLAGS = List.of(NODES.booleanNode(true), NODES.booleanNode(false));
    private static final List<String> TEXTS =
            List.of("Ada de Vries", "bo@example.com", "2024-02-29", "2024-02-29T12:34:56Z");
    private static final List<JsonNode> CONTAINERS =
            List.of(NODES.objectNode(), NODES.arrayNode().add(NODES.objectNode()));
    private static final List<JsonNode> LISTS = List.of(
            NODES.arrayNode().add(1234).add(12),
            NODES.arrayNode().add(TEXTS.get(0)).add(TEXTS.get(1)));

    /** Stands for a field that the tree omits on purpose. */
    private static final JsonNode ABSENT = NODES.missingNode();

    private final Migration.Step step;
    private final CborMapping form;
    private final ObjectMapper mapper;
    private final JsonNode current;
    private final List<JsonNode> texts;

    /** The fields that the migration has asked for. */
    private final List<JsonPointer> invented = new ArrayList<>();

    private @Nullable JsonPointer missed;
    private int runs;

    /** A value of the earlier version, and what the migration makes of it in the current one. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Sample(byte[] stored, byte[] result) {}

    /** A tree with either its sample, or the place at which its conversion fails. */
    private record Trial(JsonNode tree, @Nullable Sample sample, String failure) {}

    /**
     * Prepares the search.
     *
     * @param form reads the earlier version through the step
     * @param current a value of the current class, or an empty object
     * @param words texts that the migration may look for
     */
    public MigrationProbe(
            Migration.Step step, CborMapping form, ObjectMapper mapper, JsonNode current, Collection<String> words) {
        this.step = step;
        this.form = form;
        this.mapper = mapper;
        this.current = current;
        this.texts = Stream.concat(words.stream(), TEXTS.stream())
                .<JsonNode>map(NODES::textNode)
                .toList();
    }

    /** Samples with different results, each of which varies one field. It is empty if none was found. */
    public List<Sample> samples() {
        if (!current.isObject()) {
            invented.add(JsonPointer.empty());
        }
        Trial base = firstValid();
        if (base == null) {
            return List.of();
        }
        Map<JsonPointer, List<JsonNode>> values = new LinkedHashMap<>();
        for (int at = 0; at < invented.size() && runs < RUNS_MAX; at++) {
            JsonPointer field = invented.get(at);
            List<Trial> trials = ofLikelyType(base.tree(), field);
            base = trials.isEmpty() ? base : trials.getFirst();
            values.put(field, trials.stream().map(each -> each.tree().at(field)).toList());
        }
        runs = 0;
        List<Trial> all = new ArrayList<>(List.of(base));
        // Fields take turns, so that one with many values crowds out no other.
        for (int turn = 1; turn <= texts.size() + 1; turn++) {
            for (var field : values.entrySet()) {
                List<JsonNode> own = field.getValue();
                if (turn < own.size() || turn == Math.max(1, own.size())) {
                    all.addAll(valid(base.tree(), field.getKey(), List.of(turn < own.size() ? own.get(turn) : ABSENT)));
                }
            }
        }
        return distinct(all).stream()
                .limit(SAMPLES_MAX)
                .map(each -> Objects.requireNonNull(each.sample()))
                .toList();
    }

    /** Keeps a replacement if the conversion then fails in another place, because it may have corrected a field. */
    private @Nullable Trial firstValid() {
        Set<String> failures = new HashSet<>();
        Deque<JsonNode> open = new ArrayDeque<>(List.of(current.isObject() ? NODES.objectNode() : current));
        while (!open.isEmpty() && runs < RUNS_MAX) {
            Trial trial = run(open.remove());
            if (trial.sample() != null) {
                return trial;
            }
            if (failures.add(trial.failure())) {
                invented.stream()
                        .flatMap(field ->
                                anyValues().flatMap(value -> Stream.ofNullable(with(trial.tree(), field, value))))
                        .toList()
                        .reversed()
                        .forEach(open::addFirst);
            }
        }
        return null;
    }

    private Stream<JsonNode> anyValues() {
        List<JsonNode> ofCurrent =
                current.properties().stream().map(Map.Entry::getValue).toList();
        return Stream.of(CONTAINERS, ofCurrent, texts, FLAGS, LISTS).flatMap(List::stream);
    }

    /** Jackson converts between types silently, so a field has the type whose values make a difference. */
    private List<Trial> ofLikelyType(JsonNode tree, JsonPointer field) {
        for (Trial container : valid(tree, field, CONTAINERS)) {
            JsonNode value = container.tree().at(field);
            if (!(value.isArray() ? value.path(0) : value).isEmpty()) {
                return List.of(container);
            }
        }
        List<Trial> ofTexts = valid(
                tree,
                field,
                Stream.concat(Stream.of(tree.at(field)), texts.stream())
                        .filter(text -> text.isTextual() && !isField(text))
                        .toList());
        if (ofTexts.size() > 1) {
            return ofTexts;
        }
        List<Trial> best = List.of();
        for (List<JsonNode> type : List.of(FLAGS, NUMBERS, LISTS)) {
            List<Trial> trials = valid(tree, field, type);
            best = trials.size() > Math.max(1, best.size()) ? trials : best;
        }
        return best;
    }

    private boolean isField(JsonNode text) {
        return current.has(text.asText())
                || invented.stream().anyMatch(field -> field.toString().endsWith("/" + text.asText()));
    }

    private List<Trial> valid(JsonNode tree, JsonPointer field, List<JsonNode> values) {
        return distinct(values.stream()
                .flatMap(value -> Stream.ofNullable(with(tree, field, value)))
                .map(this::run)
                .toList());
    }

    /** A text that the migration replaces counts apart from its replacement, although both have the same result. */
    private static List<Trial> distinct(List<Trial> trials) {
        Set<List<Object>> results = new HashSet<>();
        return trials.stream()
                .filter(each -> {
                    String result = each.sample() == null
                            ? null
                            : new String(each.sample().result(), ISO_8859_1);
                    return result != null && results.add(List.of(result, textsKept(each.tree(), result)));
                })
                .toList();
    }

    private static int textsKept(JsonNode tree, String result) {
        int kept = tree.isTextual() && result.contains(tree.asText()) ? 1 : 0;
        for (JsonNode child : tree) {
            kept += textsKept(child, result);
        }
        return kept;
    }

    /** Returns null if the tree lacks the object that has the field. */
    private static @Nullable JsonNode with(JsonNode tree, JsonPointer field, JsonNode value) {
        if (field.matches()) {
            return value;
        }
        JsonNode copy = tree.deepCopy();
        if (!(copy.at(field.head()) instanceof ObjectNode owner)) {
            return null;
        }
        owner.set(field.last().getMatchingProperty(), value.deepCopy());
        return copy;
    }

    /** Adds a number for each field that the migration misses, and then the fields that its result lacks. */
    private Trial run(JsonNode start) {
        JsonNode tree = start;
        while (runs++ < RUNS_MAX) {
            missed = null;
            try {
                JsonNode result = step.transform(watched(tree, JsonPointer.empty()));
                if (missed == null) {
                    tree = withMovedFieldsTyped(tree, result);
                    return new Trial(tree, sampleOf(filled(tree, result)), "");
                }
            } catch (Throwable any) {
                Throwable failure = ApplicationErrors.caught(any);
                if (missed == null) {
                    return new Trial(tree, null, placeOf(failure));
                }
            }
            JsonPointer field = Objects.requireNonNull(missed);
            if (!invented.contains(field)) {
                invented.add(field);
            }
            tree = Objects.requireNonNull(with(tree, field, new Placeholder(field)));
        }
        return new Trial(tree, null, "");
    }

    /** A field that the migration only moves has the type of its destination. */
    private JsonNode withMovedFieldsTyped(JsonNode tree, JsonNode result) {
        JsonNode typed = tree;
        for (Map.Entry<String, JsonNode> field : current.properties()) {
            if (result.get(field.getKey()) instanceof Placeholder moved) {
                typed = Objects.requireNonNullElse(with(typed, moved.field, field.getValue()), typed);
            }
        }
        return typed;
    }

    private JsonNode filled(JsonNode tree, JsonNode result) {
        JsonNode whole = tree.deepCopy();
        if (whole instanceof ObjectNode fields) {
            current.properties().stream()
                    .filter(field -> !result.has(field.getKey()))
                    .forEach(field ->
                            fields.putIfAbsent(field.getKey(), field.getValue().deepCopy()));
        }
        removeAbsent(whole);
        return whole;
    }

    private static void removeAbsent(JsonNode node) {
        if (node.isObject()) {
            node.properties().removeIf(field -> field.getValue().isMissingNode());
        }
        node.forEach(MigrationProbe::removeAbsent);
    }

    private Sample sampleOf(JsonNode tree) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        CborTree.write(tree, mapper, stored);
        return new Sample(stored.toByteArray(), form.write(form.read(stored.toByteArray()), WriteMode.TAGGED));
    }

    /** The field that cannot be decoded, or the line of the migration that throws. */
    private String placeOf(Throwable failure) {
        StringBuilder place = new StringBuilder();
        String code = step.migration().code().getClass().getName();
        for (Throwable each = failure; each != null; each = each.getCause()) {
            place.append(each instanceof JsonMappingException mapping ? mapping.getPathReference() : "");
            Stream.of(each.getStackTrace())
                    .filter(frame -> frame.getClassName().equals(code))
                    .forEach(place::append);
        }
        return place.toString();
    }

    /** A copy that notes the first field which it is asked for in vain. */
    private JsonNode watched(JsonNode node, JsonPointer place) {
        if (node.isArray()) {
            ArrayNode copy = NODES.arrayNode();
            node.forEach(element -> copy.add(watched(element, place.appendIndex(copy.size()))));
            return copy;
        }
        if (!node.isObject()) {
            return node;
        }
        Watched copy = new Watched(new WatchedFields(node, place));
        node.properties().stream()
                .filter(field -> !field.getValue().isMissingNode())
                .forEach(field ->
                        copy.set(field.getKey(), watched(field.getValue(), place.appendProperty(field.getKey()))));
        return copy;
    }

    /** The first value of an invented field. */
    @SuppressWarnings("serial") // never serialized
    private static final class Placeholder extends IntNode {
        private final JsonPointer field;

        Placeholder(JsonPointer field) {
            super(NUMBERS.getFirst().intValue());
            this.field = field;
        }
    }

    @SuppressWarnings({"serial", "unchecked"}) // never serialized; Jackson narrows the type of deepCopy
    private final class Watched extends ObjectNode {
        private final WatchedFields fields;

        Watched(WatchedFields fields) {
            super(NODES, fields);
            this.fields = fields;
        }

        @Override
        public ObjectNode deepCopy() {
            return new Watched(new WatchedFields(fields.source, fields.place)).setAll(super.deepCopy());
        }
    }

    @SuppressWarnings("serial") // never serialized
    private final class WatchedFields extends LinkedHashMap<String, JsonNode> {
        private final JsonNode source;
        private final JsonPointer place;

        WatchedFields(JsonNode source, JsonPointer place) {
            this.source = source;
            this.place = place;
        }

        @Override
        public @Nullable JsonNode get(Object name) {
            return noting(name, super.get(name));
        }

        @Override
        public @Nullable JsonNode remove(Object name) {
            return noting(name, super.remove(name));
        }

        private @Nullable JsonNode noting(Object name, @Nullable JsonNode found) {
            if (found == null && missed == null && name instanceof String field && !source.has(field)) {
                missed = place.appendProperty(field);
            }
            return found;
        }
    }
}
