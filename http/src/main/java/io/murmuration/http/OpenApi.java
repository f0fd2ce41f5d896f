package io.murmuration.http;

import static io.murmuration.http.json.Schemas.described;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.http.json.Examples;
import io.murmuration.http.json.QueryParameters;
import io.murmuration.http.json.RecordShape;
import io.murmuration.http.json.Schemas;
import io.murmuration.http.json.Types;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.ClientDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the OpenAPI 3.1 document of an API. Apart from its servers, it is the same on every node. */
final class OpenApi {
    private static final String PROBLEM = "Problem";
    private static final String JSON = "application/json";
    private static final String PROBLEM_JSON = "application/problem+json";
    private static final Pattern WORD = Pattern.compile("-(.)");
    private static final String CONVENTIONS =
            "Replies have 64-bit integers and decimals as strings. Errors are RFC 9457"
                    + " problems, whose `outcome` tells whether a command took effect. After a lost connection, 502,"
                    + " 503 or 504, retry on any node with the same `Idempotency-Key`. A generated Go client needs"
                    + " the default header `Prefer: unquoted`, or it keeps the quotes of a reply that is one string."
                    + " JavaScript must send an integer above 2^53 as a string."
                    + " Any request may have the header `Request-Timeout`, with the seconds that it may take.";

    private static final String RECONNECTION = " A failure is an event named problem. That also replaces a 5xx status"
            + " if Accept lists text/event-stream and not application/problem+json, so that a browser reconnects.";

    /** Leaves time for a command within the 10 s after which a generated Java client gives up. */
    private static final int SUGGESTED_WAIT_SECONDS = 4;

    private final Definition api;
    private final Schemas schemas;
    private final Set<String> operationIds = new HashSet<>();

    /** They run when all schemas are defined. */
    private final List<Runnable> examples = new ArrayList<>();

    private OpenApi(Definition api) {
        this.api = api;
        this.schemas = api.catalog().schemas(Set.of(PROBLEM));
    }

    /** {@code url} becomes the first server, because generators need an absolute one. */
    static String of(Definition api, @Nullable String url) {
        return new OpenApi(api).document(url).toPrettyString();
    }

    private ObjectNode document(@Nullable String url) {
        ObjectNode document = object().put("openapi", "3.1.0");
        document.putObject("info")
                .put("title", api.client().group())
                .put("version", "1")
                .put("description", CONVENTIONS);
        if (url != null) {
            document.putArray("servers").addObject().put("url", url);
        }
        // Relative to the document, so that it holds under any prefix and behind a proxy.
        document.withArrayProperty("servers").addObject().put("url", ".");
        retention()
                .ifPresent(keys -> document.withObjectProperty("info")
                        .put("x-idempotency-key-retention-seconds", keys.toSeconds()));
        List<Operation> served = api.catalog().operations().stream()
                .filter(each -> each.whyUnserved(api.client()) == null)
                .toList();
        ArrayNode security = document.putArray("security");
        ObjectNode paths = document.putObject("paths");
        addByName(paths, served.stream().filter(api.catalog()::servesByName).toList());
        for (ExposedFeed feed : api.catalog().feeds()) {
            api.catalog()
                    .pathsOf(feed)
                    .forEach(path -> paths.withObjectProperty(path.text()).set("get", feed(feed)));
        }
        for (Operation operation : served) {
            api.catalog().pathsOf(operation).forEach(declared -> addDeclared(paths, operation, declared));
        }
        ObjectNode components = document.putObject("components");
        components.set("schemas", schemas.definitions().set(PROBLEM, problemSchema()));
        components.putObject("parameters").set("RequestTimeout", timeoutParameter());
        examples.forEach(Runnable::run);
        if (api.access().bearer()) {
            components.putObject("securitySchemes").set("bearer", typed("http").put("scheme", "bearer"));
            security.addObject().putArray("bearer");
        }
        return document;
    }

    private void addByName(ObjectNode paths, List<Operation> served) {
        for (Operation operation : served) {
            ObjectNode path = paths.putObject("/" + operation.name());
            if (operation.kind().isCommand()) {
                path.set("post", command(start(operation, "", true, List.of()), operation));
            } else {
                path.set("get", query(start(operation, "", false, List.of()), operation));
                paths.putObject("/" + operation.name() + Endpoint.EVENTS).set("get", events(operation));
            }
        }
        // Last, so that these take no name from another operation.
        for (Operation operation : served) {
            if (!operation.kind().isCommand()) {
                paths.withObjectProperty("/" + operation.name())
                        .set("post", query(start(operation, "ByPost", true, List.of()), operation));
            }
        }
    }

    private void addDeclared(ObjectNode paths, Operation operation, DeclaredPath declared) {
        String suffix = "";
        for (int number = 2; operationIds.contains(camelCase(operation.name()) + suffix); number++) {
            suffix = Integer.toString(number);
        }
        String method = declared.method();
        ObjectNode started = start(
                operation, suffix, DeclaredPath.hasBody(method), declared.path().variables());
        paths.withObjectProperty(declared.path().text())
                .set(
                        method.toLowerCase(Locale.ROOT),
                        operation.kind().isCommand() ? command(started, operation) : query(started, operation));
        if (method.equals("GET") && started.at("/responses/200") instanceof ObjectNode reply) {
            // Not a second content type, for which some generators return an untyped body.
            reply.put(
                    "description",
                    reply.path("description").asText()
                            + " With `Accept: text/event-stream`, an event with it, now and after each change.");
        }
    }

    /** Empty on a remote client, which does not have the state machine. */
    private Optional<Duration> retention() {
        return Optional.ofNullable(api.client() instanceof ClientDetails details ? details.options() : null)
                .map(options -> options.retention().time());
    }

    private static String inWords(Duration time) {
        long seconds = time.toSeconds();
        return seconds > 3600 && seconds % 3600 == 0 ? time.toHours() + " hours" : seconds + " seconds";
    }

    private ObjectNode command(ObjectNode post, Operation operation) {
        ArrayNode parameters = post.withArrayProperty("parameters");
        parameters.add(parameter(
                        IdempotencyKeys.HEADER,
                        "header",
                        "A new value for each command. Repeats get the first result, and are not applied again."
                                + " Keys are retained for "
                                + retention().map(OpenApi::inWords).orElse("a limited time")
                                + ", or less if their space runs out. A later repeat is a new command.",
                        typed("string").put("minLength", 1).put("maxLength", Keys.LENGTH_MAX))
                .put("required", operation.kind().needsKey()));
        if (operation.kind() == Operation.Kind.COMMAND_WHEN) {
            parameters.add(waitParameter(operation, "How long to hold the command back while it would find nothing."));
        } else if (operation.kind() == Operation.Kind.COMMAND_THEN_AWAIT) {
            parameters.add(waitParameter(
                    operation,
                    "How long to wait for the result after the command is applied, before the response is 504."));
        }
        ObjectNode responses = success(post, operation);
        JsonNode rejected = Schemas.reference(PROBLEM);
        if (operation.rejection() != null) {
            ObjectNode typed = typed("object");
            typed.putObject("properties")
                    .set("rejection", schemas.ofReply(operation.rejection().type()));
            rejected = object().set("allOf", post.arrayNode().add(rejected).add(typed));
        }
        response(responses, "409", "The command was rejected.").set("content", content(PROBLEM_JSON, rejected));
        problem(responses, "410", "The command was applied, but its reply is not available.");
        problem(responses, "422", "The Idempotency-Key was used for another request, or the request is unsupported.");
        retryAfter(problem(responses, "504", "The outcome is unknown. Retry with the same Idempotency-Key."));
        addCommonProblems(responses);
        return post;
    }

    private void addBody(ObjectNode post, Operation operation, List<String> inPath) {
        ObjectNode schema = schemas.ofBody(Types.of(operation.type()), inPath);
        ObjectNode content = content(JSON, schema);
        post.putObject("requestBody").put("required", true).set("content", content);
        addExample(content.withObjectProperty(JSON), schema, false);
    }

    private void addExample(ObjectNode owner, ObjectNode schema, boolean asText) {
        examples.add(() -> {
            JsonNode example = Examples.of(schema, schemas.definitions());
            if (example == null) {
                Examples.addToParts(schema, schemas.definitions());
            } else {
                owner.set("example", asText ? owner.textNode(example.toString()) : example);
            }
        });
    }

    private ObjectNode query(ObjectNode described, Operation operation) {
        ArrayNode parameters = described.withArrayProperty("parameters");
        ObjectNode responses = success(described, operation);
        if (operation.kind().hasCondition()) {
            parameters.add(waitParameter(operation, "How long to wait for the expected answer."));
        } else {
            parameters.add(waitParameter(
                    operation, "Asks for an ETag. With If-None-Match, how long to wait for another answer."));
            parameters.add(parameter("If-None-Match", "header", "The ETag of the last answer.", typed("string")));
            header((ObjectNode) responses.elements().next(), "ETag", "The answer's version.", typed("string"));
            response(responses, "304", "The answer has not changed.");
        }
        addCommonProblems(responses);
        return described;
    }

    /** No operation refers to it, because that would add an argument to each method of a generated client. */
    private ObjectNode timeoutParameter() {
        return parameter(
                CallTimeout.HEADER,
                "header",
                "The seconds that the command or query may take, such as 2 or 0.25, in addition to any wait. It can"
                        + " only shorten the server's timeout. A command that exceeds it may still be applied.",
                typed("string").put("pattern", "^" + CallTimeout.SECONDS.pattern() + "$"));
    }

    private ObjectNode events(Operation operation) {
        ObjectNode get = start(operation, "Events", false, List.of())
                .put("summary", "Follow " + operation.type().getSimpleName());
        get.withArrayProperty("parameters")
                .add(parameter(
                        EventStream.LAST_ID, "header", "The id of the last event, to skip it.", typed("string")));
        ObjectNode responses = get.putObject("responses");
        Operation.Output reply = operation.reply();
        response(responses, "200", "An event with the answer as its data, now and after each change." + RECONNECTION)
                .set(
                        "content",
                        content("text/event-stream", reply == null ? typed("null") : schemas.ofReply(reply.type())));
        addCommonProblems(responses);
        return get;
    }

    private ObjectNode feed(ExposedFeed feed) {
        ObjectNode get = object().put("operationId", newId(feed.name(), ""))
                .put("summary", "Follow " + feed.type().getSimpleName());
        get.putArray("tags").add("feeds");
        addFeedParameters(get.putArray("parameters"), feed);
        ObjectNode event = typed("object");
        ObjectNode fields = event.putObject("properties");
        fields.set("key", typed("string"));
        fields.set("time", typed("string").put("format", "date-time"));
        fields.set("value", schemas.ofReply(Types.of(feed.type())));
        ObjectNode responses = get.putObject("responses");
        response(
                        responses,
                        "200",
                        "An event named start for each shard, and then an unnamed one for each published event."
                                + " A number that is not finite is the string NaN, Infinity or -Infinity."
                                + (api.access().scope() == null
                                        ? ""
                                        : " An event named offset skips those of other partitions.")
                                + RECONNECTION)
                .set("content", content("text/event-stream", event));
        problem(responses, "410", "The events after the offset were trimmed or lost, or the service was resharded.");
        addCommonProblems(responses);
        return get;
    }

    private void addFeedParameters(ArrayNode parameters, ExposedFeed feed) {
        boolean scoped = api.access().scope() != null;
        parameters.add(
                scoped
                        ? parameter(
                                        FeedStream.PARTITION,
                                        "query",
                                        "The partition whose events the stream has. Open one stream for each.",
                                        typed("string"))
                                .put("required", true)
                        : parameter(
                                FeedStream.SHARD,
                                "query",
                                "One shard, from 0. Without it, the stream has all shards of a service with at most "
                                        + FeedIds.SHARDS_MAX + ".",
                                typed("integer").put("minimum", 0)));
        parameters.add(parameter(
                FeedStream.AFTER,
                "query",
                "The id of an event, start, oldest" + (feed.withState() ? ", newest or state." : " or newest."),
                typed("string").put("default", "start")));
        parameters.add(parameter(EventStream.LAST_ID, "header", "Takes the place of after.", typed("string")));
        if (!scoped && Scope.partitionsOf(api.client()).isDeclared()) {
            parameters.add(parameter(
                    FeedStream.PARTITION,
                    "query",
                    "One partition, in place of shard. The stream then has only its events, and depends on no other"
                            + " shard.",
                    typed("string")));
        }
    }

    private static String camelCase(String name) {
        return WORD.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    private String newId(String name, String suffix) {
        String id = camelCase(name) + suffix;
        while (!operationIds.add(id)) {
            id += "_";
        }
        return id;
    }

    /** Describes an operation and where its components are. */
    private ObjectNode start(Operation operation, String suffix, boolean hasBody, List<String> inPath) {
        ObjectNode started = object().put("operationId", newId(operation.name(), suffix))
                .put("summary", operation.type().getSimpleName());
        started.putArray("tags").add(operation.kind().isCommand() ? "commands" : "queries");
        ArrayNode parameters =
                described(started, Schemas.descriptionOf(operation.type())).putArray("parameters");
        RecordShape request = operation.request();
        // Generated methods take their arguments in this order.
        inPath.forEach(name -> parameters.add(field(request, request.component(name), true)));
        if (!hasBody) {
            request.components().stream()
                    .filter(each -> !inPath.contains(each.name()))
                    .forEach(each -> parameters.add(field(request, each, false)));
        } else if (inPath.isEmpty() || inPath.size() < request.components().size()) {
            addBody(started, operation, inPath);
        }
        return started;
    }

    private ObjectNode field(RecordShape request, RecordShape.Component component, boolean inPath) {
        ObjectNode schema = schemas.ofPresent(request, component);
        boolean json = QueryParameters.isJson(component.shape());
        boolean required = inPath
                || (Schemas.isRequired(request, component)
                        && (!QueryParameters.isRepeated(component.shape()) || schema.has("minItems")));
        // Generated clients do not write an object as JSON in a URL, but they pass on a string.
        ObjectNode parameter = parameter(
                        component.name(),
                        inPath ? "path" : "query",
                        json ? "JSON text, as in the body of a POST." : null,
                        json ? typed("string").put("contentMediaType", JSON).set("contentSchema", schema) : schema)
                .put("required", required);
        if (required) {
            addExample(parameter, schema, json);
        }
        return described(parameter, Schemas.descriptionOf(component));
    }

    private ObjectNode waitParameter(Operation operation, String description) {
        int max = api.settings().waitSecondsMax();
        ObjectNode seconds = typed("integer").put("minimum", 0).put("maximum", max);
        ObjectNode wait = parameter(
                Endpoint.WAIT,
                "query",
                description + " In seconds; keep it well below your client's timeout, which may be 10 s.",
                seconds);
        if (operation.kind().hasCondition()) {
            seconds.put("default", max);
            // Required, so that a generated client never waits longer than its caller has chosen.
            wait.put("required", true).put("example", Math.min(max, SUGGESTED_WAIT_SECONDS));
        }
        return wait;
    }

    private ObjectNode success(ObjectNode described, Operation operation) {
        ObjectNode responses = described.putObject("responses");
        Operation.Output reply = operation.reply();
        if (reply == null) {
            response(responses, "204", "Done.");
        } else {
            String atTimeout = operation.kind().hasCondition() && operation.kind() != Operation.Kind.COMMAND_THEN_AWAIT
                    ? ", also if the wait has timed out."
                    : ".";
            response(responses, "200", "The reply" + atTimeout)
                    .set("content", content(JSON, schemas.ofReply(reply.type())));
        }
        return responses;
    }

    private void addCommonProblems(ObjectNode responses) {
        problem(responses, "400", "The request is invalid.");
        if (api.access().authenticator() != null) {
            problem(responses, "401", "The credentials are missing or wrong.");
        }
        if (api.access().scope() != null) {
            problem(
                    responses,
                    "403",
                    "The caller may not do this, or the request is not within one of its partitions.");
        }
        retryAfter(problem(
                responses, "503", "The service is overloaded or unavailable. Retry the same request on any node."));
        problem(responses, "default", "Another problem.");
    }

    private static ObjectNode problemSchema() {
        ObjectNode schema = typed("object").put("additionalProperties", true);
        ObjectNode properties = schema.putObject("properties");
        ObjectNode type = typed("string");
        Stream.of(Problem.Code.values()).map(Problem.Code::uri).forEach(type.putArray("examples")::add);
        ObjectNode outcome = described(typed("string"), "What this attempt did to the state.");
        Stream.of(Problem.Outcome.values()).map(Problem.Outcome::text).forEach(outcome.putArray("enum")::add);
        properties.set("type", type);
        properties.set("title", typed("string"));
        properties.set("status", typed("integer"));
        properties.set("detail", typed("string"));
        properties.set("outcome", outcome);
        properties.fieldNames().forEachRemaining(schema.putArray("required")::add);
        properties.set("field", described(typed("string"), "The JSON pointer of the invalid value."));
        return schema;
    }

    private static ObjectNode problem(ObjectNode responses, String status, String description) {
        return response(responses, status, description)
                .set("content", content(PROBLEM_JSON, Schemas.reference(PROBLEM)));
    }

    private static void retryAfter(ObjectNode response) {
        header(response, Problem.RETRY_AFTER, "Seconds until a retry.", typed("integer"));
    }

    private static void header(ObjectNode response, String name, String description, JsonNode schema) {
        described(response.putObject("headers").putObject(name), description).set("schema", schema);
    }

    private static ObjectNode response(ObjectNode responses, String status, String description) {
        return described(responses.putObject(status), description);
    }

    private static ObjectNode parameter(String name, String place, @Nullable String description, JsonNode schema) {
        return described(object().put("name", name).put("in", place), description)
                .set("schema", schema);
    }

    private static ObjectNode content(String mediaType, JsonNode schema) {
        ObjectNode content = object();
        content.putObject(mediaType).set("schema", schema);
        return content;
    }

    private static ObjectNode typed(String type) {
        return object().put("type", type);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
