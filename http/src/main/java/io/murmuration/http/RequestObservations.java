package io.murmuration.http;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.murmuration.Murmuration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes the requests of an API in its node's registry. A tracing handler continues the trace that the headers name.
 * No tag has a value that a caller can invent, and a handler that fails to start or stop an observation does not change
 * a response. Thread-safe.
 */
final class RequestObservations {
    private static final String NAME = "murmuration.http.request";
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    private static final Logger LOG = LoggerFactory.getLogger(RequestObservations.class);

    /** Null if the API has an ActorSystem of its own. */
    private final @Nullable Murmuration node;

    private final String group;
    private final AtomicBoolean warned = new AtomicBoolean();

    RequestObservations(Definition api) {
        node = Murmuration.find(Adapter.toTyped(api.system())).orElse(null);
        group = String.valueOf(api.client().group());
    }

    /**
     * Returns null if the request is not observed.
     *
     * @param path the template of an operation's path, without the values of its variables
     */
    @Nullable
    Observation start(HttpRequest request, String path) {
        ObservationRegistry registry = node == null ? ObservationRegistry.NOOP : node.observationRegistry();
        if (registry.isNoop()) {
            return null;
        }
        ReceiverContext<HttpRequest> context = new ReceiverContext<>(
                (carrier, name) ->
                        carrier.getHeader(name).map(HttpHeader::value).orElse(null),
                Kind.SERVER);
        context.setCarrier(request);
        String method =
                METHODS.contains(request.method().value()) ? request.method().value() : "OTHER";
        try {
            Observation observation = Observation.createNotStarted(NAME, () -> context, registry);
            return observation.isNoop()
                    ? null
                    : observation
                            .contextualName("http " + method.toLowerCase(Locale.ROOT) + " " + path)
                            .lowCardinalityKeyValue("group", group)
                            .lowCardinalityKeyValue("method", method)
                            .lowCardinalityKeyValue("uri", path)
                            .start();
        } catch (RuntimeException handlerFailure) {
            warn(handlerFailure);
            return null;
        }
    }

    /** Stops the observation before the response is sent. The stage must not fail. */
    CompletionStage<HttpResponse> stopAt(CompletionStage<HttpResponse> response, Observation observation) {
        return response.thenApply(answer -> {
            int status = answer.status().intValue();
            try {
                observation.lowCardinalityKeyValue("status", Integer.toString(status));
                if (status >= 500) {
                    observation.error(new ServerErrorException(status));
                }
                observation.stop();
            } catch (RuntimeException handlerFailure) {
                warn(handlerFailure);
            }
            return answer;
        });
    }

    /** Unlike {@code Observation#scoped}, this records no exception, whose message may hold a caller's data. */
    static <T> T within(Observation observation, Supplier<T> call) {
        Observation.Scope scope = observation.openScope();
        try {
            return call.get();
        } finally {
            scope.close();
        }
    }

    private void warn(RuntimeException failure) {
        if (!warned.getAndSet(true)) {
            LOG.warn("[{}] An ObservationHandler failed, so traces may be incomplete.", group, failure);
        }
    }

    private static final class ServerErrorException extends Exception {
        private static final long serialVersionUID = 1L;

        ServerErrorException(int status) {
            super("The response has the status " + status + ".", null, false, false);
        }
    }
}
