package io.murmuration.bootstrap.admin;

import static io.murmuration.bootstrap.admin.Routing.get;
import static io.murmuration.bootstrap.admin.Routing.only;

import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.bootstrap.management.AdminAccess;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.core.model.text.Printable;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.management.javadsl.ManagementRouteProvider;
import org.apache.pekko.management.javadsl.ManagementRouteProviderSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the admin API and the console below {@code /murmuration} on the management port. GET and HEAD change nothing,
 * and every other method of the API needs admin credentials. Thread-safe.
 */
public final class AdminRoutes implements ManagementRouteProvider {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRoutes.class);
    private static final Set<String> ROOTS = Set.of(
            "groups",
            "services",
            "explain",
            "drain",
            "undrain",
            "operations",
            "backups",
            "archive",
            "console",
            "nodes",
            "feeds",
            "stores");
    private static final AttributeKey<String> CALLER = AttributeKey.create("murmuration-caller", String.class);
    private static final Pattern BUILT_IN_PROVIDER =
            Pattern.compile("|(org\\.apache\\.pekko|io\\.murmuration\\.bootstrap)\\..*");
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final Duration DOWNLOAD_STALL_TIMEOUT = Duration.ofSeconds(30);

    private final ExtendedActorSystem system;
    private final LocalNode node;
    private final SharedReport statuses;
    private final SharedReport explanations;
    private final SharedReport probed;
    private final SharedReport others;
    private final SharedReport feeds;
    private final ClusterViews views;
    private final ConsoleFiles files;
    private final Operations operations;
    private final Backups backups;
    private final ArchiveRoutes archive;
    private final Duration waitMax;

    /** Creates the routes. Called by Pekko Management. */
    public AdminRoutes(ExtendedActorSystem system) {
        this.system = system;
        this.node = new LocalNode(system);
        this.statuses = new SharedReport(() -> node.report(node::status));
        this.explanations = new SharedReport(node::explanations);
        this.probed = new SharedReport(node::probedExplanations);
        this.others = new SharedReport(() -> OtherNodes.collect(system, node));
        this.feeds = new SharedReport(new Feeds(node)::list);
        this.views = ClusterViews.of(system);
        this.files = ConsoleFiles.of(system);
        this.operations = new Operations(system);
        this.backups = new Backups(system, DOWNLOAD_STALL_TIMEOUT);
        this.archive = new ArchiveRoutes(node);
        ServerSettings.Timeouts timeouts = ServerSettings.create(system).getTimeouts();
        this.waitMax = Stream.of(timeouts.requestTimeout(), timeouts.idleTimeout())
                .filter(timeout -> timeout.isFinite() && timeout.toMillis() > 0)
                .map(timeout -> Duration.ofMillis(timeout.toMillis() / 2))
                .reduce(WAIT_MAX, BinaryOperator.minBy(Comparator.<Duration>naturalOrder()));
    }

    @Override
    public Route routes(ManagementRouteProviderSettings settings) {
        AdminAccess access = AdminAccess.of(system.settings().config());
        views.announce(settings.selfBaseUri());
        boolean shared = hasApplicationRoutes();
        return Routing.below((request, path) -> shared && (path.isEmpty() || !ROOTS.contains(path.get(0)))
                ? Directives.reject()
                : route(access, request, path));
    }

    /** Providers are tried in no particular order, and the application's may serve a path below this API's prefix. */
    private boolean hasApplicationRoutes() {
        return system.settings().config().getObject("pekko.management.http.routes").unwrapped().values().stream()
                .anyMatch(provider -> provider instanceof String name
                        && !BUILT_IN_PROVIDER.matcher(name).matches());
    }

    private Route route(AdminAccess access, HttpRequest request, List<String> path) {
        if (path.isEmpty()) {
            return Directives.complete(Routing.unknown(request).response());
        }
        if (path.get(0).equals("console")) {
            return Directives.encodeResponse(() ->
                    Routing.respond(() -> files.serve(request, path.subList(1, path.size()))));
        }
        // The result of an operation may name a backup.
        boolean open = Routing.isRead(request) && !path.get(0).equals("operations");
        return open
                ? Directives.encodeResponse(() -> Routing.respond(() -> serve(request, path)))
                : access.identifyAdmin(who -> Routing.respond(() -> serve(request.addAttribute(CALLER, who), path)));
    }

    private CompletionStage<HttpResponse> serve(HttpRequest request, List<String> path) {
        String subject = path.size() > 1 ? path.get(1) : "";
        String action = String.join("/", path.subList(Math.min(2, path.size()), path.size()));
        String pattern = path.get(0) + (path.size() > 1 ? "/*" : "") + (action.isEmpty() ? "" : "/" + action);
        return switch (pattern) {
            case "groups" -> get(request, statuses::get);
            case "explain" -> get(request, (asksForProbe(request) ? probed : explanations)::get);
            case "nodes" -> get(request, others::get);
            case "groups/*" -> get(request, () -> node.status(node.rules(), node.replica(subject)));
            case "groups/*/explain" -> get(request, () -> node.explain(node.rules(), node.replica(subject)));
            case "groups/*/view" -> get(request, () -> views.view(subject));
            case "groups/*/views" -> get(request, () -> views.views(subject));
            case "groups/*/timers" -> get(request, () -> PendingDocuments.timers(node.replica(subject), request));
            case "groups/*/effects" -> get(request, () -> PendingDocuments.effects(node.replica(subject), request));
            case "services" -> get(request, () -> node.services().list(node.name()));
            case "services/*" -> get(request, () -> placement(subject));
            case "services/*/pause" ->
                start(request, body -> DeliveryPauses.pause(node.services().named(subject), body));
            case "services/*/resume" ->
                start(request, body -> DeliveryPauses.resume(node.services().named(subject), body));
            case "feeds" -> get(request, feeds::get);
            case "feeds/*/rebuild" ->
                start(request, body -> new Feeds(node).change(subject, Projections.Change.REBUILD, body));
            case "feeds/*/resume" -> start(request, body -> new Feeds(node).resume(subject, body));
            case "feeds/*/forget" ->
                start(request, body -> new Feeds(node).change(subject, Projections.Change.FORGET, body));
            case "stores" -> get(request, new DataRoutes(node)::names);
            case "stores/*/get" -> readData(request, body -> new DataRoutes(node).get(subject, body));
            case "stores/*/list" -> readData(request, body -> new DataRoutes(node).list(subject, body));
            case "stores/*/top" -> start(request, body -> new DataRoutes(node).top(subject, body));
            case "stores/*/commands" -> only(HttpMethods.POST, request, () -> commands(request, subject));
            case "stores/*/purge" -> start(request, body -> new DataRoutes(node).purge(subject, body));
            case "stores/*/hold", "stores/*/release" ->
                start(request, body -> new DataRoutes(node).hold(subject, action.equals("hold"), body));
            case "operations/*" -> only(HttpMethods.GET, request, () -> operations.await(subject, waitOf(request)));
            case "backups/*" -> post(request, body -> CompletableFuture.completedStage(backups.download(subject)));
            case "groups/*/log/position" -> follow(request, body -> archive.position(subject, body));
            case "groups/*/log/entries" -> follow(request, body -> archive.entries(subject, body));
            case "archive/*" -> {
                if (!subject.equals("pin")) {
                    throw Routing.unknown(request);
                }
                yield follow(request, archive::pin);
            }
            case "drain" -> start(request, this::drain);
            case "undrain" -> post(request, body -> undrain(request, body));
            default -> {
                if (!path.get(0).equals("groups") || !GroupActions.ALL.contains(action)) {
                    throw Routing.unknown(request);
                }
                yield start(
                        request,
                        body -> new GroupActions(
                                        node, backups, node.replica(subject), new Deadline(system, body.timeout()))
                                .start(action, body));
            }
        };
    }

    /** The log gets no fields, which may be personal data. */
    private CompletionStage<HttpResponse> commands(HttpRequest request, String store) {
        String who = request.getAttribute(CALLER).orElseThrow();
        String caller = who.substring("by=".length(), who.lastIndexOf(" from="));
        return RequestBody.read(request, system, OperatorCommands.BODY_BYTES_MAX)
                .thenCompose(body -> {
                    if (body.text("action").equals("apply")) {
                        LOG.info(
                                "[{}] admin request path={} type={} {}",
                                node.name(),
                                request.getUri().getPathString(),
                                Printable.of(body.text("type")),
                                who);
                    }
                    return new OperatorCommands(
                                    new DataRoutes(node).whole(store),
                                    system.settings().config(),
                                    caller,
                                    waitMax)
                            .answer(body);
                })
                .thenApply(json -> Documents.response(200, json));
    }

    private static boolean asksForProbe(HttpRequest request) {
        return request.getUri().query().getOrElse("probe", "").equals("true");
    }

    private CompletionStage<?> placement(String service) {
        return node.services().placement(node.services().named(service)).thenApply(Documents::placement);
    }

    private Operations.Work drain(RequestBody body) {
        return ReplicaDrain.isRequested(body)
                ? new ReplicaDrain(system, node, body).start()
                : Drain.start(system, node, body);
    }

    private CompletionStage<HttpResponse> undrain(HttpRequest request, RequestBody body) {
        if (ReplicaDrain.isRequested(body)) {
            Duration wait = waitOf(request);
            return operations.await(operations.start(new ReplicaDrain(system, node, body)::cancel), wait);
        }
        body.allowing("replicas");
        Drain.cancel(node);
        return CompletableFuture.completedStage(Documents.response(200, new NodeName(node.name())));
    }

    private CompletionStage<HttpResponse> start(HttpRequest request, Function<RequestBody, Operations.Work> work) {
        Duration wait = waitOf(request);
        return post(request, body -> operations.await(operations.start(() -> work.apply(body)), wait));
    }

    private CompletionStage<HttpResponse> follow(
            HttpRequest request, Function<RequestBody, CompletionStage<HttpResponse>> handler) {
        if (request.method().equals(HttpMethods.POST)
                && !archive.logs(request.getAttribute(CALLER).orElseThrow())) {
            return RequestBody.read(request, system).thenCompose(handler);
        }
        return post(request, false, handler);
    }

    /** A key may be personal data, which no purge could remove from the log. */
    private CompletionStage<HttpResponse> readData(
            HttpRequest request, Function<RequestBody, CompletionStage<?>> read) {
        return post(request, false, body -> read.apply(body).thenApply(json -> Documents.response(200, json)));
    }

    private CompletionStage<HttpResponse> post(
            HttpRequest request, Function<RequestBody, CompletionStage<HttpResponse>> handler) {
        return post(request, true, handler);
    }

    private CompletionStage<HttpResponse> post(
            HttpRequest request, boolean logsBody, Function<RequestBody, CompletionStage<HttpResponse>> handler) {
        return only(
                HttpMethods.POST,
                request,
                () -> RequestBody.read(request, system).thenCompose(body -> {
                    LOG.info(
                            "[{}] admin request path={} body={} {}",
                            node.name(),
                            request.getUri().getPathString(),
                            logsBody ? body : "-",
                            request.getAttribute(CALLER).orElseThrow());
                    return handler.apply(body);
                }));
    }

    private Duration waitOf(HttpRequest request) {
        String seconds = request.getUri().query().getOrElse("wait", Long.toString(WAIT_MAX.toSeconds()));
        if (!seconds.matches("[0-9]{1,9}")) {
            throw ApiException.badRequest("wait is \"" + seconds + "\"; it must be a whole number of seconds.");
        }
        return Collections.min(List.of(waitMax, Duration.ofSeconds(Long.parseLong(seconds))));
    }
}
