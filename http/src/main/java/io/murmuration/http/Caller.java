package io.murmuration.http;

import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The sender of one request.
 *
 * @param name empty without authentication
 */
record Caller(Access access, HttpRequest credentials, String name) {
    /** Throws a {@link Refusal} unless the request has valid credentials. */
    static Caller of(Access access, HttpRequest request) {
        return new Caller(access, request, access.authenticate(request));
    }

    boolean isScoped() {
        return access.scope() != null;
    }

    /** Throws if a command or query would leave this caller's partitions. */
    void confine(Object request) {
        access.confine(name, request);
    }

    /** Throws a {@link Refusal} unless the credentials are still valid, and all rules still allow these requests. */
    void verify(List<?> requests) {
        String current = access.authenticate(credentials);
        // What is about to be sent was selected for the first name.
        if (isScoped() && !current.equals(name)) {
            throw access.unauthenticated();
        }
        requests.forEach(each -> access.authorize(current, each));
    }
}
