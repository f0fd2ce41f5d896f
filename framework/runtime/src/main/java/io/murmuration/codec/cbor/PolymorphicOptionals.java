package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Serializers;
import org.jspecify.annotations.Nullable;

/**
 * Writes the value in an {@code Optional} of a sealed type by its own class. Where the {@code Optional} is not a record
 * component, as in a reply, Jackson 2.19 would use the declared interface and drop all of the value's components.
 */
final class PolymorphicOptionals extends Jdk8Serializers {
    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable JsonSerializer<?> findReferenceSerializer(
            SerializationConfig config,
            ReferenceType type,
            BeanDescription description,
            @Nullable TypeSerializer contentTypeSerializer,
            @Nullable JsonSerializer<Object> contentSerializer) {
        if (contentTypeSerializer == null || !type.getContentType().useStaticType()) {
            return null;
        }
        // The type argument is the content type as it was declared, without static typing.
        ReferenceType dynamic = (ReferenceType) type.withContentType(type.containedTypeOrUnknown(0));
        return super.findReferenceSerializer(config, dynamic, description, contentTypeSerializer, contentSerializer);
    }
}
