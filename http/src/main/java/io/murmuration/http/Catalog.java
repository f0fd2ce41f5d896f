package io.murmuration.http;

import com.fasterxml.classmate.ResolvedType;
import io.murmuration.GroupClient;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.http.json.Components;
import io.murmuration.http.json.Constraints;
import io.murmuration.http.json.InvalidInput;
import io.murmuration.http.json.RecordShape;
import io.murmuration.http.json.Schemas;
import io.murmuration.http.json.Shapes;
import io.murmuration.http.json.Types;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations of one API, and the shapes of their types. Thread-safe once it no longer changes. */
final class Catalog {
    private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

    private record Check<T>(Class<T> type, Consumer<? super T> check) {
        void run(Object request) {
            if (type.isInstance(request)) {
                check.accept(type.cast(request));
            }
        }
    }

    private final Map<Class<?>, Operation> operations = new LinkedHashMap<>();
    private final List<Check<?>> checks = new ArrayList<>();
    private final List<ExposedFeed> feeds = new ArrayList<>();
    private final Map<Class<?>, List<DeclaredPath>> paths = new HashMap<>();
    private final Map<String, List<PathTemplate>> feedPaths = new HashMap<>();
    private final Set<Class<?>> named = new HashSet<>();
    private final Shapes requests = Shapes.ofRequests();
    private final Shapes replies = Shapes.ofReplies();

    /** {@code answered} is the command or query whose reply is the response. */
    void add(Operation.Kind kind, Class<?> type, Class<?> answered, Calls.Call call) {
        String simpleName = type.getSimpleName();
        if (!Components.exist(type) || SealedTypes.isFamily(type)) {
            List<String> members = SealedTypes.isFamily(type)
                    ? SealedTypes.members(type).stream()
                            .map(Class::getSimpleName)
                            .toList()
                    : List.of();
            throw new IllegalArgumentException("The HTTP API cannot expose " + simpleName + ", which is not a record. "
                    + (members.isEmpty()
                            ? Components.REMEDY
                            : "Name each of " + members + " that callers may send, so that the others stay private."));
        }
        if (operations.containsKey(type)) {
            throw new IllegalArgumentException("The HTTP API already exposes " + simpleName + ". Name it once.");
        }
        RecordShape request = (RecordShape) requests.of(Types.of(type), simpleName);
        if (!kind.isCommand()
                && request.components().stream().anyMatch(each -> each.name().equals(Endpoint.WAIT))) {
            throw new IllegalArgumentException("The HTTP API cannot expose " + simpleName
                    + ", because the parameter \"wait\" has another meaning. Rename that property.");
        }
        boolean ofCommand = kind == Operation.Kind.COMMAND || kind == Operation.Kind.COMMAND_WHEN;
        Operation.Output reply = Types.argument(answered, ofCommand ? Command.class : Query.class)
                .filter(found -> !found.isInstanceOf(Void.class) && !found.isInstanceOf(Done.class))
                .map(found -> output(found, "the reply of " + answered.getSimpleName()))
                .orElse(null);
        Operation.Output rejection = Types.argument(type, Rejects.class)
                .map(found -> output(found, "the rejection of " + simpleName))
                .orElse(null);
        operations.put(
                type, new Operation(kebabCase(simpleName), kind, type, answered, request, reply, rejection, call));
    }

    void addFeed(String name, Class<?> type, boolean withState) {
        var _ = output(Types.of(type), "the event " + type.getSimpleName());
        feeds.add(new ExposedFeed(Objects.requireNonNull(name, "name"), type, withState));
    }

    List<ExposedFeed> feeds() {
        return feeds;
    }

    private Operation.Output output(ResolvedType type, String place) {
        return new Operation.Output(type, replies.of(type, place));
    }

    private static String kebabCase(String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|_", "-")
                .toLowerCase(Locale.ROOT);
    }

    void rename(Class<?> type, String name) {
        Operation operation = operations.get(type);
        if (operation == null) {
            throw new IllegalArgumentException(
                    "The HTTP API does not expose " + type.getSimpleName() + ". Call command or query before named.");
        }
        operations.put(type, operation.named(Objects.requireNonNull(name, "name")));
        named.add(type);
    }

    /** Of several feeds with this type of events, the latest gets the path. */
    void addPath(Class<?> type, String text) {
        Operation operation = operations.get(type);
        if (operation != null) {
            DeclaredPath declared = DeclaredPath.of(operation, text);
            paths.computeIfAbsent(type, absent -> new ArrayList<>()).add(declared);
            return;
        }
        ExposedFeed feed = feeds.stream()
                .filter(each -> each.type() == type)
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IllegalArgumentException("The HTTP API does not expose " + type.getSimpleName()
                        + ". Call command, query or feed before at."));
        PathTemplate path = DeclaredPath.of(feed, text).path();
        feedPaths.computeIfAbsent(feed.name(), absent -> new ArrayList<>()).add(path);
    }

    boolean servesByName(Operation operation) {
        return !paths.containsKey(operation.type()) || named.contains(operation.type());
    }

    List<DeclaredPath> pathsOf(Operation operation) {
        return paths.getOrDefault(operation.type(), List.of());
    }

    List<PathTemplate> pathsOf(ExposedFeed feed) {
        return feedPaths.getOrDefault(feed.name(), List.of(PathTemplate.of("/" + feed.name())));
    }

    <T> void addCheck(Class<T> type, Consumer<? super T> check) {
        checks.add(new Check<>(type, Objects.requireNonNull(check, "check")));
    }

    /** Throws {@link InvalidInput} if one of the application's checks refuses the request. */
    void check(Object request) {
        try {
            checks.forEach(check -> check.run(request));
        } catch (IllegalArgumentException refused) {
            throw InvalidInput.refusedBy(refused);
        }
    }

    /** Enforces the constraints of Bean Validation on all requests from now on. */
    void validate(String group, @Nullable Function<Class<?>, Object> factory) {
        Constraints.attach(requests, factory, warning -> LOG.warn("[{}] {}", group, warning));
    }

    Collection<Operation> operations() {
        return operations.values();
    }

    Schemas schemas(Set<String> reserved) {
        return new Schemas(requests, replies, reserved);
    }

    /** Checks the rules that span operations. */
    void verify() {
        if (operations.isEmpty() && feeds.isEmpty()) {
            throw new IllegalArgumentException("The HTTP API exposes nothing. Call command or query first.");
        }
        verifyNames();
        var _ = new Router(this);
        List.of(requests, replies).forEach(shapes -> shapes.places().forEach(this::verifyNotPrivate));
        for (Check<?> check : checks) {
            if (operations.keySet().stream().noneMatch(check.type()::isAssignableFrom)) {
                throw new IllegalArgumentException(
                        "The check of " + check.type().getSimpleName()
                                + " would never run. Check a command or query that the HTTP API exposes.");
            }
        }
    }

    /**
     * Reports the operations that would fail for every caller. Only a missing function of the exposed type stops the
     * start.
     */
    void verifySupported(GroupClient client) {
        for (Operation operation : operations.values()) {
            String why = operation.whyUnserved(client);
            String path = servesByName(operation)
                    ? "/" + operation.name()
                    : pathsOf(operation).get(0).path().text();
            if (why != null && !client.supports(operation.type())) {
                throw new IllegalArgumentException("The HTTP API cannot serve " + path + ". " + why);
            } else if (why != null) {
                LOG.warn("[{}] the HTTP API cannot serve {}, and its document omits it. {}", client.group(), path, why);
            }
        }
    }

    private void verifyNames() {
        Map<String, String> owners = new HashMap<>(Map.of(DocsPage.NAME, "the page that describes the API"));
        operations.values().stream()
                .filter(this::servesByName)
                .forEach(each -> claim(owners, each.name(), each.type().getName(), "named"));
        feeds.forEach(each -> claim(owners, each.name(), "the feed", "feed"));
    }

    private static void claim(Map<String, String> owners, String name, String type, String method) {
        String owner = owners.putIfAbsent(name, type);
        if (owner != null || !name.matches("[a-z][a-z0-9]*(-[a-z0-9]+)*")) {
            throw new IllegalArgumentException("The path /" + name + " of " + type
                    + (owner == null
                            ? " must consist of lower-case ASCII letters and digits, with hyphens between words."
                            : " belongs to " + owner + ".")
                    + " Choose another with HttpApi." + method + ".");
        }
    }

    /** A fold could run a command that it finds inside another, and the document would describe it. */
    private void verifyNotPrivate(Class<?> type, String place) {
        boolean request = Command.class.isAssignableFrom(type) || Query.class.isAssignableFrom(type);
        if (request && !Modifier.isAbstract(type.getModifiers()) && !operations.containsKey(type)) {
            throw new IllegalArgumentException("The HTTP API would expose " + type.getSimpleName() + " through " + place
                    + ", although it is not named. Name it too, or declare a type there that excludes it.");
        }
    }
}
