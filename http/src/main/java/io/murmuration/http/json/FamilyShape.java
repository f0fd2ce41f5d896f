package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.cbor.SealedTypes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A sealed interface: the object of one of its records, with that record's simple name in the field {@code type}. An
 * enum's constant is in the field {@code value}. The name only selects among the permitted types.
 */
final class FamilyShape implements Shape {
    static final String TYPE = "type";
    static final String VALUE = "value";

    record Member(ResolvedType type, Shape shape) {}

    /** Filled after construction, because a member can refer to this shape. */
    final Map<String, Member> members = new LinkedHashMap<>();

    @Override
    public Object read(JsonNode json) {
        if (!(json instanceof ObjectNode object)) {
            throw InvalidInput.expected("an object with a field \"type\"", json);
        }
        JsonNode name = object.get(TYPE);
        Member member = name == null ? null : members.get(name.textValue());
        if (member == null) {
            String names = "one of the strings " + members.keySet();
            InvalidInput invalid = name == null
                    ? new InvalidInput("is missing. It must be " + names + ".")
                    : InvalidInput.expected(names, name);
            throw invalid.inside(TYPE);
        }
        ObjectNode fields = object.objectNode().setAll(object);
        fields.remove(TYPE);
        if (member.shape() instanceof RecordShape record) {
            return record.read(fields);
        }
        if (fields.size() != 1 || !fields.has(VALUE)) {
            throw new InvalidInput("must have exactly the fields [type, value].");
        }
        try {
            return ((Scalar) member.shape()).read(fields.get(VALUE));
        } catch (InvalidInput invalid) {
            throw invalid.inside(VALUE);
        }
    }

    @Override
    public void forEachRecord(Object value, Consumer<Object> action) {
        String name = SealedTypes.name(value.getClass());
        Objects.requireNonNull(members.get(name), name).shape().forEachRecord(value, action);
    }

    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
        String name = SealedTypes.name(value.getClass());
        Shape shape = Objects.requireNonNull(members.get(name), name).shape();
        out.writeStartObject();
        out.writeStringField(TYPE, name);
        if (shape instanceof RecordShape record) {
            record.writeFields(value, out);
        } else {
            out.writeFieldName(VALUE);
            shape.write(value, out);
        }
        out.writeEndObject();
    }
}
