package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ContactLookupTest {
    private static final long T = 1_000;
    private static final UUID GROUP = new UUID(7, 7);
    private static final List<String> CLUSTER =
            IntStream.rangeClosed(1, 200).mapToObj(n -> "n" + n).toList();

    private final ContactLookup lookup = new ContactLookup("bank", "n200", Duration.ofNanos(T));
    private long now = 1;

    private static Peer peer(String node) {
        return new Peer(node, new UUID(0, 1));
    }

    private static FoundingRpc.GroupExists knows(UUID group, String... voters) {
        Members members =
                Members.voting(Stream.of(voters).map(ContactLookupTest::peer).toList());
        return new FoundingRpc.GroupExists(group, members, members);
    }

    private List<String> tick(String... contacts) {
        now += T / 2;
        return lookup.tick(List.of(contacts), () -> CLUSTER, now);
    }

    private void find() {
        assertThat(tick("n1", "n2")).containsExactly("n1", "n2");
        assertThat(lookup.heard(peer("n1"), knows(GROUP, "n1", "n2"), now)).isNotNull();
    }

    @Test
    void queriesOnlyItsContactsAndNotAgainUntilTheyChange() {
        find();

        assertThat(tick("n1", "n2")).isEmpty();
        assertThat(tick("n2", "n3")).containsExactlyInAnyOrder("n1", "n2", "n3");
    }

    @Test
    void asksAllNodesInTurnIfNoContactAnswers() {
        Set<String> asked = new HashSet<>();
        for (int round = 0; round < 14; round++) {
            asked.addAll(tick("n1"));
        }

        assertThat(asked).hasSize(199);
        assertThat(lookup.obstacle()).contains("None of the contacted nodes knows group bank");
    }

    @Test
    void takesOnlyHintsFromAReplicaThatIsNotAVoter() {
        find();
        lookup.doubt();

        assertThat(lookup.heard(peer("n9"), knows(GROUP, "n7", "n8"), now)).isNull();
        assertThat(lookup.result().members()).containsExactly("n1", "n2");
        assertThat(tick("n1", "n2")).containsExactly("n1", "n2", "n7", "n8");
    }

    @Test
    void followsAGroupWhoseMembersAllChangedWhileItWasIdle() {
        find();
        now += 1_000 * T;
        lookup.resume(now);

        assertThat(tick("n5")).containsExactly("n5", "n1", "n2");
        assertThat(lookup.heard(peer("n1"), knows(new UUID(8, 8), "n1"), now))
                .as("another group")
                .isNull();
        assertThat(Objects.requireNonNull(lookup.heard(peer("n5"), knows(GROUP, "n5", "n6"), now))
                        .nodes())
                .containsExactly("n5", "n6");
    }

    @Test
    void searchesAgainIfARefreshGetsNoAnswer() {
        find();
        now += Lookup.REFRESH * T;

        assertThat(tick("n1", "n2")).hasSize(1);
        assertThat(tick("n1", "n2")).containsExactly("n1", "n2");
        assertThat(tick("n1", "n2")).hasSizeGreaterThan(2);
    }
}
