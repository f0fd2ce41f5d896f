package io.murmuration.http.json;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes a reply that is one JSON string as plain text, for callers that ask for it. A generated Go client takes the
 * body of such a response as the value, without decoding it.
 */
public final class UnquotedText {
    private UnquotedText() {}

    /** Not for a timestamp, which that client does decode. */
    public static boolean fits(Shape shape) {
        return shape instanceof OptionalShape optional
                ? fits(optional.content())
                : shape instanceof Scalar scalar
                        && scalar.isText()
                        && !scalar.schema().path("format").asText().equals("date-time");
    }

    /** An empty Optional has no text. */
    public static byte[] write(Shape shape, @Nullable Object value) {
        if (value == null) {
            return new byte[0];
        }
        return shape instanceof OptionalShape optional
                ? write(optional.content(), OptionalShape.contentOf(value))
                : ((Scalar) shape).text().apply(value).getBytes(StandardCharsets.UTF_8);
    }
}
