package io.murmuration.actor.replica;

import io.murmuration.core.model.time.LinkWindows;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link LinkWindows} that all groups of an ActorSystem share. */
public final class NodeLinkWindows implements Extension {
    private static final ExtensionId<NodeLinkWindows> ID = new ExtensionId<>() {
        @Override
        public NodeLinkWindows createExtension(ActorSystem<?> system) {
            return new NodeLinkWindows();
        }
    };

    private final LinkWindows windows = new LinkWindows();

    public static LinkWindows of(ActorSystem<?> system) {
        return system.registerExtension(ID).windows;
    }
}
