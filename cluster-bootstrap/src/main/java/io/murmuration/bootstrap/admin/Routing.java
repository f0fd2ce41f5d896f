package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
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
    private Routing() {}

    /** Passes on each request that has a path below {@code murmuration}, with the decoded segments of that path. */
    static Route below(BiFunction<HttpRequest, List<String>, Route> inner) {
        return Directives.pathPrefix(
                "murmuration",
                () -> Directives.pathPrefix(
                        PathMatchers.segments(),
                        path -> path.isEmpty()
                                ? Directives.reject()
                                : Directives.extractRequest(request -> inner.apply(request, path))));
    }

    /** Completes with the response, or with the API's error for what the handler throws. */
    static Route respond(Supplier<CompletionStage<HttpResponse>> handler) {
        return Directives.completeWithFuture(CompletableFuture.completedStage(handler)
                .thenCompose(Supplier::get)
                .exceptionally(failure -> ApiException.of(failure).response()));
    }

    static CompletionStage<HttpResponse> get(HttpRequest request, Supplier<CompletionStage<ObjectNode>> read) {
        return only(HttpMethods.GET, request, () -> read.get().thenApply(json -> Documents.response(200, json)));
    }

    static CompletionStage<HttpResponse> only(
            HttpMethod method, HttpRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
        if (request.method().equals(method)) {
            return handler.get();
        }
        return CompletableFuture.completedStage(
                new ApiException(405, "bad_request", "This route takes only " + method.value() + ".")
                        .response()
                        .addHeader(Allow.create(method)));
    }
}
