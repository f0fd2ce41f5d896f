package io.murmuration.compatibility.consumer;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Requests to a service on loopback. A result is the status code, a space and the body. */
final class Http {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Http() {}

    static String get(int port, String path) {
        return send("GET", port, path).join();
    }

    static String post(int port, String path) {
        return send("POST", port, path).join();
    }

    static String post(int port, String path, String idempotencyKey) {
        return send(request("POST", port, path).header("Idempotency-Key", idempotencyKey))
                .join();
    }

    static String postJson(int port, String path, String idempotencyKey, String json) {
        return send(request("POST", port, path)
                        .header("Idempotency-Key", idempotencyKey)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)))
                .join();
    }

    static CompletableFuture<String> send(String method, int port, String path) {
        return send(request(method, port, path));
    }

    private static HttpRequest.Builder request(String method, int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(2));
    }

    private static CompletableFuture<String> send(HttpRequest.Builder request) {
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response ->
                        response.statusCode() + " " + response.body().strip());
    }
}
