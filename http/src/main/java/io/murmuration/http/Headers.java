package io.murmuration.http;

import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** Reads a request's headers. */
final class Headers {
    private static final Pattern UNQUOTED = Pattern.compile("(?i)(^|,) *unquoted *($|[,;])");

    private Headers() {}

    /** Null if the header is absent. Throws a {@link Refusal} if it is repeated, because proxies may read either. */
    static @Nullable String single(HttpRequest request, String name) {
        String lowerCase = name.toLowerCase(Locale.ROOT);
        String value = null;
        for (HttpHeader header : request.getHeaders()) {
            if (header.is(lowerCase)) {
                if (value != null) {
                    throw new Refusal(Problem.Code.INVALID, "The header " + name + " occurs more than once. Send one.");
                }
                value = header.value();
            }
        }
        return value;
    }

    /** Whether Content-Encoding names a coding. Some clients put the charset or media type of a plain body there. */
    static boolean namesEncoding(HttpRequest request) {
        for (HttpHeader header : request.getHeaders()) {
            if (header.is("content-encoding")
                    && !header.value()
                            .replaceAll("(?i)identity|none|utf-?8|iso-8859-1|(us-)?ascii|application/json|,", "")
                            .isBlank()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the caller lists "unquoted" among its preferences (RFC 7240). */
    static boolean prefersUnquoted(HttpRequest request) {
        for (HttpHeader header : request.getHeaders()) {
            if (header.is("prefer") && UNQUOTED.matcher(header.value()).find()) {
                return true;
            }
        }
        return false;
    }
}
