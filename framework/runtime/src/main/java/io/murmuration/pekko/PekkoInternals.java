package io.murmuration.pekko;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.jackson.JacksonSerializer;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Small accessors. The JVM links each at its first call, so a missing class breaks only those that name it. */
public final class PekkoInternals {
    private PekkoInternals() {}

    /** Throws an {@link IllegalStateException} unless the accessors that have no fallback work. */
    public static void requireEssentials() {
        JournalReader.requireProtocol();
        PekkoAssumption.require(
                "load snapshots",
                () -> new LoadSnapshotResult(Option.empty(), 0).snapshot().isEmpty()
                        && new LoadSnapshotFailed(null).cause() == null);
        PekkoAssumption.require(
                "recognize Jackson serializers", () -> Serializer.class.isAssignableFrom(JacksonSerializer.class));
    }

    /** Returns the context of the actor that a dispatcher's task runs, or null for any other task. */
    public static @Nullable ActorContext actorOf(Runnable task) {
        return task instanceof Mailbox mailbox ? mailbox.actor() : null;
    }

    /** Whether a reference was resolved from a path that had no actor. */
    public static boolean isAbsent(ActorRef ref) {
        return ref.getClass().equals(EmptyLocalActorRef.class);
    }

    /** Whether a reference is absent, or is the dead letter office. */
    public static boolean isDead(ActorRef ref) {
        return ref instanceof EmptyLocalActorRef;
    }

    /** Returns the mapper of one of Pekko's Jackson serializers, or null for any other serializer. */
    public static @Nullable ObjectMapper jacksonMapper(Serializer serializer) {
        return serializer instanceof JacksonSerializer jackson ? jackson.objectMapper() : null;
    }

    /** Links the method that quarantines a peer, and returns a function that calls it with a reason. */
    public static BiConsumer<UniqueAddress, String> quarantiner(ActorRefProvider provider) {
        Quarantine quarantine = ((RemoteActorRefProvider) provider)::quarantine;
        return (peer, reason) -> quarantine.apply(peer.address(), Option.apply(peer.uid()), reason);
    }

    private interface Quarantine {
        void apply(Address address, Option<Object> uid, String reason);
    }

    /** Sends this node's request to join again, which the public API ignores once any member has welcomed it. */
    public static void repeatJoin(Cluster cluster, Address member) {
        cluster.system()
                .actorSelection(member + "/system/cluster/core/daemon")
                .tell(
                        new InternalClusterAction.Join(
                                cluster.selfUniqueAddress(),
                                cluster.selfRoles(),
                                cluster.selfMember().appVersion()),
                        cluster.clusterCore());
    }
}
