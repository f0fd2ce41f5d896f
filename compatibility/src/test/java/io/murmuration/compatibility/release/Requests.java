package io.murmuration.compatibility.release;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;

/** Sends HTTP requests to the servers of the gates. */
final class Requests {
    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Requests() {}

    static HttpRequest.Builder get(URI server, String target) {
        return HttpRequest.newBuilder(server.resolve(target)).timeout(FixtureNode.TIMEOUT);
    }

    static HttpRequest.Builder post(URI server, String target, String json) {
        return get(server, target)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json));
    }

    static CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
