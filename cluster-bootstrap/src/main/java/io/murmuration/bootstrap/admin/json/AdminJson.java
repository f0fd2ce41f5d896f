package io.murmuration.bootstrap.admin.json;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.cbor.Parsers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to and from JSON. The tool must read the nodes of every release, so unknown fields are ignored, and
 * states and kinds are strings. A component is required unless it is {@code @Nullable}, as one that is added to a
 * released record must be. Thread-safe.
 */
public final class AdminJson {
    private static final JsonMapper MAPPER = JsonMapper.builder(Parsers.json())
            .annotationIntrospector(new RequiredUnlessNullable())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS, MapperFeature.AUTO_DETECT_IS_GETTERS)
            .withCoercionConfig(String.class, text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail))
            .build();

    private AdminJson() {}

    public static ObjectNode tree(Object document) {
        return MAPPER.valueToTree(document);
    }

    public static String text(Object document) {
        try {
            return MAPPER.writeValueAsString(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads a record with these type arguments. The message of a failure is a clause that names the field. */
    public static <T> T read(ObjectNode json, Class<? super T> type, Class<?>... arguments) throws IOException {
        try {
            return MAPPER.treeToValue(json, MAPPER.getTypeFactory().constructParametricType(type, arguments));
        } catch (JsonMappingException e) {
            String field = e.getPath().stream()
                    .map(step -> "/" + (step.getIndex() < 0 ? step.getFieldName() : step.getIndex()))
                    .collect(Collectors.joining());
            throw new IOException(field + (json.at(field).isMissingNode() ? " is missing" : " is invalid"), e);
        }
    }

    private static final class RequiredUnlessNullable extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonSetter.Value findSetterInfo(Annotated member) {
            if (!(member instanceof AnnotatedParameter parameter)
                    || !parameter.getDeclaringClass().isRecord()) {
                return super.findSetterInfo(member);
            }
            RecordComponent component = parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()];
            boolean optional = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            return JsonSetter.Value.construct(optional ? Nulls.SET : Nulls.FAIL, Nulls.FAIL);
        }
    }
}
