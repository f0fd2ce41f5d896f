package io.murmuration.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * Finds the operation or feed of a request. It refuses templates that overlap, so no value of a variable can select
 * another operation, and the order of declarations does not matter. Thread-safe.
 */
final class Router {
    /** When the response is an event stream. */
    enum Events {
        NEVER,
        ALWAYS,
        /** A declared path has no {@code /events}, which could also be the value of another path's variable. */
        IF_ACCEPTED
    }

    /** {@code source} is an {@link Operation} or an {@link ExposedFeed}, and {@code type} its class. */
    record Target(Failures.Source source, Class<?> type, Events events) {
        boolean streamsTo(HttpRequest request) {
            return events == Events.ALWAYS
                    || (events == Events.IF_ACCEPTED && Reconnection.acceptsEventsButNot("application/json", request));
        }
    }

    /** A path, with the target of each method. */
    record Resource(PathTemplate path, SortedMap<String, Target> targets) {}

    private final Map<String, Resource> literal = new LinkedHashMap<>();
    private final Map<String, Resource> templated = new LinkedHashMap<>();

    /** Throws an IllegalArgumentException if a path is ambiguous or reserved. */
    Router(Catalog catalog) {
        for (Operation operation : catalog.operations()) {
            if (catalog.servesByName(operation)) {
                addByName(operation);
            }
            catalog.pathsOf(operation).forEach(declared -> addDeclared(operation, declared));
        }
        for (ExposedFeed feed : catalog.feeds()) {
            catalog.pathsOf(feed).forEach(path -> add(path, new Target(feed, feed.type(), Events.ALWAYS), "GET"));
        }
    }

    private void addByName(Operation operation) {
        PathTemplate path = PathTemplate.of("/" + operation.name());
        Target target = new Target(operation, operation.type(), Events.NEVER);
        add(path, target, "POST");
        if (!operation.kind().isCommand()) {
            add(path, target, "GET");
            add(path, target, "HEAD");
            Target stream = new Target(operation, operation.type(), Events.ALWAYS);
            add(PathTemplate.of(path.text() + Endpoint.EVENTS), stream, "GET");
        }
    }

    private void addDeclared(Operation operation, DeclaredPath declared) {
        PathTemplate path = declared.path();
        // Log lines then show the template.
        Operation named = operation.named(path.text().substring(1));
        boolean get = declared.method().equals("GET");
        add(path, new Target(named, named.type(), get ? Events.IF_ACCEPTED : Events.NEVER), declared.method());
        if (get) {
            add(path, new Target(named, named.type(), Events.NEVER), "HEAD");
        }
    }

    private void add(PathTemplate path, Target target, String method) {
        String refused = "The HTTP API cannot serve " + target.type().getSimpleName() + " at \"" + method + " "
                + path.text() + "\", because ";
        if (DocsPage.reserves(path)) {
            throw new IllegalArgumentException(refused + "/docs and /openapi.json describe the API."
                    + " Begin the path with another segment, such as /v1.");
        }
        List<Resource> others = new ArrayList<>(literal.values());
        others.addAll(templated.values());
        for (Resource other : others) {
            if (!other.path().equals(path) && other.path().overlaps(path)) {
                throw new IllegalArgumentException(refused + "a request could also match "
                        + other.path().text() + ". Let the paths differ in a literal segment or in length. To give"
                        + " one path several methods, use the same names for its variables.");
            }
        }
        Target earlier = (path.variables().isEmpty() ? literal : templated)
                .computeIfAbsent(path.text(), absent -> new Resource(path, new TreeMap<>()))
                .targets()
                .putIfAbsent(method, target);
        if (earlier != null) {
            throw new IllegalArgumentException(refused + earlier.type().getSimpleName()
                    + " is already there. Choose another method or path with HttpApi.at.");
        }
    }

    /** {@code path} is percent-encoded. */
    @Nullable
    Resource find(String path) {
        Resource exact = literal.get(path);
        if (exact != null || templated.isEmpty()) {
            return exact;
        }
        List<String> segments = PathTemplate.split(path);
        for (Resource each : templated.values()) {
            if (each.path().matches(segments)) {
                return each;
            }
        }
        return null;
    }
}
