package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N1;
import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.N3;
import static io.murmuration.core.election.Rig.N4;
import static io.murmuration.core.election.Rig.N5;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.one;
import static io.murmuration.core.election.Rig.only;
import static io.murmuration.core.election.Rig.said;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what may happen during an election whose writes each take almost an election timeout. */
final class SlowElectionTest {
    private static final EntryId END = new EntryId(5, 3);
    private static final Duration WRITE = T.multipliedBy(4).dividedBy(5);
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final Rig rig = Rig.following(Members.voting(List.of(N1, N2, N3, N4, N5)), 3, END);

    @Test
    void nodeThatGrantsAPreVoteLetsTheRequesterWriteItsVote() {
        votes(WRITE);

        grantsPreVoteJustBeforeItsTimeout();

        assertThat(rig.waitsUntilPreCandidate()).isEqualTo(WRITE.multipliedBy(2));
    }

    @Test
    void leaderDownHintAlsoLetsTheRequesterWriteItsVote() {
        votes(WRITE);
        rig.election.gone("n2", rig.now);
        grantsPreVoteJustBeforeItsTimeout();

        rig.election.gone("n2", rig.now);

        assertThat(rig.waitsUntilPreCandidate()).isEqualTo(WRITE.multipliedBy(2));
    }

    @Test
    void requesterThatNeverWinsPostponesACampaignOnlyOnce() {
        votes(WRITE);
        grantsPreVoteJustBeforeItsTimeout();

        grantsPreVoteJustBeforeItsTimeout();

        assertThat(rig.waitsUntilPreCandidate()).isEqualTo(MOMENT);
    }

    @Test
    void preVotePostponesNothingOnFastDisksAndTwoTimeoutsAtMost() {
        votes(Duration.ZERO);
        grantsPreVoteJustBeforeItsTimeout();
        assertThat(rig.waitsUntilPreCandidate()).isEqualTo(MOMENT);

        votes(T.multipliedBy(10));
        grantsPreVoteJustBeforeItsTimeout();
        assertThat(rig.waitsUntilPreCandidate()).isEqualTo(T.multipliedBy(2));
    }

    /** Pre-votes of a majority can arrive before its votes, and would make the successor abandon its term. */
    @Test
    void successorWaitsForItsVotesWhenTheOldLeaderExits() {
        takesOver();

        List<Effect> effects = rig.settle(rig.election.gone("n2", rig.now));

        assertThat(effects).isEmpty();
        assertThat(rig.waitsUntilPreCandidate()).isGreaterThan(WRITE.multipliedBy(4));
    }

    @Test
    void candidateAsksTheMissingVotersAgainInTheSameTerm() {
        takesOver();
        rig.receives(N3, new VoteReply(4, true));

        List<Effect> effects = rig.runsFor(T.dividedBy(2));

        assertThat(only(Effect.Send.class, effects))
                .extracting(Effect.Send::node)
                .containsExactly("n2", "n4", "n5");
        assertThat(said(effects)).containsOnly(new RequestVote(4, END, true));
    }

    @Test
    void repeatedRequestIsGrantedWithoutRestartingTheTimer() {
        votes(WRITE);
        long deadline = rig.election.wakeAt();
        rig.passes(T);

        List<Effect> effects = rig.receivesAndSettles(N3, new RequestVote(4, END, true));

        assertThat(said(effects)).containsExactly(new VoteReply(4, true));
        assertThat(rig.election.wakeAt()).isEqualTo(deadline);
    }

    @Test
    void repeatedRequestDoesNotRestartTheWaitForASlowLog() {
        rig.receives(N3, new RequestVote(4, END, true));
        Effect.Fence first = one(Effect.Fence.class, rig.election.written(1, rig.now));

        rig.receives(N3, new RequestVote(4, END, true));

        assertThat(said(rig.settle(rig.answers(first)))).containsExactly(new VoteReply(4, true));
    }

    @Test
    void voterThatShutsDownFirstSendsTheVoteThatItIsWriting() {
        List<Effect> writing = rig.receives(N3, new RequestVote(4, END, true));

        assertThat(rig.election.retire(rig.now)).isEmpty();
        assertThat(rig.settle(writing))
                .containsOnlyOnce(new Effect.Relieved())
                .endsWith(new Effect.Send("n3", new VoteReply(4, true)), new Effect.Relieved());
    }

    @Test
    void voterThatShutsDownLeavesAfterARefusalToo() {
        List<Effect> writing = rig.receives(N3, new RequestVote(4, EntryId.NONE, true));
        rig.election.retire(rig.now);

        assertThat(rig.settle(writing)).endsWith(new Effect.Send("n3", new VoteReply(4, false)), new Effect.Relieved());
    }

    private void takesOver() {
        List<Effect> writing = rig.receives(N2, new CampaignNow(3, 1));
        rig.passes(WRITE);
        rig.settle(writing);
    }

    private void votes(Duration write) {
        List<Effect> term = rig.receives(N3, new RequestVote(rig.term() + 1, END, true));
        rig.passes(write);
        List<Effect> fence =
                rig.election.written(one(Effect.Persist.class, term).sequence(), rig.now);
        List<Effect> vote = rig.answers(one(Effect.Fence.class, fence));
        rig.passes(write);
        rig.settle(vote);
    }

    private void grantsPreVoteJustBeforeItsTimeout() {
        rig.now = rig.election.wakeAt() - MOMENT.toNanos();
        rig.receivesAndSettles(N4, new PreVote(rig.term() + 1, END));
    }
}
