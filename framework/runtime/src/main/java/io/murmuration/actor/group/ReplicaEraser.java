package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.replica.PagedRecoveryActor;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.StoreRecord;
import java.util.concurrent.Callable;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.ExecutionContext;

/** Erases a replica whose store is not running, as {@link Erasure} decides. */
final class ReplicaEraser {
    private final String group;
    private final GroupSettings settings;
    private final Erasure.Reason reason;
    private final ActorRef<GroupMessage> parent;
    private final Erasure erasure;

    private ReplicaEraser(String group, GroupSettings settings, Erasure.Reason reason, ActorRef<GroupMessage> parent) {
        this.group = group;
        this.settings = settings;
        this.reason = reason;
        this.parent = parent;
        this.erasure = new Erasure(group, settings.node());
    }

    /** Starts one as a child. Its parent receives {@link GroupMessage.Erased}, unless a plugin cannot be started. */
    static ActorRef<Void> spawn(
            ActorContext<GroupMessage> parent, String group, GroupSettings settings, Erasure.Reason reason) {
        ReplicaEraser eraser = new ReplicaEraser(group, settings, reason, parent.getSelf());
        Props props = Props.create(Writer.class, () -> eraser.new Writer()).withDispatcher(settings.dispatcher());
        ActorRef<Void> child = Adapter.toTyped(Adapter.actorOf(parent, props));
        parent.watchWith(
                child,
                new GroupMessage.Erased(new IllegalStateException("The journal of " + group + " cannot be opened.")));
        return child;
    }

    /** An inner class, because the superclass constructor reads the plugin ids. */
    private final class Writer extends PagedRecoveryActor {
        private long deleteUpTo;

        @Override
        public String persistenceId() {
            return StoreActor.persistenceId(group, settings.node());
        }

        @Override
        public String snapshotterId() {
            return persistenceId() + "|" + erasure.snapshotsOwner();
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
        protected void onPluginFailure(RuntimeException failure) {
            // The parent watches this actor, and reports its stop.
        }

        @Override
        protected void onReplayed(long sequenceNr, Object event) {
            if (event instanceof StoreRecord record) {
                erasure.read(record, sequenceNr);
            }
        }

        @Override
        protected void onRecovered() {
            erase();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(DeleteSnapshotsSuccess.class, done -> deleteTable())
                    .match(Done.class, done -> deleteMessages(deleteUpTo))
                    .match(Status.Failure.class, failed -> end(failed.cause()))
                    .match(DeleteMessagesSuccess.class, done -> end(null))
                    .match(DeleteSnapshotsFailure.class, failed -> end(failed.cause()))
                    .match(DeleteMessagesFailure.class, failed -> end(failed.cause()))
                    .build();
        }

        private void erase() {
            Erasure.Plan plan = erasure.plan(reason, lastSequenceNr());
            if (plan instanceof Erasure.WriteTombstone write) {
                persist(write.tombstone(), written -> delete(lastSequenceNr() - 1));
            } else if (plan instanceof Erasure.Delete delete) {
                delete(delete.upTo());
            } else {
                end(((Erasure.Keep) plan).refusal());
            }
        }

        /** The snapshots go first, because only the records say under which incarnation they are stored. */
        private void delete(long sequenceNr) {
            deleteUpTo = sequenceNr;
            deleteSnapshots(SnapshotSelectionCriteria.latest());
        }

        /** Runs for every group, because the caller may not know which kind of machine it had. */
        private void deleteTable() {
            ActorSystem system = getContext().getSystem();
            ExecutionContext threads = system.dispatchers().lookup(NodeTables.IO_DISPATCHER);
            Callable<Done> deletion = () -> {
                NodeTables.of(Adapter.toTyped(system)).erase(group, settings);
                return Done.done();
            };
            Patterns.pipe(Futures.future(deletion, threads), threads).to(getSelf());
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            end(cause);
        }

        @Override
        public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
            end(cause);
        }

        @Override
        public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
            end(cause);
        }

        private void end(@Nullable Throwable failure) {
            parent.tell(new GroupMessage.Erased(failure));
            getContext().stop(getSelf());
        }
    }
}
