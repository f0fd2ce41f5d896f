package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.StorageMonitor;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Finds a group on this node that has the name of a new service, or the reverse. Until the application has started the
 * stored one, the new one must not be created, because the data was probably meant for it. An application that runs
 * both may start them in any order. Nothing is written, so each start decides again. Not thread-safe.
 */
public final class StoredNamesake {
    /** A service is created when its placement group bootstraps. */
    public static final String PLACEMENT = "-placement";

    /** What follows the name of the service in that of a shard's group. */
    private static final Pattern SHARD = Pattern.compile("-\\d+-of-\\d+(-p[0-9a-f]+)?");

    /** What a restore writes. Joining the group or erasing the replica adds a record. */
    private static final int RESTORED_RECORDS = 2;

    private final ActorSystem<?> system;
    private final GroupSettings settings;
    private final boolean service;
    private final String name;
    private final String other;
    private @Nullable CompletableFuture<Optional<String>> search;
    private @Nullable String obstacle = "";

    /** {@code placement} is false for a group that cannot be the placement group of a service, whatever its name. */
    StoredNamesake(ActorSystem<?> system, GroupSettings settings, String group, boolean placement) {
        this.system = system;
        this.settings = settings;
        service = placement && group.endsWith(PLACEMENT);
        name = service ? group.substring(0, group.length() - PLACEMENT.length()) : group;
        other = service ? name : name + PLACEMENT;
    }

    /**
     * Explains why a node that runs only these groups would never create one of them beside a restored backup. Blocks
     * for the journal. Other data is no reason to stop a node, because the new one may exist elsewhere, and only a
     * running node can erase a replica.
     */
    public static Optional<String> restoredAmong(ActorSystem<?> system, Collection<String> groups) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        for (String group : groups) {
            StoredNamesake namesake = new StoredNamesake(system, settings, group, true);
            if (!groups.contains(namesake.other)
                    && !namesake.otherHasStarted()
                    && namesake.recordsOf(group) < RESTORED_RECORDS
                    && namesake.isRestored(namesake.other).join()) {
                return Optional.of(namesake.explain(namesake.other, true));
            }
        }
        return Optional.empty();
    }

    /**
     * Null if there is none, which is final, and empty while the journal is being read for the first time. Each later
     * call reads it again, because the application may have erased the replica.
     */
    @Nullable
    String obstacle() {
        if (obstacle == null || otherHasStarted()) {
            obstacle = null;
            return null;
        }
        if (search == null) {
            search = search();
        }
        if (search.isDone()) {
            obstacle = search.join().orElse(null);
            search = null;
        }
        return obstacle;
    }

    private boolean otherHasStarted() {
        return StartedGroups.of(system).includes(other);
    }

    private CompletableFuture<Optional<String>> search() {
        List<String> shards = shards();
        Stream<String> others = Stream.concat(Stream.of(other), service ? Stream.empty() : shards.stream());
        return firstStored(others.iterator())
                .thenCompose(found -> found.isEmpty() ? nothing() : explainUnlessExists(found.get(), shards))
                .exceptionally(unreadable -> Optional.of("This node cannot read its journal to check for a "
                        + kind(!service) + " named " + name + ", and keeps trying. See its log for the reason."));
    }

    /** A node that has a shard knows that the service exists, even if it has no replica of the placement group. */
    private CompletableFuture<Optional<String>> explainUnlessExists(String stored, List<String> shards) {
        return (service ? firstStored(shards.iterator()) : nothing())
                .thenCompose(own -> own.isPresent()
                        ? nothing()
                        : isRestored(stored).thenApply(restored -> Optional.of(explain(stored, restored))));
    }

    private CompletableFuture<Optional<String>> firstStored(Iterator<String> groups) {
        while (groups.hasNext()) {
            String group = groups.next();
            if (!isEmbedded() || recordsOf(group) > 0) {
                return CompletableFuture.completedFuture(group)
                        .thenCompose(probed -> ReplicaProbe.start(system, probed, settings))
                        .thenComposeAsync(
                                stored -> stored
                                        ? CompletableFuture.completedFuture(Optional.of(group))
                                        : firstStored(groups),
                                system.executionContext());
            }
        }
        return nothing();
    }

    private static CompletableFuture<Optional<String>> nothing() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** A restored replica that has started writes nothing until all its members have. */
    private CompletableFuture<Boolean> isRestored(String group) {
        return recordsOf(group) == RESTORED_RECORDS
                ? ReplicaProbe.start(system, group, settings, StoreRecord.Restored.class::isInstance)
                        .exceptionally(unreadable -> true)
                : CompletableFuture.completedFuture(false);
    }

    /** The shards that the journal has had. Pekko's journal API cannot list them, so other journals show none. */
    private List<String> shards() {
        if (!isEmbedded()) {
            return List.of();
        }
        return journal().persistenceIds(StoreActor.persistenceIdPrefix(name + "-")).stream()
                .map(StoreActor::groupOf)
                .filter(group -> SHARD.matcher(group.substring(name.length())).matches())
                .sorted()
                .toList();
    }

    /** Returns 0 for another journal. */
    private long recordsOf(String group) {
        return isEmbedded() ? journal().highestSequenceNr(StoreActor.persistenceId(group, settings.node())) : 0;
    }

    private boolean isEmbedded() {
        return settings.journalPlugin().equals("murmuration.journal");
    }

    private StorageMonitor journal() {
        return MurmurationStorage.get(system).monitor();
    }

    private static String kind(boolean sharded) {
        return sharded ? "sharded service" : "group";
    }

    private String explain(String stored, boolean restored) {
        String problem = "This node holds the " + (restored ? "restored " : "") + kind(!service) + " " + name
                + ", which has not started, so an empty " + kind(service)
                + " of that name is not created. If the data is meant for it, "
                + (restored ? "" : "take a backup with the previous release. Then ")
                + (service
                        ? "restore the backup into new directories with --shards and the ShardedGroup as --definition."
                        : "export the backup, import it with the Group as --definition, and restore that into new"
                                + " directories.")
                + " That needs a machine of entities. For an empty " + kind(service) + ", choose another name, or"
                + " start the " + kind(!service) + " too, before you wait for the new one.";
        return RefusalCause.STORED_NAMESAKE.reason(
                restored
                        ? problem
                        : problem + " Only if the data can go, call Murmuration.get(system).host().removeReplica(\""
                                + stored + "\", true) on " + settings.node()
                                + ", and likewise for each replica that a node names next.");
    }
}
