package io.murmuration.actor.node;

import java.util.Optional;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/** Reports whether this node must restart because of an Artery quarantine. Thread-safe; one per ActorSystem. */
public final class QuarantineStatus implements Extension {
    private static final Id ID = new Id();

    private volatile @Nullable String reason;

    private QuarantineStatus() {}

    /**
     * Returns the status of an ActorSystem.
     *
     * @param system the node's ActorSystem, classic or typed
     * @return the system's single instance
     */
    public static QuarantineStatus get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /**
     * Returns why this node must restart. Only one of the two ends of a quarantine is asked to restart.
     *
     * @return the reason and the remedy; empty if there is no quarantine, or if the other end must restart
     */
    public Optional<String> restartReason() {
        return Optional.ofNullable(reason);
    }

    void set(@Nullable String current) {
        reason = current;
    }

    private static final class Id extends AbstractExtensionId<QuarantineStatus> {
        @Override
        public QuarantineStatus createExtension(ExtendedActorSystem system) {
            return new QuarantineStatus();
        }
    }
}
