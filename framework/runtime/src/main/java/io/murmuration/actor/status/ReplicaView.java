package io.murmuration.actor.status;

import io.murmuration.Explanation;
import io.murmuration.Status;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.TableView;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.election.Role;
import io.murmuration.core.election.View;
import io.murmuration.core.model.EntryId;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one replica knows about its group, in the detail that the console shows. A pure function of the status replies.
 *
 * @param explanation the explanation of the same moment
 * @param quiescent whether the group is quiescent on this node
 * @param terms the retained log in runs of one term, oldest first
 * @param hears the contact with each other member, sorted by name
 * @param table the replica's entities, or null
 */
public record ReplicaView(
        Status status,
        Explanation explanation,
        boolean quiescent,
        Duration electionTimeout,
        List<TermRun> terms,
        List<Contact> hears,
        @Nullable TableView table,
        @Nullable FeedView feed,
        boolean holdsProjections) {

    /** Without a leader, a voter asks the others for their votes at least this often, in election timeouts. */
    private static final int CAMPAIGN_TIMEOUTS = 2;

    /** Consecutive entries of one term. */
    public record TermRun(long term, long first, long last) {}

    /**
     * The contact with another member.
     *
     * @param ago the time since its last heartbeat, vote or reply; null if the replica has received none
     * @param heard whether it was heard recently; null if its silence is normal
     */
    public record Contact(
            String node, @Nullable Duration ago, @Nullable Boolean heard) {}

    /** {@return the view that these replies describe} */
    public static ReplicaView of(StatusReplies replies) {
        Status status = replies.status();
        List<Contact> hears = Stream.concat(status.members().stream(), status.learners().stream())
                .filter(node -> !node.equals(status.node()))
                .distinct()
                .sorted()
                .map(node -> contact(replies, status, node))
                .toList();
        StatusPart.OfMachine machine = replies.machine();
        return new ReplicaView(
                status,
                Explainer.explain(replies),
                replies.contacts().quiescent(),
                Duration.ofNanos(replies.timeoutNanos()),
                runs(replies.termStarts(), status.last()),
                hears,
                replies.table(),
                replies.feed(),
                machine != null && machine.managed().held().contains(HeldWork.PROJECTIONS));
    }

    private static List<TermRun> runs(List<EntryId> starts, long last) {
        List<TermRun> runs = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            long end = i + 1 < starts.size() ? starts.get(i + 1).index() - 1 : last;
            runs.add(new TermRun(starts.get(i).term(), starts.get(i).index(), end));
        }
        return runs;
    }

    private static Contact contact(StatusReplies replies, Status status, String node) {
        Long silence = replies.contacts().silenceNanos().get(node);
        Duration ago = silence == null ? null : Duration.ofNanos(silence);
        View election = replies.election();
        if (election == null || replies.contacts().quiescent()) {
            return new Contact(node, ago, null);
        }
        String leader = election.leader();
        long recent = (leader == null ? CAMPAIGN_TIMEOUTS : 1) * replies.timeoutNanos();
        if (silence != null && silence < recent) {
            return new Contact(node, ago, true);
        }
        boolean expected = leader == null
                ? status.members().contains(node)
                : election.role() == Role.LEADER || leader.equals(node);
        return new Contact(node, ago, expected ? Boolean.FALSE : null);
    }
}
