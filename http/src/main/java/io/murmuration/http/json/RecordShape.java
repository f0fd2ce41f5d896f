package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A record or data class: a JSON object with a field for each component, and no others. */
public final class RecordShape implements Shape {
    /** {@code invisibleNullable} names an annotation that reflection does not show, if the component has one. */
    public record Component(
            String name,
            ResolvedType type,
            Shape shape,
            boolean nullable,
            @Nullable String invisibleNullable,
            Components.Part part) {
        public boolean isRequired() {
            return !nullable && !(shape instanceof OptionalShape);
        }
    }

    final Components source;

    /** Set before the API is used. */
    Constraints constraints = Constraints.NONE;

    /** Filled after construction, because a component can refer to this shape. */
    private final Map<String, Component> components = new LinkedHashMap<>();

    RecordShape(Components source) {
        this.source = source;
    }

    void add(Component component) {
        components.put(component.name(), component);
    }

    public Collection<Component> components() {
        return components.values();
    }

    /** The component with this name, or an {@link InvalidInput} that lists the known ones. */
    public Component component(String name) {
        Component component = components.get(name);
        if (component == null) {
            String known =
                    components.isEmpty() ? "There are no fields." : "The fields are " + components.keySet() + ".";
            throw new InvalidInput("is unknown. " + known).inside(name);
        }
        return component;
    }

    @Override
    public Object read(JsonNode json) {
        if (!json.isObject()) {
            throw InvalidInput.expected("an object", json);
        }
        json.fieldNames().forEachRemaining(this::component);
        @Nullable Object[] values = new Object[components.size()];
        int index = 0;
        for (Component component : components.values()) {
            try {
                values[index++] = read(component, json.get(component.name()));
            } catch (InvalidInput invalid) {
                throw invalid.inside(component.name());
            }
        }
        try {
            Object value = source.create(values);
            constraints.check(value, values);
            return value;
        } catch (InvocationTargetException refused) {
            throw InvalidInput.refusedBy(Objects.requireNonNullElse(refused.getCause(), refused));
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static @Nullable Object read(Component component, @Nullable JsonNode given) {
        if ((given == null || given.isNull()) && component.isRequired() && component.invisibleNullable() != null) {
            throw new InvalidInput("needs a value, because its @" + component.invisibleNullable()
                    + " is not visible at run time. To make it optional, the service must declare an Optional or use"
                    + " @org.jspecify.annotations.Nullable.");
        }
        if (given == null && component.isRequired()) {
            throw new InvalidInput("is missing.");
        }
        JsonNode json = given == null ? NullNode.getInstance() : given;
        return json.isNull() && component.nullable() ? null : component.shape().read(json);
    }

    @Override
    public void forEachRecord(Object value, Consumer<Object> action) {
        action.accept(value);
        for (Component component : components.values()) {
            try {
                Object part = component.shape() instanceof Scalar
                        ? null
                        : component.part().valueIn(value);
                if (part != null) {
                    component.shape().forEachRecord(part, action);
                }
            } catch (ReflectiveOperationException thrown) {
                throw new IllegalStateException("The accessor " + component.name() + " threw.", thrown);
            }
        }
    }

    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
        out.writeStartObject();
        writeFields(value, out);
        out.writeEndObject();
    }

    void writeFields(Object value, JsonGenerator out) throws IOException {
        for (Component component : components.values()) {
            out.writeFieldName(component.name());
            try {
                component.shape().writeNullable(component.part().valueIn(value), out);
            } catch (ReflectiveOperationException thrown) {
                throw new IOException("The accessor " + component.name() + " threw " + thrown.getCause(), thrown);
            }
        }
    }
}
