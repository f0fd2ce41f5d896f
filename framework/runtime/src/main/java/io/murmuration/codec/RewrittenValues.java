package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a stored value that a release reads without an error, but as another value, for example because its constructor
 * now rounds it. The next write would make that permanent. It compares only the fields, their scalars and the indices
 * in lists, because the order of a set and the tags of collections can differ between two encodings of one value.
 */
public final class RewrittenValues {
    private static final JsonFactory CBOR = Parsers.cbor();

    private RewrittenValues() {}

    /** {@code indices} names its place in each list around it. */
    private record Scalar(String text, String indices) {}

    /** Returns a stored field and value that the decoded one lacks, or null. A migration may change anything. */
    public static @Nullable String lostFrom(Encoded stored, Object decoded, Codec codec) {
        if (stored.serializer() != CborSerializer.IDENTIFIER) {
            return null;
        }
        Encoded again = ReleaseFacts.attempt(() -> codec.encode(decoded));
        if (again == null
                || again.serializer() != stored.serializer()
                || !again.manifest().equals(stored.manifest())
                || Arrays.equals(again.bytes(), stored.bytes())) {
            return null;
        }
        try {
            Set<String> lists = listsIn(decoded.getClass());
            Map<Scalar, Integer> kept = new HashMap<>();
            scalarsOf(again, lists).forEach(scalar -> kept.merge(scalar, 1, Integer::sum));
            for (Scalar scalar : scalarsOf(stored, lists)) {
                if (kept.merge(scalar, -1, Integer::sum) < 0 && !hasFormerName(scalar.text(), codec)) {
                    return scalar.text() + scalar.indices();
                }
            }
            return null;
        } catch (IOException customFormat) {
            return null;
        }
    }

    private static boolean hasFormerName(String scalar, Codec codec) {
        List<String> words = List.of(scalar.split(" = ", 2));
        return codec.otherNames().keySet().stream().map(RewrittenValues::simple).anyMatch(words::contains);
    }

    /** The last word of a type or a part. */
    public static String simple(String name) {
        return name.substring(IntStream.of('.', '$', Codec.PART_SEPARATOR)
                        .map(name::lastIndexOf)
                        .max()
                        .orElseThrow()
                + 1);
    }

    /** The names that only components of the type {@code List} have. */
    private static Set<String> listsIn(Class<?> type) {
        Map<Boolean, Set<String>> names =
                ReachableClasses.from(TypeFactory.defaultInstance().constructType(type)).stream()
                        .filter(Class::isRecord)
                        .flatMap(each -> Stream.of(each.getRecordComponents()))
                        .collect(Collectors.partitioningBy(
                                component -> List.class.isAssignableFrom(component.getType()),
                                Collectors.mapping(RecordComponent::getName, Collectors.toCollection(HashSet::new))));
        Set<String> lists = Objects.requireNonNull(names.get(true));
        lists.removeAll(Objects.requireNonNull(names.get(false)));
        return lists;
    }

    private static String indicesOf(JsonStreamContext context, Set<String> lists) {
        JsonStreamContext parent = context.getParent();
        if (parent == null) {
            return "";
        }
        return (context.inArray() && lists.contains(parent.getCurrentName())
                        ? " at index " + context.getCurrentIndex()
                        : "")
                + indicesOf(parent, lists);
    }

    private static List<Scalar> scalarsOf(Encoded value, Set<String> lists) throws IOException {
        List<Scalar> scalars = new ArrayList<>();
        try (JsonParser parser = CBOR.createParser(value.bytes())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
                    JsonStreamContext context = parser.getParsingContext();
                    scalars.add(new Scalar(fieldOf(context) + textOf(parser, token), indicesOf(context, lists)));
                }
            }
        }
        return scalars;
    }

    private static String fieldOf(@Nullable JsonStreamContext context) {
        if (context == null) {
            return "";
        }
        return context.getCurrentName() == null ? fieldOf(context.getParent()) : context.getCurrentName() + " = ";
    }

    private static String textOf(JsonParser parser, JsonToken token) throws IOException {
        if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
            return new String(parser.getBinaryValue(), ISO_8859_1);
        }
        return token.isNumeric() && !parser.isNaN()
                ? parser.getDecimalValue().stripTrailingZeros().toString()
                : parser.getText();
    }
}
