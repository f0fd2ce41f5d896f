package io.murmuration.http;

import java.util.Locale;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** Reads the headers that may occur only once. */
final class Headers {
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
}
