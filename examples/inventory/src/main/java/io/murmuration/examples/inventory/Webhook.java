package io.murmuration.examples.inventory;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.examples.inventory.Inventory.Ship;
import io.murmuration.examples.inventory.Inventory.Shipped;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Posts each confirmed reservation to the warehouse. */
final class Webhook implements EffectHandler<Ship> {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpRequest.Builder template;

    Webhook(String url) {
        try {
            template = HttpRequest.newBuilder(URI.create(url))
                    .header("Content-Type", "application/json")
                    .timeout(Duration.ofSeconds(10));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "inventory.webhook is \"" + url + "\", which is not an HTTP URL. Set it with an option such as"
                            + " -Dinventory.webhook=http://127.0.0.1:8090.",
                    invalid);
        }
    }

    // sample handler begins
    @Override
    public CompletionStage<Shipped> handle(Ship ship, Delivery delivery) throws JsonProcessingException {
        HttpRequest request = template.copy()
                .header("Idempotency-Key", delivery.id().toString()) // the same in every attempt
                .POST(BodyPublishers.ofString(JSON.writeValueAsString(ship)))
                .build();
        return http.sendAsync(request, BodyHandlers.discarding()).thenApply(response -> {
            if (response.statusCode() / 100 != 2) {
                throw new IllegalStateException("The webhook answered " + response.statusCode() + ".");
            }
            return new Shipped(ship.id());
        });
    }
    // sample handler ends
}
