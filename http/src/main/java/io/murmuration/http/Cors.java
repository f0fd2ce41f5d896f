package io.murmuration.http;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** Lets the pages of the configured origins call the API from a browser, without cookies. Thread-safe. */
final class Cors {
    /** The wildcard admits the headers of tracing and of an own authenticator, but does not cover Authorization. */
    private static final HttpResponse PREFLIGHT_RESPONSE = HttpResponse.create()
            .withStatus(StatusCodes.NO_CONTENT)
            .addHeader(RawHeader.create("Access-Control-Allow-Headers", "Authorization, *"))
            .addHeader(RawHeader.create("Access-Control-Max-Age", "600"));

    private static final HttpHeader VARY = RawHeader.create("Vary", "Origin");
    private static final HttpHeader EXPOSED =
            RawHeader.create("Access-Control-Expose-Headers", "ETag, Retry-After, WWW-Authenticate");

    private final Set<String> origins;

    Cors(HttpSettings settings) {
        origins = Set.copyOf(settings.origins());
    }

    /** Whether a browser asks for a configured origin if it may send a request. It sends no token with that. */
    boolean isPreflight(HttpRequest request) {
        return request.method().equals(HttpMethods.OPTIONS)
                && request.getHeader("Access-Control-Request-Method").isPresent()
                && listedOrigin(request) != null;
    }

    /** Allows a path's methods, besides those that a browser allows anyway. */
    static HttpResponse preflightResponse(Set<String> methods) {
        Set<String> allowed = new TreeSet<>(Set.of("GET", "HEAD", "POST"));
        allowed.addAll(methods);
        return PREFLIGHT_RESPONSE.addHeader(
                RawHeader.create("Access-Control-Allow-Methods", String.join(", ", allowed)));
    }

    /** Lets a configured origin read the response, also if it is a problem. */
    CompletionStage<HttpResponse> share(HttpRequest request, CompletionStage<HttpResponse> response) {
        if (origins.isEmpty()) {
            return response;
        }
        String origin = listedOrigin(request);
        return response.thenApply(answer -> origin == null
                ? answer.addHeader(VARY)
                : answer.addHeader(VARY)
                        .addHeader(RawHeader.create("Access-Control-Allow-Origin", origin))
                        .addHeader(EXPOSED));
    }

    private @Nullable String listedOrigin(HttpRequest request) {
        return request.getHeader("Origin")
                .map(HttpHeader::value)
                .filter(origins::contains)
                .orElse(null);
    }
}
