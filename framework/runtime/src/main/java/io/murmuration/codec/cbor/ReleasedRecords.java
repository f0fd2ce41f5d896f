package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Meta;
import io.murmuration.machine.RowCount;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the encoding and the hash of Murmuration's own records that an application may store. Only the components of
 * their first release count, so that old data stays readable and old builds can read new data.
 */
public final class ReleasedRecords {
    private static final Map<Class<?>, Set<String>> STORED = Map.of(
            Meta.class, Set.of("index", "term", "time", "elapsed"),
            Applied.class, Set.of("state", "reply", "reason"));

    private ReleasedRecords() {}

    /** The components of any record that are stored. */
    public static List<RecordComponent> componentsOf(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .filter(component -> isStored(type, component.getName()))
                .toList();
    }

    /** The method that returns what a component of any record holds. {@link RowCount#value} may refuse to. */
    public static Method accessorOf(RecordComponent component) {
        if (component.getDeclaringRecord() != RowCount.class
                || !component.getName().equals("value")) {
            return component.getAccessor();
        }
        try {
            return RowCount.class.getMethod("atLeast");
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static boolean isStored(Class<?> type, String field) {
        Set<String> stored = STORED.get(type);
        return stored == null || stored.contains(field);
    }

    /**
     * The placement map's reports of drops are stored, but last only until their nodes restart. Hashing them would
     * change the map's shape, so that the replay check could not use the digests of 0.4.0.
     */
    static boolean isHashed(Class<?> type, String field) {
        return isStored(type, field)
                && !(field.equals("drops") && type.getName().equals("io.murmuration.sharding.placement.NodeEntry"));
    }

    /** Whether a value may lose this field. An {@code Applied} that would lose its actions is refused. */
    static boolean mayBeLost(Class<?> type, String field) {
        return type == Meta.class && !isStored(type, field);
    }

    public static Module module() {
        return new SimpleModule("murmuration-released-records")
                .setMixInAnnotation(Meta.class, StoredMeta.class)
                .setMixInAnnotation(Applied.class, StoredApplied.class)
                .setMixInAnnotation(RowCount.class, StoredRowCount.class);
    }

    @SuppressWarnings("unused") // Jackson copies the annotation to the method with the same name
    private abstract static class StoredRowCount {
        @JsonProperty("value")
        abstract long atLeast();
    }

    @JsonIgnoreProperties({"group", "version", "stamp", "caller", "step"})
    @SuppressWarnings("unused") // Jackson copies the annotations to the constructor with the same parameters
    private abstract static class StoredMeta {
        @JsonCreator
        StoredMeta(
                @JsonProperty("index") long index,
                @JsonProperty("term") long term,
                @JsonProperty("time") Instant time,
                @JsonProperty("elapsed") Duration elapsed) {}
    }

    @JsonIgnoreProperties({"rejection", "actions"})
    @SuppressWarnings("unused") // as above
    private abstract static class StoredApplied {
        @JsonCreator
        StoredApplied(
                @JsonProperty("state") Object state,
                @JsonProperty("reply") Object reply,
                @JsonProperty("reason") String reason) {}
    }
}
