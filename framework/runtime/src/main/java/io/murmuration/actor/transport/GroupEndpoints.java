package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.pekko.ForwardingRef;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the paths at which other nodes reach this node's groups through Artery: {@code /system/murmuration/<group>}
 * for the GroupActor, and a child path for each other actor. Every path is a {@link ForwardingRef} that looks up its
 * actor for each message, so a reference that Artery has cached still works after the group restarts.
 *
 * <p>One more path receives the bundles of other nodes' {@link Bundler}s. Holds entries only for running groups.
 */
public final class GroupEndpoints {
    /** The names of the child paths, which are part of the protocol. */
    static final String GATEWAY = "gateway";

    static final String ELECTION = "election";
    public static final String LOG = "log";
    static final String MACHINE = "machine";
    public static final String SNAPSHOTS = "snapshots";

    private static final List<String> CHILDREN = List.of(GATEWAY, ELECTION, LOG, MACHINE, SNAPSHOTS);

    private final org.apache.pekko.actor.ActorContext parent;
    private final Map<String, Runnable> removals = new HashMap<>();
    private final Map<String, ActorRef<? super Wire>> receivers = new ConcurrentHashMap<>();

    /** Creates the endpoints below an actor. Only that actor may call {@link #add} and {@link #remove}. */
    public GroupEndpoints(ActorContext<?> parent) {
        this.parent = Adapter.toClassic(parent);
        addBundles();
    }

    /**
     * Tries out all that this class needs from Pekko, on a name that no group can have. Only the parent may call it.
     *
     * @return whether a {@link ForwardingRef} is found by its path and forwards
     */
    public boolean forwards() {
        String name = "~probe";
        List<Wire> received = new ArrayList<>();
        Wire wire = new Wire(null, new Peer(name, new UUID(0, 0)), new NodeRpc.Left(name));
        Runnable remove = register(name, Map.of(LOG, received::add));
        ((ExtendedActorSystem) parent.system())
                .provider()
                .resolveActorRef(parent.self().path().child(name).child(LOG))
                .tell(wire, parent.self());
        remove.run();
        return received.contains(wire) && PekkoAssumption.isComplete(ForwardingRef.class);
    }

    /** The uid is only in the name by which the reference is found, so Artery picks the groups' inbound lane for it. */
    private void addBundles() {
        String[] names = Bundler.PATH.split("/", -1);
        register(names[0], Map.of(names[1], this::unpack));
    }

    /** Creates the paths of a group. They drop messages until {@link #leadsTo} names a receiver. */
    public void add(String group) {
        Map<String, Consumer<Wire>> children = new HashMap<>();
        for (String child : CHILDREN) {
            String path = group + "/" + child;
            children.put(child, wire -> deliver(path, wire));
        }
        removals.put(group, register(group, children));
    }

    private Runnable register(String name, Map<String, Consumer<Wire>> children) {
        return ForwardingRef.register(parent, name, Wire.class, wire -> deliver(name, wire), children);
    }

    /** Runs on Artery's thread, so that the parts keep their place among the messages that were sent alone. */
    private void unpack(Wire wire) {
        if (wire.body() instanceof NodeRpc.Bundle bundle) {
            bundle.parts().forEach(part -> deliver(part.path(), new Wire(part.group(), part.from(), part.body())));
        }
    }

    private void deliver(String path, Wire wire) {
        ActorRef<? super Wire> receiver = receivers.get(path);
        if (receiver != null) {
            receiver.tell(wire);
        }
    }

    /** Removes the paths of a group, if it has any. The name is free before the parent handles its next message. */
    public void remove(String group) {
        Runnable removal = removals.remove(group);
        if (removal != null) {
            removal.run();
        }
    }

    /**
     * Sets the receiver of a path. Thread-safe.
     *
     * @param path the path relative to {@code /system/murmuration}
     * @param actor the receiver, or null to drop the path's messages
     */
    public void leadsTo(String path, @Nullable ActorRef<? super Wire> actor) {
        if (actor == null) {
            receivers.remove(path);
        } else {
            receivers.put(path, actor);
        }
    }

    /** Whether a path has a receiver. Thread-safe. */
    public boolean isOpen(String path) {
        return receivers.containsKey(path);
    }
}
