package io.murmuration.actor;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.Status;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.snapshot.SnapshotsView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the actors of one replica have said of themselves: whoever did not answer in time is null.
 *
 * @param group the group's name
 * @param groupId the group's id, or empty
 * @param node this node
 * @param timeoutNanos the election time-out T
 * @param down why there is nobody to ask, or null while the replica runs
 * @param trouble why the replica stopped last, if no command was answered since; else empty
 * @param gateway what waits at the Gateway, or null while the replica does not run
 * @param election Election's view
 * @param log Log's view
 * @param machine Machine's part
 * @param snapshots Snapshots' view
 * @param otherGroups the nodes that belong to another group of this name
 */
public record StatusReplies(
        String group,
        String groupId,
        String node,
        long timeoutNanos,
        @Nullable Down down,
        String trouble,
        @Nullable ClientView gateway,
        @Nullable View election,
        @Nullable LogView log,
        StatusPart.@Nullable OfMachine machine,
        @Nullable SnapshotsView snapshots,
        List<Notice> otherGroups) {

    /** How long the replica's actors have to answer. */
    public static final Duration TIMEOUT = Duration.ofMillis(1_500);

    /** Why a replica without a state serves nothing. */
    public static final String NO_STATE =
            "This node has no state and serves no reads: it waits for a snapshot of another member."
                    + " One of them must run and have the right state.";

    private static final String AWAITS_SNAPSHOT =
            "This node is behind the leader's log, and serves no linearizable read until it has installed a snapshot.";

    /**
     * A replica that does not run.
     *
     * @param role what it does instead
     * @param why a sentence
     * @param members who is known to belong to the group
     */
    public record Down(String role, String why, List<String> members) {}

    public static StatusReplies down(
            String group, @Nullable UUID id, GroupSettings settings, String role, String why, List<String> members) {
        Down down = new Down(role, why, members);
        long timeout = settings.electionTimeout().toNanos();
        return new StatusReplies(
                group,
                id == null ? "" : id.toString(),
                settings.node(),
                timeout,
                down,
                "",
                null,
                null,
                null,
                null,
                null,
                List.of());
    }

    /** A replica that runs, and of which nobody has answered yet. */
    public static StatusReplies running(
            String group, UUID id, GroupSettings settings, String trouble, ClientView gateway) {
        long timeout = settings.electionTimeout().toNanos();
        return new StatusReplies(
                group,
                id.toString(),
                settings.node(),
                timeout,
                null,
                trouble,
                gateway,
                null,
                null,
                null,
                null,
                List.of());
    }

    public StatusReplies with(StatusPart part) {
        return new StatusReplies(
                group,
                groupId,
                node,
                timeoutNanos,
                down,
                trouble,
                gateway,
                part instanceof StatusPart.OfElection said ? said.view() : election,
                part instanceof StatusPart.OfLog said ? said.view() : log,
                part instanceof StatusPart.OfMachine said ? said : machine,
                part instanceof StatusPart.OfSnapshots said ? said.view() : snapshots,
                part instanceof StatusPart.OfLog said ? said.otherGroups() : otherGroups);
    }

    /** Whether nobody else is to answer. */
    public boolean complete() {
        return election != null && log != null && machine != null && snapshots != null;
    }

    public Status status() {
        if (down != null) {
            return new Status(
                    group,
                    groupId,
                    node,
                    down.role(),
                    0,
                    null,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    down.members(),
                    List.of(),
                    List.of(),
                    null,
                    Map.of(),
                    down.why());
        }
        Members members = log == null ? Members.NONE : log.members();
        MembersView view = MembersView.of(members);
        return new Status(
                group,
                groupId,
                node,
                election == null ? "stalled" : election.role().word(),
                election == null ? 0 : election.term(),
                election == null ? null : election.leader(),
                log == null ? 0 : log.last().index(),
                log == null ? 0 : log.durable(),
                log == null ? 0 : log.commit(),
                machine == null ? 0 : machine.applied(),
                log == null ? 0 : log.snapshot(),
                log == null ? 0 : log.room().bytes(),
                voters(members),
                view.outgoing(),
                view.learners(),
                log == null ? null : log.change(),
                log == null ? Map.of() : log.matched(),
                why(),
                members.featureLevel());
    }

    private @Nullable String why() {
        String silent = silent();
        String outside = log == null ? null : log.outside();
        String why = silent != null ? silent : outside != null || election == null ? outside : whyNoLeader(election);
        why = why == null && isWithoutState() ? NO_STATE : why;
        why = why == null ? apart() : why;
        why = why == null && awaitsSnapshot() ? AWAITS_SNAPSHOT : why;
        return why == null || trouble.isEmpty() ? why : why + " " + startedAnew();
    }

    /** Members that belong to another group are silent to Election, which would blame the network. */
    public @Nullable String whyNoLeader(View view) {
        String why = view.whyNoLeader();
        List<String> voters = log == null ? List.of() : log.members().votingNodes();
        return why == null
                ? null
                : otherGroups.stream()
                        .filter(notice -> voters.contains(notice.node()))
                        .findFirst()
                        .map(notice -> "No leader is known. " + notice.sentence())
                        .orElse(why);
    }

    /** Why this node does not count although there is a leader, or null. */
    public @Nullable String apart() {
        return log == null || isWithoutState() ? null : log.apart();
    }

    private boolean awaitsSnapshot() {
        SnapshotsView.Coming coming = snapshots == null ? null : snapshots.coming();
        return coming != null
                && machine != null
                && coming.lasts() >= timeoutNanos
                && machine.applied() < coming.held().id().index();
    }

    private boolean isWithoutState() {
        return machine != null && !machine.hasState();
    }

    /** What else would not be seen between two failures of a replica that fails again and again. */
    public String startedAnew() {
        return "This node's replica was started anew after it had stopped: " + trouble;
    }

    /** Who has not answered, as a sentence; or null. */
    public @Nullable String silent() {
        List<String> silent = Stream.of(
                        election == null ? "Election" : "",
                        log == null ? "Log" : "",
                        machine == null ? "Machine" : "",
                        snapshots == null ? "Snapshots" : "")
                .filter(name -> !name.isEmpty())
                .toList();
        return silent.isEmpty()
                ? null
                : "No answer from this node's " + String.join(", ", silent) + " within " + TIMEOUT.toMillis()
                        + " ms: its disk, its fold or its processor is stuck.";
    }

    private static List<String> voters(Members members) {
        return Stream.concat(members.voters().stream(), members.outgoing().stream())
                .map(Peer::node)
                .distinct()
                .toList();
    }
}
