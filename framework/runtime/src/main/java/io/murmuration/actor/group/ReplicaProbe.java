package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.replica.StoreActor;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Finds out whether a node stores a replica, from the first records of its journal. It writes nothing. */
public final class ReplicaProbe {
    private final String group;
    private final GroupSettings settings;
    private final Predicate<Object> wanted;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();

    private ReplicaProbe(String group, GroupSettings settings, Predicate<Object> wanted) {
        this.wanted = wanted;
        this.group = group;
        this.settings = settings;
    }

    /** Starts a probe, which completes its result on an actor's thread. */
    public static CompletableFuture<Boolean> start(ActorSystem<?> system, String group, GroupSettings settings) {
        return start(system, group, settings, Erasure::showsReplica);
    }

    /** Looks for a certain record instead. */
    static CompletableFuture<Boolean> start(
            ActorSystem<?> system, String group, GroupSettings settings, Predicate<Object> wanted) {
        ReplicaProbe probe = new ReplicaProbe(group, settings, wanted);
        Props props = Props.create(Parent.class, () -> probe.new Parent()).withDispatcher(settings.dispatcher());
        ((ExtendedActorSystem) system.classicSystem()).systemActorOf(props, "murmuration-probe-" + UUID.randomUUID());
        return probe.result;
    }

    /** Fails the result if the reader ends without one, as when its plugin cannot be started. */
    private final class Parent extends AbstractActor {
        @Override
        public void preStart() {
            Props props = Props.create(Reader.class, Reader::new).withDispatcher(settings.dispatcher());
            getContext().watch(getContext().actorOf(props));
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Terminated.class, ended -> getContext().stop(getSelf()))
                    .build();
        }

        @Override
        public void postStop() {
            fail(null);
        }
    }

    private void fail(@Nullable Throwable cause) {
        if (!result.isDone()) {
            result.completeExceptionally(new IllegalStateException(
                    "The journal of " + group + " cannot be read; see this node's log for the reason.", cause));
        }
    }

    /** An inner class, because the superclass constructor reads the plugin ids. */
    private final class Reader extends AbstractPersistentActor {
        private boolean found;

        @Override
        public String persistenceId() {
            return StoreActor.persistenceId(group, settings.node());
        }

        @Override
        public String journalPluginId() {
            return settings.journalPlugin();
        }

        @Override
        public String snapshotPluginId() {
            return settings.snapshotPlugin();
        }

        @Override
        public Recovery recovery() {
            return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, Erasure.PROBED_RECORDS);
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(RecoveryCompleted.class, done -> {
                        result.complete(found);
                        getContext().stop(getSelf());
                    })
                    .matchAny(record -> found |= wanted.test(record))
                    .build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().build();
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            fail(cause);
        }
    }
}
