package io.murmuration.examples.bank.http;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** A request with its timeout and read consistency. */
record RequestOptions(Duration timeout, boolean local, HttpRequest request) {
    static RequestOptions of(HttpRequest request) {
        return new RequestOptions(
                Query.timeout(query(request, "timeout")), Query.local(query(request, "consistency")), request);
    }

    Optional<String> query(String name) {
        return query(request, name);
    }

    private static Optional<String> query(HttpRequest request, String name) {
        return request.getUri().query().get(name);
    }
}
