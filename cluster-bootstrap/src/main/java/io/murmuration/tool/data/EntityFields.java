package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.cbor.MergedEntries;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of one class of entity or row, and their values in the initial entity. */
final class EntityFields {
    /** The only field of an entity that is a number, a string or a collection. */
    private static final String WHOLE = "value";

    private static final Set<Class<?>> WHOLE_NUMBERS =
            Set.of(long.class, Long.class, int.class, Integer.class, BigInteger.class);

    final Class<?> type;
    final List<ValueField> all = new ArrayList<>();
    private final Application application;
    private final boolean bare;
    private final MergedEntries merged;

    /** Collections get the order of those in the initial entity. */
    private final Map<String, Integer> tags = new HashMap<>();

    EntityFields(Application application, Class<?> type, @Nullable Object initial, FileOptions options) {
        this.application = application;
        this.type = type;
        this.bare = type.isEnum() || type.isArray() || type.getName().startsWith("java.");
        this.merged =
                new MergedEntries(set -> options.warn(ValueField.repeatsIn(bare ? WHOLE : set.getMatchingProperty())));
        Map<String, String> initials = new HashMap<>();
        if (initial != null && type.isInstance(initial)) {
            Encoded stored = application.codec.encode(initial);
            ValueJson.Text text = application.json.write(initial, stored.serializer(), stored.manifest());
            String json = new String(text.json(), UTF_8);
            tags.putAll(text.tags());
            initials.putAll(bare || !json.startsWith("{") ? Map.of(WHOLE, json) : JsonLines.fieldsOf(json));
        }
        Map<JavaType, ValueType> known = new HashMap<>();
        ValueField.Context context = new ValueField.Context(
                options,
                wanted -> known.computeIfAbsent(wanted, any -> ValueType.of(wanted, application.json.newContext())));
        JavaType whole = TypeFactory.defaultInstance().constructType(type);
        ValueType form = context.types().apply(whole);
        (bare ? Map.of(WHOLE, whole) : application.json.fieldsOf(type))
                .forEach((name, declared) -> all.add(new ValueField(
                        context,
                        form.namesOf(name),
                        declared,
                        initials.get(name),
                        form.annotated().contains(name))));
    }

    /** Takes the position of a field, or -1. */
    boolean isWholeNumber(int field) {
        return field >= 0 && WHOLE_NUMBERS.contains(all.get(field).type.getRawClass());
    }

    /** The classes that the entities of a kind can have. */
    static List<Class<?>> typesOf(Kind kind) {
        Class<?> own = SealedTypes.classOf(kind.initial());
        return Stream.concat(
                        Stream.of(own),
                        SealedTypes.familiesOf(own).stream().flatMap(family -> SealedTypes.members(family).stream()))
                .distinct()
                .toList();
    }

    /** The declared type is not known, so only a record's relatives can be told. */
    static boolean mayBeOf(Kind kind, Class<?> type) {
        return !kind.initial().getClass().isRecord()
                || typesOf(kind).stream().anyMatch(each -> each.isAssignableFrom(type));
    }

    /** Creates an entity from the JSON of each field. {@code columns} names a field as the file does. */
    Object create(List<String> values, UnaryOperator<String> columns) {
        StringBuilder json = new StringBuilder("{");
        for (int at = 0; at < all.size(); at++) {
            json.append(at == 0 ? "" : ",")
                    .append(JsonLines.quoted(all.get(at).path))
                    .append(':')
                    .append(values.get(at));
        }
        try {
            return application.json.read(
                    type, (bare ? values.get(0) : json.append('}').toString()).getBytes(UTF_8), tags, merged);
        } catch (IOException invalid) {
            throw BadField.of(invalid, name -> columns.apply(bare ? WHOLE : name));
        }
    }
}
