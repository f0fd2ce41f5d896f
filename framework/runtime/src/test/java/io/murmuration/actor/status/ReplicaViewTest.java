package io.murmuration.actor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.StatusPart;
import io.murmuration.actor.status.ReplicaView.Contact;
import io.murmuration.actor.status.ReplicaView.TermRun;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.PeerNotices;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplicaViewTest {
    private static final long T = Situation.T.toNanos();

    private static ReplicaView view(Situation situation, boolean quiescent, Map<String, Long> silence) {
        StatusPart.Contacts contacts = new StatusPart.Contacts(quiescent, silence);
        return ReplicaView.of(
                situation.replies().with(new StatusPart.OfElection(situation.election.view(situation.now), contacts)));
    }

    @Test
    void aLeaderExpectsToHearEveryMemberUnlessTheGroupIsQuiescent() {
        Situation situation = Situation.leading();
        Map<String, Long> silence = Map.of("n2", 0L, "n3", T - 1, "n4", T, "gone", 0L);

        assertThat(view(situation, false, silence).hears())
                .containsExactly(
                        new Contact("n2", Duration.ZERO, true),
                        new Contact("n3", Situation.T.minusNanos(1), true),
                        new Contact("n4", Situation.T, false),
                        new Contact("n5", null, false));
        assertThat(view(situation, true, silence).hears())
                .extracting(Contact::heard)
                .containsOnlyNulls();
    }

    @Test
    void aFollowerExpectsToHearOnlyItsLeaderAndWithoutOneAllVoters() {
        Situation situation = Situation.following();
        Map<String, Long> silence = Map.of("n2", 3 * T, "n3", 3 * T, "n4", T / 2);

        assertThat(view(situation, false, silence).hears())
                .extracting(Contact::heard)
                .containsExactly(false, null, true, null);

        situation.cut.addAll(List.of("n1", "n2", "n3", "n4", "n5"));
        situation.runs(Situation.T.multipliedBy(3));
        assertThat(view(situation, false, silence).hears())
                .extracting(Contact::heard)
                .containsExactly(false, false, true, false);
    }

    @Test
    void theTermsCoverTheRetainedLog() {
        Situation situation = Situation.leading();
        situation.proposes(9, 10);
        LogView log = situation.leader().view(situation.now);
        assertThat(situation.leader().termStarts(64)).containsExactly(new EntryId(1, 1));
        assertThat(situation.leader().termStarts(0)).isEmpty();

        List<EntryId> starts = List.of(new EntryId(3, 1), new EntryId(4, 2), new EntryId(8, 5));
        assertThat(ReplicaView.of(situation.replies().with(new StatusPart.OfLog(log, PeerNotices.NONE, starts)))
                        .terms())
                .containsExactly(
                        new TermRun(1, 3, 3),
                        new TermRun(2, 4, 7),
                        new TermRun(5, 8, log.last().index()));
    }
}
