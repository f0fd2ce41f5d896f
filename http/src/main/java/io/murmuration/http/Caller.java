package io.murmuration.http;

import java.util.List;
import java.util.Optional;
import java.util.Set;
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

    /** The partition that this caller's name states and its scope allows, if there is one. */
    Optional<String> tenant() {
        Scope scope = access.scope();
        return Optional.ofNullable(scope == null ? null : scope.tenantOf(name));
    }

    /** The partitions to which this caller belongs by its name, even if it may not use them now. */
    Set<String> ownPartitions() {
        Scope scope = access.scope();
        return scope == null ? Set.of() : scope.statedBy(name);
    }

    /** Throws if a command or query would leave this caller's partitions. */
    void confine(Object request) {
        access.confine(name, request);
    }

    /** Whether a feed may send this caller an event of a partition. */
    boolean sees(String partition) {
        Scope scope = access.scope();
        return scope == null || scope.allows(name, partition);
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
