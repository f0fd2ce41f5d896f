package io.murmuration.actor;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows that an actor is working through a long mailbox, in which health probes and status requests wait like any other
 * message. Thread-safe.
 */
public final class ActorProgress {
    private static final int REQUESTS_MAX = 64;

    private final AtomicLong steps = new AtomicLong();
    private final Queue<Consumer<StatusPart>> requests = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Supplier<StatusPart> status;

    /** Counts a message, or a part of one. Only the actor calls it. */
    public void step() {
        steps.lazySet(steps.get() + 1);
    }

    public long steps() {
        return steps.get();
    }

    /** Asks for the actor's status ahead of its mailbox. The oldest requests to an actor that hangs are dropped. */
    public void askStatus(Consumer<StatusPart> replyTo) {
        requests.add(replyTo);
        if (requests.size() > REQUESTS_MAX) {
            requests.poll();
        }
    }

    /** Sets the source of the status. An actor that stops passes null, so that its state can be freed. */
    public void statusFrom(@Nullable Supplier<StatusPart> source) {
        status = source;
    }

    /** Only the actor calls it, while its state is consistent. */
    public void answerStatus() {
        Supplier<StatusPart> source = status;
        if (source != null && !requests.isEmpty()) {
            StatusPart part = source.get();
            for (Consumer<StatusPart> next = requests.poll(); next != null; next = requests.poll()) {
                next.accept(part);
            }
        }
    }
}
