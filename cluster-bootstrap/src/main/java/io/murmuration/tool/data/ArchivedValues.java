package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.murmuration.actor.StoredForms;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Encoded;
import io.murmuration.sharding.shard.Mail;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Shows the values in an archive as JSON: as the application has them, or else with their stored fields. */
final class ArchivedValues {
    private static final CBORMapper CBOR = new CBORMapper(Parsers.cbor());

    private final @Nullable ValueJson application;

    ArchivedValues(@Nullable ValueJson application) {
        this.application = application;
    }

    /** Adds the fields {@code type} and {@code value}, and {@code error} if the application cannot read the value. */
    ObjectNode show(Encoded value, ObjectNode target) {
        if (application != null) {
            application.show(value, target);
            if (!target.has("error")) {
                return target;
            }
        }
        String type = value.manifest();
        JsonNode fields = fieldsOf(value);
        if (fields != null && Mail.isEnvelope(type) && type.contains("<")) {
            type = type.substring(type.indexOf('<') + 1, type.lastIndexOf('>'));
            fields = fields.get("command");
        }
        target.put("type", type);
        return fields == null ? target.put("value", value.bytes()) : target.set("value", fields);
    }

    /** Null if another serializer has written it. */
    private static @Nullable JsonNode fieldsOf(Encoded value) {
        try {
            return StoredForms.isCbor(value) ? CBOR.readTree(value.bytes()) : null;
        } catch (IOException unreadable) {
            return null;
        }
    }

    /** Drops the packages, the outer classes and the versions of migrations from a stored type. */
    static String simpleName(String type) {
        return type.replaceFirst("[#+].*", "").replaceAll("[\\w.$]*[.$]", "");
    }
}
