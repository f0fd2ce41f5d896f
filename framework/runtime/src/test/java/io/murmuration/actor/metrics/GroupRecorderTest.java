package io.murmuration.actor.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.MembersView;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.metrics.GroupHistory.Event;
import io.murmuration.core.election.Effect.Became;
import io.murmuration.core.election.Effect.LeaderIs;
import io.murmuration.core.election.Role;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupRecorderTest {
    @Test
    void keepsTheLatestEventsEvenWithMetricsOff() {
        GroupRecorder recorder = GroupRecorder.disabled();
        GroupHistory history = recorder.history();
        for (long term = 1; term <= 100; term++) {
            recorder.effect(new Became(Role.FOLLOWER, term, "a higher term came from n2"));
        }
        recorder.effect(new LeaderIs(100, "n2"));
        MembersView joint = new MembersView(List.of("n1", "n2"), List.of("n1", "n3"), List.of("n4"));
        history.membersAre(joint);
        history.membersAre(joint);
        history.stopped("x".repeat(10_000));

        assertThat(history.events()).hasSize(GroupHistory.EVENTS_MAX);
        List<Event> latest = history.events().subList(GroupHistory.EVENTS_MAX - 4, GroupHistory.EVENTS_MAX);
        assertThat(latest)
                .extracting(Event::text)
                .containsExactly(
                        "Became follower in term 100: a higher term came from n2.",
                        "n2 is the leader in term 100.",
                        "Voters: n1, n2, replacing n1, n3. Learners: n4.",
                        "Stopped. " + "x".repeat(300) + "...");
        assertThat(latest).extracting(Event::leader).containsExactly(null, "n2", "n2", null);
        assertThat(history.nodes()).containsExactly("n1", "n2", "n3", "n4");
    }

    @Test
    void countsAGroupsCommandsFromItsFirstViewOnAndTheNodesAllAlong() {
        NodeRecorder node = new NodeRecorder(true);
        GroupRecorder viewed = new GroupRecorder(node);
        GroupRecorder other = new GroupRecorder(node);
        complete(viewed);
        assertThat(viewed.commands().completed()).isZero();

        complete(viewed);
        complete(other);
        viewed.asks().refused(new NotAppliedException.Overloaded("full", Duration.ZERO));

        CommandTally.Counts counts = viewed.commands();
        assertThat(counts.completed()).isEqualTo(1);
        assertThat(counts.failed()).isEqualTo(1);
        assertThat(counts.latencyCounts()).containsOnlyOnce(1L).containsOnly(0L, 1L);
        assertThat(node.asks.counter(RequestOutcome.OK).sum()).isEqualTo(3);
        assertThat(node.asks.counter(RequestOutcome.OVERLOADED).sum()).isEqualTo(1);
    }

    @Test
    void aBucketIncludesItsBoundAndTheLastHasNone() {
        CommandTally tally = new CommandTally(new RequestRecorder(false));
        tally.record(null, 100_000);
        tally.record(null, 101_000);
        tally.record(
                new NotAppliedException.NoLeader("none"), Duration.ofHours(1).toNanos());

        CommandTally.Counts counts = tally.counts();
        assertThat(counts.latencyBoundsMicros())
                .isSorted()
                .startsWith(100L, 150L)
                .endsWith(70_000_000L);
        assertThat(counts.latencyCounts())
                .hasSize(counts.latencyBoundsMicros().size() + 1)
                .startsWith(1L, 1L, 0L)
                .endsWith(0L, 1L);
    }

    private static void complete(GroupRecorder recorder) {
        PendingResult result = new PendingResult();
        recorder.asks().observe(result, System.nanoTime());
        CompletionDispatcher completions = new CompletionDispatcher(Runnable::run);
        completions.decided(result, caller -> caller.complete(1L));
        completions.tell();
    }
}
