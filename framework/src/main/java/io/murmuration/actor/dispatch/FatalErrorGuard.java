package io.murmuration.actor.dispatch;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * An actor that an Error has thrown out of a message handles no other one: half of what it holds may be changed. At an
 * Error that is fatal, as without memory, Pekko neither stops nor restarts an actor: it ends the process, and until
 * that has ended, which takes seconds, it hands the actor more messages.
 *
 * @param <M> the type of its messages
 */
public final class FatalErrorGuard<M> extends BehaviorInterceptor<M, M> {
    private boolean changing;

    /** The same for an actor that is not typed. */
    public static final class Guard {
        private boolean changing;

        /** Does it, unless something was not done to its end. */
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
