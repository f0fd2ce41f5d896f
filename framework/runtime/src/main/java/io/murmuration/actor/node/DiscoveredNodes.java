package io.murmuration.actor.node;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Connects service discovery to the {@link NodeDirectory}: the directory reports that it lacks an address, and
 * discovery supplies the addresses that it finds. Thread-safe; one per ActorSystem.
 */
public final class DiscoveredNodes implements Extension {
    private static final Id ID = new Id();

    private final AtomicBoolean wanted = new AtomicBoolean();
    private volatile BiConsumer<String, String> directory = (node, address) -> {};
    private volatile Function<String, Optional<String>> addresses = node -> Optional.empty();

    private DiscoveredNodes() {}

    /** Returns the instance of an ActorSystem. */
    public static DiscoveredNodes get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /**
     * Reads and clears the request for a lookup.
     *
     * @return whether, since the last call, this node needed the address of a node that is neither configured nor a
     *     reachable member of its Pekko cluster
     */
    public boolean takeRequest() {
        return wanted.getAndSet(false);
    }

    /**
     * Records where a node is running now.
     *
     * @param address its Artery {@code host:port}
     */
    public void found(String node, String address) {
        directory.accept(node, address);
    }

    /**
     * Looks a node up in the directory.
     *
     * @return its Artery {@code host:port}, from any source; empty if it is unknown
     */
    public Optional<String> addressOf(String node) {
        return addresses.apply(node);
    }

    void resolveWith(Function<String, Optional<String>> lookup) {
        addresses = lookup;
    }

    /** Called for every message to such a node, so it avoids a contended write. */
    void request() {
        if (!wanted.get()) {
            wanted.set(true);
        }
    }

    void reportTo(BiConsumer<String, String> receiver) {
        directory = receiver;
    }

    private static final class Id extends AbstractExtensionId<DiscoveredNodes> {
        @Override
        public DiscoveredNodes createExtension(ExtendedActorSystem system) {
            return new DiscoveredNodes();
        }
    }
}
