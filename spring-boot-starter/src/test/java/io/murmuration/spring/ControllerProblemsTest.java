package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.web.reactive.WebFluxAutoConfiguration;
import org.springframework.boot.autoconfigure.web.reactive.error.ErrorWebFluxAutoConfiguration;
import org.springframework.boot.autoconfigure.web.servlet.WebMvcAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.test.web.reactive.server.EntityExchangeResult;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.client.MockMvcWebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/** A controller's failed call becomes the generated API's problem, unless the application handles it. */
@Tag("extended")
final class ControllerProblemsTest {
    sealed interface Refusal {}

    record Lacking(long cents) implements Refusal {}

    private static final Map<String, RuntimeException> FAILURES = Map.of(
            "rejected", new NotAppliedException.Rejected("Zu früh", 7, new Lacking(5)),
            "busy", new NotAppliedException.Overloaded("a secret", Duration.ofSeconds(3)),
            "unknown", new OutcomeUnknownException("a secret"),
            "advised", new NotAppliedException.NoLeader(""),
            "resolved", new NotAppliedException.Closed(""),
            "translated", new ResponseStatusException(HttpStatus.GONE, "", new OutcomeUnknownException("")));

    @RestController
    static final class Calls {
        @GetMapping("/later/{name}")
        CompletableFuture<Long> later(@PathVariable("name") String name) {
            return CompletableFuture.failedFuture(FAILURES.get(name));
        }

        @GetMapping("/blocking/{name}")
        long blocking(@PathVariable("name") String name) throws Exception {
            return later(name).get();
        }
    }

    @RestControllerAdvice
    static final class Advice {
        @ExceptionHandler(NotAppliedException.NoLeader.class)
        String handle() {
            return "advised";
        }
    }

    @Test
    void inSpringMvc() {
        HandlerExceptionResolver own = (request, response, handler, failure) ->
                failure instanceof NotAppliedException.Closed ? new ModelAndView() : null;
        new WebApplicationContextRunner()
                .withBean(Calls.class)
                .withBean(Advice.class)
                .withBean("own", HandlerExceptionResolver.class, () -> own)
                .withConfiguration(AutoConfigurations.of(WebMvcAutoConfiguration.class, ProblemAutoConfiguration.class))
                .run(context -> {
                    WebTestClient client = MockMvcWebTestClient.bindToApplicationContext(context)
                            .build();
                    check(client);
                    get(client, "/later/resolved", 200);
                });
    }

    @Test
    void inWebFlux() {
        new ReactiveWebApplicationContextRunner()
                .withBean(Calls.class)
                .withBean(Advice.class)
                .withConfiguration(AutoConfigurations.of(
                        WebFluxAutoConfiguration.class,
                        ErrorWebFluxAutoConfiguration.class,
                        ProblemAutoConfiguration.class))
                .run(context ->
                        check(WebTestClient.bindToApplicationContext(context).build()));
    }

    private static void check(WebTestClient client) {
        for (String style : List.of("/later/", "/blocking/")) {
            var rejected = get(client, style + "rejected", 409);
            assertThat(rejected.getResponseHeaders().getContentType()).hasToString("application/problem+json");
            assertThat(rejected.getResponseBody())
                    .contains("urn:murmuration:problem:rejected", "Zu früh", "{\"type\":\"Lacking\",\"cents\":\"5\"}");
            assertThat(get(client, style + "busy", 503).getResponseHeaders().get("Retry-After"))
                    .containsExactly("3");
            assertThat(get(client, style + "unknown", 504).getResponseBody())
                    .contains("outcome-unknown")
                    .doesNotContain("secret");
            assertThat(get(client, style + "advised", 200).getResponseBody()).isEqualTo("advised");
        }
        get(client, "/later/translated", 410);
    }

    private static EntityExchangeResult<String> get(WebTestClient client, String path, int status) {
        return client.mutate()
                .responseTimeout(Duration.ofMinutes(1))
                .build()
                .get()
                .uri(path)
                .exchange()
                .expectStatus()
                .isEqualTo(status)
                .expectBody(String.class)
                .returnResult();
    }
}
