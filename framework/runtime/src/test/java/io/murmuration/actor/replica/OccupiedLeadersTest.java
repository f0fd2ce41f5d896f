package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.MachineActivity;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OccupiedLeadersTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int NEVER = -1;

    private long now;
    private final MachineActivity machine = new MachineActivity(() -> now);
    private OccupiedLeaders leaders;

    @Test
    void theLeadersOfSeveralGroupsAskOneNodeAfterTheOther() {
        Members members = voters("n3", "n1", "n2");

        assertThat(Stream.of("n1", "n2", "n3").map(node -> secondsUntilRestart(node, members, true)))
                .containsExactly(120, 180, 240);
    }

    @Test
    void noNodeAsksIfItCanBeReplacedOrIsNeededForAMajority() {
        assertThat(secondsUntilRestart("n1", voters("n1", "n2", "n3"), false)).isEqualTo(NEVER);
        assertThat(secondsUntilRestart("n1", voters("n1", "n2"), true)).isEqualTo(NEVER);
    }

    @Test
    void theRequestEndsWithTheRead() {
        assertThat(secondsUntilRestart("n1", voters("n1", "n2", "n3"), true)).isPositive();

        machine.begin(MachineActivity.Kind.IDLE);

        assertThat(leaders.restartReason()).isEmpty();
    }

    private int secondsUntilRestart(String node, Members members, boolean leadsAlone) {
        leaders = new OccupiedLeaders();
        OccupiedLeaders.Watch watch = leaders.watch("g", node, machine, TIMEOUT, () -> leadsAlone);
        machine.begin(MachineActivity.Kind.IDLE);
        machine.begin(MachineActivity.Kind.READING);
        for (int seconds = 0; seconds < 1_000; seconds++) {
            watch.check(members);
            if (leaders.restartReason().isPresent()) {
                return seconds;
            }
            now += Duration.ofSeconds(1).toNanos();
        }
        return NEVER;
    }

    private static Members voters(String... nodes) {
        List<Peer> peers =
                Stream.of(nodes).map(node -> new Peer(node, UUID.randomUUID())).toList();
        return Members.voting(peers);
    }
}
