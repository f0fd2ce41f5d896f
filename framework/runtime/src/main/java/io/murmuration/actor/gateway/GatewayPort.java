package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.core.client.Effect;
import java.util.concurrent.Future;

/** A Gateway's mailbox and its node's clock, as callers and other threads use them. Thread-safe. */
public interface GatewayPort {
    /** Sends to the Gateway. The message is dropped if that has stopped. */
    void tell(GatewayMessage message);

    /** The monotonic clock. */
    long nanos();

    /** Runs a task after a delay, even if the Gateway has stopped. The task must not run application code. */
    Future<?> schedule(Runnable task, long delayNanos);

    /** Called just before a command's stage completes. The simulator checks the index, which callers do not get. */
    default void beforeAnswer(Effect.Answer answer) {}

    /** Called on the Machine's thread when a read function or query has thrown. The simulator fails its run. */
    default void readThrew(Throwable thrown) {}

    /** How much the current thread has allocated so far, or a constant if that is unknown. */
    default long allocatedBytes() {
        return 0;
    }

    /** Called after the stage of {@link #beforeAnswer} has completed. */
    default void afterAnswer() {}
}
