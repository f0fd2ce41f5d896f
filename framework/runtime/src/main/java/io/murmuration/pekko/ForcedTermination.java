package io.murmuration.pekko;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Terminated;
import scala.concurrent.Promise;

/** Ends an ActorSystem whose termination hangs. */
public final class ForcedTermination {
    private ForcedTermination() {}

    /** Stops all actors, and with them all sockets, without waiting for the application's actors or for Artery. */
    public static void stopActors(ExtendedActorSystem system) {
        system.guardian().stop();
        system.systemGuardian().stop();
    }

    /** Runs the termination callbacks and completes {@code whenTerminated}, although some actors have not stopped. */
    @SuppressWarnings("unchecked") // Scala's promise is its own future.
    public static void abandonActors(ExtendedActorSystem system) {
        ((Promise<Terminated>) system.provider().terminationFuture())
                .trySuccess(new Terminated(system.provider().rootGuardian(), true, true));
    }
}
