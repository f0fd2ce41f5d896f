package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Feed;
import io.murmuration.NotAppliedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Sink;

/** Reads all that an application has stored, and compares it with the model. A call that fails as it may ends that. */
record Reads(Model model, Place place) {

    /** Reads what a caller can get from one node. */
    void values(Mix mix, Instance from, Calls calls) {
        switch (place) {
            case REPLY -> replies(mix, from, calls);
            case EVENT -> events(mix, from, calls);
            case TIMER, EFFECT -> {} // Only the leader reads these.
            default -> entities(mix, from, calls);
        }
    }

    private void entities(Mix mix, Instance from, Calls calls) {
        for (Map.Entry<String, Long> stored : model.amounts.entrySet()) {
            Optional<Long> answer = show(from, stored.getKey(), calls);
            if (answer.isEmpty()) {
                return;
            }
            Model.compare(
                    "Reading " + stored.getKey() + " on " + from, answer.get(), stored.getValue(), mix.dropsExtra());
        }
    }

    private static Optional<Long> show(Instance from, String key, Calls calls) {
        return calls.make("Reading " + key + " on " + from, timeout -> from.client.query(new Probe.Show(key), timeout));
    }

    /** Repeats commands with their keys. After an unsafe edit, one that holds a value may look like another. */
    void replies(Mix mix, Instance from, Calls calls) {
        for (Map.Entry<String, Model.Receipt> first : model.receipts.entrySet()) {
            String key = first.getKey();
            long asked = first.getValue().asked();
            if (place.isSentByCallers() && (asked >= Probe.EXTRA || !(mix.isSafe() || mix.isUniform()))) {
                continue;
            }
            String request = "Repeating " + key + " on " + from;
            Optional<Object> reply = calls.make(
                    request,
                    timeout -> from.client
                            .ask(key, from.probe.put(key, asked), timeout)
                            .<Object>thenApply(value -> value)
                            .exceptionallyCompose(failure -> looksNew(mix, failure)
                                    ? CompletableFuture.completedStage(Done.done())
                                    : CompletableFuture.failedStage(failure)));
            if (reply.isEmpty()) {
                return;
            } else if (!(reply.get() instanceof Done)) {
                Model.compare(
                        request,
                        from.probe.replied(reply.get()),
                        first.getValue().reply(),
                        mix.dropsExtra());
            }
        }
    }

    private boolean looksNew(Mix mix, Throwable failure) {
        return place.isSentByCallers() && !mix.isSafe() && failure.getCause() instanceof NotAppliedException.KeyReused;
    }

    private void events(Mix mix, Instance from, Calls calls) {
        String request = "The feed on " + from;
        calls.<List<? extends Feed.Event<?>>>make(request, timeout -> feed(from, timeout))
                .ifPresent(events -> events.forEach(event -> Model.compare(
                        request,
                        from.probe.amountOf(event.value()),
                        model.amounts.get(event.key()),
                        mix.dropsExtra())));
    }

    /** Ends when each acknowledged event has arrived. */
    private CompletionStage<? extends List<? extends Feed.Event<?>>> feed(Instance from, Duration timeout) {
        Set<String> missing = new HashSet<>(model.amounts.keySet());
        return Feed.of(from.client, from.probe.stored())
                .events(shard -> Feed.START)
                .filter(event -> missing.remove(event.key()))
                .take(missing.size())
                .completionTimeout(timeout)
                .runWith(Sink.seq(), from.node.system());
    }

    void index(Instance from, Calls calls) {
        for (Map.Entry<String, Long> stored : model.amounts.entrySet()) {
            String request = "Finding " + stored.getValue() + " on " + from;
            Optional<String> keys =
                    calls.make(request, timeout -> from.client.query(new Probe.Find(stored.getValue()), timeout));
            if (keys.isEmpty()) {
                return;
            } else if (!keys.get().equals(stored.getKey())) {
                throw new Model.Mismatch(request, "[" + keys.get() + "]", stored.getKey());
            }
        }
    }

    /** Waits until each timer has fired since its note was cleared. */
    void timers(Mix mix, Instance from) {
        model.amounts.forEach((key, amount) -> eventually(() -> {
            long noted = show(from, key, Calls.SERVED).orElseThrow();
            assertThat(noted).as("the note of the timer of %s", key).isNotZero();
            Model.compare("The timer of " + key, noted, amount, mix.dropsExtra());
        }));
    }

    /** Waits until the leaders have passed each effect to their handlers. */
    void effects(List<Instance> running) {
        eventually(() -> assertThat(running.stream()
                        .flatMap(instance -> instance.attempts.stream())
                        .filter(attempt -> !attempt.outcome().isDone())
                        .map(Instance.Attempt::key))
                .as("the effects that are being delivered")
                .containsAll(model.amounts.keySet()));
        for (Instance instance : running) {
            instance.attempts.stream()
                    .filter(attempt -> model.amounts.containsKey(attempt.key()))
                    .forEach(attempt -> Model.compare(
                            "The effect of " + attempt.key() + " on " + instance,
                            attempt.amount(),
                            model.amounts.get(attempt.key()),
                            instance.form().dropsExtra));
        }
    }
}
