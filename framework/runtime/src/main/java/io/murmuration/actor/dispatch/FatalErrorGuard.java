package io.murmuration.actor.dispatch;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Drops all further messages of an actor once its handler has thrown, because its state may be half updated. After a
 * fatal error such as {@link OutOfMemoryError}, Pekko neither stops nor restarts the actor. It exits the JVM, which
 * takes seconds, and keeps delivering messages meanwhile.
 */
public final class FatalErrorGuard<M> extends BehaviorInterceptor<M, M> {
    private boolean changing;

    /** The same guard for a classic actor. */
    public static final class Guard {
        private boolean changing;

        /** Runs the action, unless an earlier one did not complete. */
        public void run(Runnable act) {
            if (!changing) {
                changing = true;
                act.run();
                changing = false;
            }
        }
    }

    @SuppressWarnings("unchecked")
    private FatalErrorGuard() {
        super((Class<M>) Object.class);
    }

    public static <M> Behavior<M> of(Behavior<M> actor) {
        return Behaviors.intercept(FatalErrorGuard::new, actor);
    }

    @Override
    public Behavior<M> aroundReceive(TypedActorContext<M> context, M message, ReceiveTarget<M> target) {
        if (changing) {
            return Behaviors.same();
        }
        changing = true;
        Behavior<M> next = target.apply(context, message);
        changing = false;
        return next;
    }
}
