package io.murmuration.actor.group;

import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.MurmurationStorage;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Finds a restored group that has the name of a new service, or the reverse. Until the restored one has started, the
 * new one must not start empty, because the data was probably meant for it. An application that runs both may start
 * them in any order. Used on the group actor's thread.
 */
final class RestoredNamesake {
    /** A service is created when its placement group bootstraps. */
    private static final String PLACEMENT = "-placement";

    /** What a restore writes. Starting or erasing the replica adds a record. */
    private static final int RESTORED_RECORDS = 2;

    private final GroupContext context;
    private @Nullable CompletableFuture<Boolean> restored;

    RestoredNamesake(GroupContext context) {
        this.context = context;
    }

    /** Null if there is none, and empty while the journal is being read. */
    @Nullable
    String obstacle() {
        String own = context.group().name();
        boolean service = own.endsWith(PLACEMENT);
        String name = service ? own.substring(0, own.length() - PLACEMENT.length()) : own;
        String other = service ? name : name + PLACEMENT;
        ActorSystem<?> system = context.actor().getSystem();
        if (!context.settings().journalPlugin().equals("murmuration.journal")
                || MurmurationStorage.get(system)
                                .monitor()
                                .highestSequenceNr(StoreActor.persistenceId(
                                        other, context.settings().node()))
                        != RESTORED_RECORDS) {
            return null;
        }
        if (restored == null) {
            restored = ReplicaProbe.start(system, other, context.settings(), StoreRecord.Restored.class::isInstance)
                    .exceptionally(unreadable -> true);
        }
        return !restored.isDone() ? "" : restored.join() ? explain(name, service) : null;
    }

    private static String explain(String name, boolean service) {
        String restoredKind = service ? "group " : "sharded service ";
        return "This node holds the restored " + restoredKind + name + ", which has not started, so an empty "
                + (service ? "sharded service" : "group")
                + " of that name is not created. If the data is meant for it, "
                + (service
                        ? "restore the backup into new directories with --shards and the ShardedGroup as --definition."
                        : "export the backup, import it with the Group as --definition, and restore that.")
                + " Otherwise, start the " + restoredKind + "too.";
    }
}
