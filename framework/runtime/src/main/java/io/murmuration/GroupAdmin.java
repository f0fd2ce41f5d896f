package io.murmuration;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Sends admin requests to a group's leader, from a {@link Replica}, a {@link RemoteClient} or a sharded service.
 * Thread-safe.
 */
public interface GroupAdmin {
    /** {@return the API for adding, removing and replacing members} */
    Membership members();

    /**
     * Transfers leadership to a voter (thesis 3.10). The leader holds back new commands, brings the target's log up to
     * date, and tells it to start an election at once. This takes about two round trips and loses no commands.
     *
     * @param node the name of a voter; if it is already the leader, nothing happens
     * @param timeout how long to keep trying; must be positive
     * @return the current configuration, once the node leads. Fails with a {@link DeclinedException} if the node is not
     *     a voter, is unhealthy or did not take over, with {@link NotAppliedException.NoLeader} if the request was
     *     never sent, and with an {@link OutcomeUnknownException} if there is no result before the timeout
     */
    CompletionStage<MembersView> transferLeadership(String node, Duration timeout);

    /**
     * Removes the data that was deleted or overwritten before this call from the disks of all members, while the group
     * keeps serving. Each member rewrites its state and its node's journal. It is safe to repeat.
     *
     * @param timeout how long to wait; must be positive
     * @return what can still hold such data, once every member is done. Fails with a {@link DeclinedException} that
     *     names the members that have failed or are not done in time
     */
    CompletionStage<PurgeResult> purge(Duration timeout);
}
