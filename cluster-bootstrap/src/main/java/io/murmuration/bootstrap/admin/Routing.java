package io.murmuration.bootstrap.admin;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Allow;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** The building blocks of the routes below {@code /murmuration}. */
final class Routing {
    private static final List<HttpMethod> READS = List.of(HttpMethods.GET, HttpMethods.HEAD);

    private Routing() {}

    /**
     * Passes on each request for {@code murmuration} or a path below it, with the decoded segments of that path. The
     * list is empty if the path has an empty segment, other than after a final slash.
     */
    static Route below(BiFunction<HttpRequest, List<String>, Route> inner) {
        return Directives.pathPrefix(
                "murmuration",
                () -> Directives.extractRequest(request -> Directives.concat(
                        Directives.pathPrefix(
                                PathMatchers.segments(),
                                path -> Directives.pathEndOrSingleSlash(() -> inner.apply(request, path))),
                        Directives.extractUnmatchedPath(rest -> rest.isEmpty() || rest.startsWith("/")
                                ? inner.apply(request, List.of())
                                : Directives.reject()))));
    }

    /** Whether the method is GET or HEAD. They get the same response, whose body the server omits for HEAD. */
    static boolean isRead(HttpRequest request) {
        return READS.contains(request.method());
    }

    static ApiException unknown(HttpRequest request) {
        return new ApiException(
                404,
                "unknown_route",
                "This node has no route " + request.getUri().getPathString() + ".");
    }

    /** Completes with the response, or with the API's error for what the handler throws. */
    static Route respond(Supplier<CompletionStage<HttpResponse>> handler) {
        return Directives.completeWithFuture(CompletableFuture.completedStage(handler)
                .thenCompose(Supplier::get)
                .exceptionally(failure -> ApiException.of(failure).response()));
    }

    static CompletionStage<HttpResponse> get(HttpRequest request, Supplier<CompletionStage<?>> read) {
        return only(HttpMethods.GET, request, () -> read.get().thenApply(json -> Documents.response(200, json)));
    }

    /** Runs the handler for this method, and answers others with 405. GET includes HEAD. */
    static CompletionStage<HttpResponse> only(
            HttpMethod method, HttpRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
        List<HttpMethod> allowed = method.equals(HttpMethods.GET) ? READS : List.of(method);
        if (allowed.contains(request.method())) {
            return handler.get();
        }
        String names = allowed.stream().map(HttpMethod::value).collect(Collectors.joining(" and "));
        return CompletableFuture.completedStage(
                new ApiException(405, "bad_request", "This route takes only " + names + ".")
                        .response()
                        .addHeader(Allow.create(allowed.toArray(HttpMethod[]::new))));
    }
}
