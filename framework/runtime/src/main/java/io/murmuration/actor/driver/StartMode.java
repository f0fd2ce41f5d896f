package io.murmuration.actor.driver;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a replica is started.
 *
 * @param create whether the application has asked to create the group, also under the name of a deleted one
 * @param first whether this process was started to bootstrap, and has not started the group before
 * @param placed whether the application chooses the initial members, instead of {@code murmuration.members}
 * @param grows whether the group may start on this node alone, and then gains members without an operator
 * @param contacts supplies the nodes that the application expects to be members, or null. With them, a replica that
 *     halts or stays down passes its requests on
 */
public record StartMode(
        boolean create,
        boolean first,
        boolean placed,
        boolean grows,
        @Nullable Supplier<Collection<String>> contacts) {

    /** The mode of later runs in this process. */
    StartMode loaded() {
        return new StartMode(create, false, placed, grows, contacts);
    }

    /** The mode once the replica has joined a live group. */
    StartMode joined() {
        return new StartMode(false, false, placed, grows, contacts);
    }

    /** A node whose replica was removed knows that the group exists, whatever its settings say. */
    boolean mayBootstrap(ReplicaLifecycle.Settings settings, Recovered journal) {
        StoreRecord.Erased erased = journal.metadata().erased();
        return create || (settings.mayBootstrap() && (erased == null || erased.deleted()));
    }

    /** Whether the journal holds nothing but the tombstone of a group that is to stay deleted. */
    boolean findsDeleted(Recovered journal) {
        StoreRecord.Erased erased = journal.metadata().erased();
        return !create && erased != null && erased.deleted() && journal.incarnation() == null;
    }

    /** Why the replica must not run, or null. If the bootstrap option were tolerated, operators would leave it set. */
    @Nullable
    String refusal(ReplicaLifecycle.Settings settings, Recovered journal) {
        return first && journal.group() != null && isFirstInitialMember(settings)
                ? "This node was started with --bootstrap (murmuration.bootstrap-mode = once), but its group"
                        + " exists already."
                        + " Restart it without that option, which would create a second group after a lost disk."
                : null;
    }

    /** A warning if this node would bootstrap a second group after losing its disk, or null. */
    static @Nullable String risk(ReplicaLifecycle.Settings settings, Members members) {
        boolean exposed = settings.mayBootstrap()
                && !settings.bootstrapsOnce()
                && isFirstInitialMember(settings)
                && !settings.initialMembers().containsAll(members.votingNodes());
        return exposed
                ? "The group has voters that murmuration.members " + settings.initialMembers()
                        + " does not name. If the nodes in that list lose their disks while the others are down, "
                        + settings.node() + " bootstraps a second, empty group. Set"
                        + " murmuration.bootstrap-mode = never, and restart " + settings.node() + "."
                : null;
    }

    private static boolean isFirstInitialMember(ReplicaLifecycle.Settings settings) {
        return settings.initialMembers().get(0).equals(settings.node());
    }
}
