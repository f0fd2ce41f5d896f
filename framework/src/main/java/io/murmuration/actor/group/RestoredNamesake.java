package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.Murmuration;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.persistence.MurmurationStorage;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Finds a restored group that has the name of a new service, or the reverse. Until the restored one has started, the
 * new one must not start empty, because the data was probably meant for it. An application that runs both may start
 * them in any order. Not thread-safe.
 */
public final class RestoredNamesake {
    /** A service is created when its placement group bootstraps. */
    public static final String PLACEMENT = "-placement";

    /** What a restore writes. Joining the group or erasing the replica adds a record. */
    private static final int RESTORED_RECORDS = 2;

    private final ActorSystem<?> system;
    private final GroupSettings settings;
    private final boolean service;
    private final String name;
    private final String other;
    private @Nullable CompletableFuture<Boolean> restored;

    RestoredNamesake(ActorSystem<?> system, GroupSettings settings, String group) {
        this.system = system;
        this.settings = settings;
        service = group.endsWith(PLACEMENT);
        name = service ? group.substring(0, group.length() - PLACEMENT.length()) : group;
        other = service ? name : name + PLACEMENT;
    }

    /** Explains why a node that runs only these groups would never create one of them. Blocks for the journal. */
    public static Optional<String> among(ActorSystem<?> system, Collection<String> groups) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        for (String group : groups) {
            RestoredNamesake namesake = new RestoredNamesake(system, settings, group);
            if (!groups.contains(namesake.other)
                    && namesake.recordsOf(group) < RESTORED_RECORDS
                    && namesake.exists().join()) {
                return Optional.of(namesake.explain());
            }
        }
        return Optional.empty();
    }

    /** Null if there is none, and empty while the journal is being read. */
    @Nullable
    String obstacle() {
        CompletableFuture<Boolean> found = exists();
        return !found.isDone() ? "" : found.join() ? explain() : null;
    }

    private CompletableFuture<Boolean> exists() {
        // A replica that has started writes nothing until all its members have.
        if (recordsOf(other) != RESTORED_RECORDS
                || Murmuration.find(system).flatMap(node -> node.replica(other)).isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        if (restored == null) {
            restored = ReplicaProbe.start(system, other, settings, StoreRecord.Restored.class::isInstance)
                    .exceptionally(unreadable -> true);
        }
        return restored;
    }

    private long recordsOf(String group) {
        return settings.journalPlugin().equals("murmuration.journal")
                ? MurmurationStorage.get(system)
                        .monitor()
                        .highestSequenceNr(StoreActor.persistenceId(group, settings.node()))
                : 0;
    }

    private String explain() {
        String restoredKind = service ? "group " : "sharded service ";
        return Refusals.RESTORED_NAMESAKE + restoredKind + name + ", which has not started, so an empty "
                + (service ? "sharded service" : "group")
                + " of that name is not created. If the data is meant for it, "
                + (service
                        ? "restore the backup into new directories with --shards and the ShardedGroup as --definition."
                        : "export the backup, import it with the Group as --definition, and restore that.")
                + " Otherwise, start the " + restoredKind + "too.";
    }
}
