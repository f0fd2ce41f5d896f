package io.murmuration.tool;

import io.murmuration.Delivery;
import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** One node's version of a group that uses timers, effects and keys. Its state counts the timers that have fired. */
final class Orders {
    static final String GROUP = "orders";

    sealed interface Change extends Command<Void> {}

    record Remind(String key, long millis) implements Change {}

    record Notify(String key) implements Change {}

    record Reminded() implements Change {}

    record Notified() implements Change {}

    record Crash() implements Change {}

    record Mail(long text) {}

    /** Every attempt of this node. */
    final Queue<Delivery> attempts = new ConcurrentLinkedQueue<>();

    /** While true, the receiver refuses the keys that begin with "bad". */
    volatile boolean refuses = true;

    /** Added to delays and effects, which lets this node diverge without a reply or a state that differs. */
    volatile long skew;

    Group<Long> group() {
        return group(GROUP);
    }

    Group<Long> group(String name) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(
                        Remind.class,
                        (fired, remind, meta) -> Applied.of(fired)
                                .schedule(remind.key(), Duration.ofMillis(remind.millis() + skew), new Reminded()))
                .on(Notify.class, (fired, notify, meta) -> Applied.of(fired).emit(notify.key(), new Mail(skew)))
                .on(Reminded.class, (fired, reminded, meta) -> Applied.of(fired + 1))
                .on(Notified.class, (fired, notified, meta) -> Applied.of(fired))
                .on(Crash.class, (fired, crash, meta) -> {
                    throw new IllegalStateException("a bug\nin a fold");
                })
                .emitting(Mail.class)
                .limitingEffects(200, 1 << 20)
                .retainingKeys(Duration.ofHours(1), 1 << 20)
                .rejectingOnException()
                .version(2)
                .covering(Change.class);
        return Group.of(name, machine)
                .handling(Mail.class, (mail, delivery) -> send(delivery))
                .delivering(DeliverySettings.DEFAULT
                        .withTimeout(Duration.ofSeconds(2))
                        .withBackoff(Duration.ofMillis(50), Duration.ofMillis(200)));
    }

    private CompletionStage<Notified> send(Delivery delivery) {
        attempts.add(delivery);
        if (refuses && delivery.key().startsWith("bad")) {
            return CompletableFuture.failedFuture(new IOException("HTTP 503\r\nretry later"));
        }
        long millis = delivery.key().equals("slow") ? 400 : 0;
        return new CompletableFuture<Notified>().completeOnTimeout(new Notified(), millis, TimeUnit.MILLISECONDS);
    }

    List<UUID> ids(String key) {
        return attempts.stream()
                .filter(each -> each.key().equals(key))
                .map(Delivery::id)
                .distinct()
                .toList();
    }
}
