package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A map whose keys are scalars: a JSON object. */
record MapShape(Class<?> type, Scalar key, ResolvedType valueType, Shape value) implements Shape {
    boolean isReadable() {
        return type.isAssignableFrom(LinkedHashMap.class) || type.isAssignableFrom(TreeMap.class);
    }

    @Override
    public Object read(JsonNode json) {
        if (!json.isObject()) {
            throw InvalidInput.expected("an object", json);
        }
        Map<Object, @Nullable Object> map = type == HashMap.class
                ? new HashMap<>()
                : type.isAssignableFrom(LinkedHashMap.class) ? new LinkedHashMap<>() : new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            try {
                if (map.put(readKey(entry.getKey()), value.read(entry.getValue())) != null) {
                    throw new InvalidInput("is another spelling of an earlier key.");
                }
            } catch (InvalidInput invalid) {
                throw invalid.inside(entry.getKey());
            }
        }
        return map;
    }

    private Object readKey(String name) {
        try {
            return key.read(key.fromText(name));
        } catch (InvalidInput invalid) {
            throw new InvalidInput("has an invalid name. Each key of this map must be " + key.expected() + ".");
        }
    }

    @Override
    public void forEachRecord(Object map, Consumer<Object> action) {
        for (Object each : ((Map<?, ?>) map).values()) {
            if (each != null) {
                value.forEachRecord(each, action);
            }
        }
    }

    @Override
    public void write(Object map, JsonGenerator out) throws IOException {
        out.writeStartObject();
        for (Map.Entry<?, ?> entry : ((Map<?, ?>) map).entrySet()) {
            if (entry.getKey() == null && !(out instanceof FeedJson.Lenient)) {
                throw new IOException("JSON has no null key.");
            }
            out.writeFieldName(
                    entry.getKey() == null
                            ? nameOfNull((Map<?, ?>) map)
                            : key.text().apply(entry.getKey()));
            value.writeNullable(entry.getValue(), out);
        }
        out.writeEndObject();
    }

    /** Differs from all other keys, because a parser would drop one of two equal ones. */
    private String nameOfNull(Map<?, ?> map) {
        Set<String> taken =
                map.keySet().stream().filter(Objects::nonNull).map(key.text()).collect(Collectors.toSet());
        String name = "null";
        while (taken.contains(name)) {
            name += "_";
        }
        return name;
    }
}
