package io.murmuration.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.murmuration.codec.cbor.InstanceFields;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * Finds the types whose stored values another node may read differently, although they pass the round trip here. They
 * can be neither refused nor read in another way, because released programs and their logs rely on both.
 */
final class NodeDependentTypes {
    private static final Pattern QUOTED = Pattern.compile("'[^']*'");

    /** The letters with which a {@code DateTimeFormatter} writes names, or counts weeks. */
    private static final Pattern LOCALIZED = Pattern.compile("MMM|LLL|QQQ|qqq|(?<!Z)ZZZZ(?!Z)|[GEecaBwWYzvO]");

    private static final String CONVERT =
            " If such values are already stored, convert them in a migration, and run check-release on a backup.";

    private NodeDependentTypes() {}

    /** Returns the problem and the remedy for a class, or for each of its properties. */
    static List<String> warningsFor(Class<?> type, ObjectMapper mapper) {
        if (type == TimeZone.class) {
            return List.of(
                    "a stored TimeZone becomes GMT on a node whose JDK lacks that zone. Prefer a ZoneId." + CONVERT);
        } else if (type == InetAddress.class || type == InetSocketAddress.class) {
            return List.of("the value of a stored " + type.getSimpleName()
                    + " depends on the version of Jackson, and can depend on DNS. Prefer a String." + CONVERT);
        } else if (InstanceFields.isJdk(type) || type.isArray() || type.isEnum()) {
            return List.of();
        }
        try {
            return patternsOf(type, mapper);
        } catch (RuntimeException | LinkageError notABean) {
            return List.of(); // Jackson itself does not look into a class that has its own serializer.
        }
    }

    private static List<String> patternsOf(Class<?> type, ObjectMapper mapper) {
        List<String> warnings = new ArrayList<>();
        SerializationConfig config = mapper.getSerializationConfig();
        for (BeanPropertyDefinition property :
                config.introspect(mapper.constructType(type)).findProperties()) {
            AnnotatedMember member = property.getAccessor();
            JsonFormat.Value format =
                    member == null ? null : config.getAnnotationIntrospector().findFormat(member);
            if (format != null && format.hasPattern() && !format.hasLocale() && isLocalized(format, property)) {
                warnings.add("the pattern \"" + format.getPattern() + "\" of " + type.getName() + "."
                        + property.getName() + " has no locale, so a node with another default cannot read that value,"
                        + " or reads another date. Add the locale that has written the stored values to its"
                        + " @JsonFormat. This node's is \"" + Locale.getDefault()
                        + "\".");
            }
        }
        return warnings;
    }

    private static boolean isLocalized(JsonFormat.Value format, BeanPropertyDefinition property) {
        return hasDate(property.getPrimaryType())
                || LOCALIZED
                        .matcher(QUOTED.matcher(format.getPattern()).replaceAll(" "))
                        .find();
    }

    /** A {@code SimpleDateFormat} also takes its calendar and its digits from the locale. */
    private static boolean hasDate(JavaType type) {
        return type.isTypeOrSubTypeOf(Date.class)
                || type.isTypeOrSubTypeOf(Calendar.class)
                || type.getBindings().getTypeParameters().stream().anyMatch(NodeDependentTypes::hasDate)
                || (type.isArrayType() && hasDate(type.getContentType()));
    }
}
