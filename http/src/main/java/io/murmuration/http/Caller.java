package io.murmuration.http;

import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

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

    /** Whether a feed may send this caller an event of a partition. */
    boolean sees(@Nullable String partition) {
        Scope scope = access.scope();
        return scope == null || (partition != null && scope.allows(name, partition));
    }

    /** Returns the name that the credentials have now, or throws a {@link Refusal} if they are no longer valid. */
    String reauthenticate() {
        String current = access.authenticate(credentials);
        // What is about to be sent was selected for the first name.
        if (isScoped() && !current.equals(name)) {
            throw access.unauthenticated();
        }
        return current;
    }
}
