package io.murmuration.actor.driver;

import io.murmuration.actor.Wire;
import org.slf4j.Logger;

/** What every driver needs from the actor or the simulated node that runs it. Called on the driver's thread. */
public interface DriverHost {
    /** The monotonic clock. */
    long nanos();

    /** Sets the driver's only timer to this time of {@link #nanos}, replacing the previous one. */
    void startTimer(long deadline);

    /** Sends to another node. The message may be lost, duplicated or delayed. */
    void send(Endpoint endpoint, String node, Wire wire);

    Logger log();

    /** Called before each effect of a core. The simulator checks the effect here, and may crash the process. */
    default void beforeEffect(Object effect) {}

    /** Called when the driver accepts a message from another node as belonging to its group. */
    default void accepted(Wire wire) {}
}
