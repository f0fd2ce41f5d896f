package io.murmuration.pekko;

import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.VirtualPathContainer;
import org.apache.pekko.dispatch.sysmsg.DeathWatchNotification;
import org.apache.pekko.event.NoMarkerLogging$;

/**
 * A reference without an actor behind it, which other nodes reach by path. It forwards on the sender's thread, so the
 * order of a sender's messages is kept, and it still forwards after it has been removed from its parent.
 *
 * <p>An actor cannot do that job. Artery caches the reference that it once resolved for a path and offers no way to
 * evict it, so a path whose actor has stopped stays dead for other nodes even after a new actor takes the name.
 */
@SuppressWarnings("serial") // Pekko serializes a reference as its path
public final class ForwardingRef<T> extends VirtualPathContainer {
    private final Class<T> type;
    private final Consumer<T> receiver;

    private ForwardingRef(InternalActorRef parent, String name, Class<T> type, Consumer<T> receiver) {
        super(parent.provider(), parent.path().child(name), parent, NoMarkerLogging$.MODULE$);
        this.type = type;
        this.receiver = receiver;
        var _ = termination(); // Once the parent knows this reference, a LinkageError would end the process.
    }

    /**
     * Registers a reference and its children with an actor, which must be the caller. Receivers run on any thread.
     *
     * @param children the receivers by name. A name may end in {@code #uid}, which is not part of the child's path
     * @return the action that frees the name before the actor handles its next message
     */
    public static <T> Runnable register(
            ActorContext parent, String name, Class<T> type, Consumer<T> receiver, Map<String, Consumer<T>> children) {
        ActorCell cell = (ActorCell) parent;
        ForwardingRef<T> ref = new ForwardingRef<>(cell.self(), name, type, receiver);
        children.forEach(
                (child, its) -> ref.addChild(child, new ForwardingRef<>(ref, child.split("#", -1)[0], type, its)));
        cell.reserveChild(name);
        var _ = cell.initChild(ref);
        return ref::stop;
    }

    @Override
    public void $bang(Object message, ActorRef sender) {
        if (type.isInstance(message)) {
            receiver.accept(type.cast(message));
        } else {
            super.$bang(message, sender); // Passes an actor selection on to a child.
        }
    }

    /** Reports termination as an actor would, so the parent frees the name and does not wait for it when stopping. */
    @Override
    public void stop() {
        getParent().sendSystemMessage(termination());
    }

    private DeathWatchNotification termination() {
        return new DeathWatchNotification(this, true, false);
    }
}
