package io.murmuration.core.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.time.ProbeRotation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the start of a replica whose group the application places. */
class PlacedBootstrapTest {
    private static final UUID GROUP = new UUID(7, 7);
    private static final Peer N1 = new Peer("n1", new UUID(0, 1));
    private static final Peer N2 = new Peer("n2", new UUID(0, 2));
    private static final Members BOTH = Members.voting(List.of(N1, N2));
    private static final List<String> CLUSTER =
            IntStream.rangeClosed(1, 200).mapToObj(n -> "n" + n).toList();

    private static Bootstrap placed(List<String> initialMembers, boolean creates, List<String> contacts) {
        UUID incarnation = new UUID(0, 3);
        Bootstrap core = new Bootstrap("n3", initialMembers, creates, incarnation, incarnation, GROUP);
        core.contacts(CLUSTER);
        core.suggested(contacts);
        core.start(Recovered.NOTHING);
        return core;
    }

    private static List<String> asked(List<Bootstrap.Effect> effects) {
        assertThat(effects).hasOnlyElementsOfType(Bootstrap.Send.class);
        return effects.stream().map(effect -> ((Bootstrap.Send) effect).node()).toList();
    }

    @Test
    void aJoiningNodeAsksItsContactsAndAllOthersInTurnAndNeverBootstraps() {
        Bootstrap core = placed(List.of("n3"), false, List.of("n150"));
        Set<String> all = new HashSet<>();
        for (int tick = 0; tick < 13; tick++) {
            List<String> round = asked(core.tick());
            assertThat(round).contains("n150").hasSizeLessThanOrEqualTo(ProbeRotation.ROUND_MAX + 1);
            all.addAll(round);
        }

        assertThat(all).hasSize(199).doesNotContain("n3");
        assertThat(core.obstacle().orElseThrow())
                .contains("looking for its members")
                .doesNotContain("bootstrap");
    }

    @Test
    void aWaitingNodeAsksOnlyTheVotersWhileTheyAnswer() {
        Bootstrap core = placed(List.of("n3"), false, List.of());
        core.on("n1", new FoundingRpc.GroupExists(GROUP, BOTH, BOTH));

        assertThat(core.awaitsAddition()).isTrue();
        assertThat(asked(core.tick())).containsExactly("n1", "n2");
        core.tick();
        assertThat(asked(core.tick())).hasSizeGreaterThan(2);
    }

    @Test
    void aHaltedGroupPreventsABootstrapButGetsNoRequests() {
        Bootstrap core = placed(List.of("n3"), false, List.of());
        UUID successor = new UUID(8, 8);

        core.onHalted("n1", new FoundingRpc.GroupExists(GROUP, BOTH, BOTH));
        assertThat(core.needsOperator()).isTrue();
        assertThat(core.elsewhere()).isEmpty();

        core.on("n2", new FoundingRpc.GroupExists(successor, BOTH, BOTH));
        core.onHalted("n1", new FoundingRpc.GroupExists(GROUP, BOTH, BOTH));
        assertThat(core.elsewhere()).contains(successor);
    }

    @Test
    void theFirstInitialMemberAsksEveryNodeBeforeItBootstraps() {
        Bootstrap core = placed(List.of("n3", "n1"), true, List.of());

        assertThat(asked(core.tick())).hasSize(199);
        assertThat(core.obstacle().orElseThrow()).contains("still missing: n1").doesNotContain("murmuration.members");
    }

    @Test
    void neverTakesAClientForItsNodesReplica() {
        Bootstrap core = new Bootstrap("n1", List.of("n1"), false, N1.incarnation(), GROUP, GROUP);
        core.start(new Recovered(N1.incarnation(), GROUP, Ballot.NONE, EntryId.NONE, BOTH, List.of()));
        Peer client = new Peer("n2", FoundingRpc.CLIENT);
        Peer newDisk = new Peer("n2", new UUID(0, 22));

        assertThat(core.met(client, new FoundingRpc.BootstrapProbe())).isEmpty();
        assertThat(core.stranger(client)).isEmpty();
        assertThat(core.met(newDisk, new FoundingRpc.BootstrapProbe())).contains(newDisk);
        assertThat(core.stranger(newDisk)).isPresent();
    }
}
