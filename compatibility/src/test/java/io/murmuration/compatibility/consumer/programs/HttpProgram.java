package io.murmuration.compatibility.consumer.programs;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.http.HttpApi;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A group of one with the generated API, in the application's own ActorSystem. */
public final class HttpProgram {
    private HttpProgram() {}

    public static void main(String[] ports) throws IOException, InterruptedException {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "shop",
                ConfigFactory.parseString("murmuration { members = [n1], http.port = 0 }")
                        .withFallback(EmbeddedProgram.onLoopback(1, ports)));
        try {
            URI api = HttpApi.of(system, Murmuration.get(system).start(Group.of("sum", Sum.machine())))
                    .command(Sum.Add.class)
                    .bind()
                    .uri();
            send(HttpRequest.newBuilder(api.resolve("/openapi.json")));
            send(HttpRequest.newBuilder(api.resolve("/docs/swagger-ui.css")));
            String sum = send(HttpRequest.newBuilder(api.resolve("/add"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"amount\":\"12\"}")));
            System.out.println("sum = " + sum.replace("\"", ""));
        } finally {
            system.terminate();
        }
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response + ": " + response.body());
        }
        return response.body();
    }
}
