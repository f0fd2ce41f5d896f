package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Refuses a stored object with two fields that are aliases of one component, of which Jackson would keep the last. */
final class AliasedFields extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    /** The first name of each component that has several, by each of them. */
    private final transient Map<String, String> components;

    private AliasedFields(JsonDeserializer<?> standard, Map<String, String> components) {
        super(standard);
        this.components = components;
    }

    /** Wraps the deserializer only if a component has several names. */
    static JsonDeserializer<?> checking(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
        if (!(standard instanceof BeanDeserializer)) {
            return standard;
        }
        Map<String, String> components = new HashMap<>();
        for (BeanPropertyDefinition property : description.findProperties()) {
            AnnotatedMember member = property.getPrimaryMember();
            List<PropertyName> others =
                    member == null ? null : config.getAnnotationIntrospector().findPropertyAliases(member);
            for (PropertyName other : others == null ? List.<PropertyName>of() : others) {
                components.put(other.getSimpleName(), property.getName());
                components.put(property.getName(), property.getName());
            }
        }
        return components.isEmpty() ? standard : new AliasedFields(standard, components);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new AliasedFields(standard, components);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        boolean stored = context.getAttribute(ConversionTracker.class) != null && CborTree.isAtObject(in);
        return super.deserialize(stored ? new Checking(in) : in, context);
    }

    /** Sees the names of one object. */
    final class Checking extends JsonParserDelegate {
        private final JsonStreamContext object;
        private final Map<String, String> seen = new HashMap<>();

        Checking(JsonParser in) throws IOException {
            super(in);
            this.object = in.getParsingContext();
            check();
        }

        @Override
        public @Nullable JsonToken nextToken() throws IOException {
            JsonToken token = super.nextToken();
            check();
            return token;
        }

        @SuppressWarnings("ReferenceEquality") // a context stands for its object
        private void check() throws IOException {
            if (!hasToken(JsonToken.FIELD_NAME) || getParsingContext() != object) {
                return;
            }
            String component = components.get(currentName());
            String earlier = component == null ? null : seen.put(component, currentName());
            if (earlier != null) {
                throw JsonMappingException.from(
                        this,
                        "The stored fields " + earlier + " and " + currentName() + " are aliases of one component, so"
                                + " a value would be lost. Combine them with a migration instead.");
            }
        }
    }
}
