package io.murmuration.actor.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.murmuration.NotAppliedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MicrometerCallObserverTest {
    private record Pay(String card) {}

    private final List<Observation.Context> stopped = new ArrayList<>();
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final MicrometerCallObserver observer = new MicrometerCallObserver(registry);
    private final CompletableFuture<String> call = new CompletableFuture<>();
    private String failingStep = "";

    MicrometerCallObserverTest() {
        registry.observationConfig().observationHandler(new Handler());
    }

    private CompletableFuture<String> ask() {
        return observer.observe("ask", "bank", new Pay("secret"), () -> call).toCompletableFuture();
    }

    @Test
    void stopsBeforeTheCallersCallbacksAndRunsThemInTheCallersObservation() {
        Observation request = Observation.start("request", registry);
        CompletableFuture<List<Object>> seen =
                request.scoped(this::ask).thenApply(reply -> List.of(stopped.size(), registry.getCurrentObservation()));

        call.complete("paid");

        assertThat(seen).isCompletedWithValue(List.of(1, request));
        assertThat(registry.getCurrentObservation()).isNull();
        assertThat(stopped.get(0).getParentObservation()).isSameAs(request);
        assertThat(stopped.get(0).getAllKeyValues())
                .containsExactlyInAnyOrder(
                        KeyValue.of("operation", "ask"),
                        KeyValue.of("group", "bank"),
                        KeyValue.of("type", "Pay"),
                        KeyValue.of("outcome", "ok"));
    }

    @Test
    void theCallerGetsTheFailureAndTheHandlersOnlyItsClass() {
        NotAppliedException failure = new NotAppliedException.NoLeader("secret");
        CompletableFuture<Throwable> seen = ask().handle((reply, failed) -> failed);

        call.completeExceptionally(failure);

        assertThat(seen.join()).isSameAs(failure);
        assertThat(stopped.get(0).getLowCardinalityKeyValues()).contains(KeyValue.of("outcome", "no_leader"));
        assertThat(stopped.get(0).getError())
                .hasMessage(failure.getClass().getName())
                .hasNoCause();
    }

    @Test
    void aWrappedFailureHasTheOutcomeOfItsCause() {
        var _ = ask();

        call.completeExceptionally(new CompletionException(new NotAppliedException.Closed("stopping")));

        assertThat(stopped.get(0).getLowCardinalityKeyValues()).contains(KeyValue.of("outcome", "closed"));
    }

    @Test
    void aCallThatThrowsLeavesNoObservationOpen() {
        assertThatThrownBy(() -> observer.observe("ask", "bank", null, () -> {
                    throw new IllegalArgumentException("The command is null.");
                }))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(stopped).hasSize(1);
    }

    @Test
    void aCancellationReachesTheCall() {
        ask().cancel(false);

        assertThat(call).isCancelled();
        assertThat(stopped.get(0).getLowCardinalityKeyValues()).contains(KeyValue.of("outcome", "cancelled"));
        assertThat(stopped.get(0).getError()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "stop", "scope"})
    void aHandlerThatThrowsDoesNotChangeTheResult(String step) {
        CompletableFuture<String> result = Observation.start("request", registry)
                .scoped(() -> {
                    failingStep = step;
                    return ask();
                });

        call.complete("paid");

        assertThat(result).isCompletedWithValue("paid");
        assertThat(registry.getCurrentObservation()).isNull();
    }

    @Test
    void aCallThatThePredicateDisablesKeepsItsOwnStage() {
        registry.observationConfig().observationPredicate((name, context) -> !name.equals("murmuration.call"));

        assertThat(ask()).isSameAs(call);
    }

    private final class Handler implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            failAt("start");
        }

        @Override
        public void onScopeOpened(Observation.Context context) {
            failAt("scope");
        }

        @Override
        public void onStop(Observation.Context context) {
            failAt("stop");
            stopped.add(context);
        }

        private void failAt(String step) {
            if (step.equals(failingStep)) {
                throw new IllegalStateException("The handler fails at " + step + ".");
            }
        }
    }
}
