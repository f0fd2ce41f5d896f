package io.murmuration.core.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.bootstrap.Bootstrap.Persist;
import io.murmuration.core.bootstrap.Bootstrap.Send;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.FoundingRpc.BootstrapProbe;
import io.murmuration.core.model.FoundingRpc.Empty;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SoleMemberBootstrapTest {
    private static final int LISTEN = 12;
    private static final int NEVER = 1_000;
    private static final UUID GROUP = new UUID(7, 7);
    private static final Peer N2 = new Peer("n2", new UUID(0, 2));

    private final Bootstrap n1 = listening(List.of("n1"));

    private static Bootstrap listening(List<String> members) {
        Bootstrap node = new Bootstrap("n1", members, true, new UUID(0, 1), new UUID(0, 1), GROUP);
        node.listenFirst(LISTEN);
        assertThat(node.start(Recovered.NOTHING)).noneMatch(Persist.class::isInstance);
        return node;
    }

    private int ticksUntilBootstrap() {
        int ticks = 1;
        while (ticks < NEVER && n1.tick().stream().noneMatch(Persist.class::isInstance)) {
            ticks++;
        }
        return ticks;
    }

    @Test
    void aNodeThatIsNotRunningAddsNoDelay() {
        n1.contacts(List.of("n1", "n2", "n3"));
        n1.heardFrom("n1");

        assertThat(ticksUntilBootstrap()).isEqualTo(LISTEN);
    }

    @Test
    void aRunningNodeIsAskedAndAwaitedForALimitedTime() {
        n1.heardFrom("n2");

        assertThat(n1.tick()).containsExactly(new Send("n2", new BootstrapProbe()));
        assertThat(n1.obstacle().orElseThrow()).contains("an answer from n2");
        assertThat(ticksUntilBootstrap()).isEqualTo(10 * LISTEN);
    }

    @Test
    void aClientIsAwaitedOnlyBriefly() {
        n1.heardFrom("n2");
        n1.heardFrom(new Peer("n2", FoundingRpc.CLIENT), null, new BootstrapProbe());

        assertThat(ticksUntilBootstrap()).isEqualTo(LISTEN + 1);
    }

    @Test
    void aNodeWithAReplicaIsAwaitedUntilItReportsEmpty() {
        n1.heardFrom(N2, GROUP, new BootstrapProbe());
        assertThat(ticksUntilBootstrap()).isEqualTo(NEVER);

        n1.heardFrom(N2, null, new Empty(N2.incarnation()));
        n1.heardFrom("n2");

        assertThat(ticksUntilBootstrap()).isEqualTo(1);
    }

    @Test
    void aClientThatKnowsTheGroupPreventsTheBootstrap() {
        n1.heardRequest("n2");
        n1.heardFrom(new Peer("n2", FoundingRpc.CLIENT), null, new BootstrapProbe());

        assertThat(ticksUntilBootstrap()).isEqualTo(NEVER);
    }

    @Test
    void severalInitialMembersDoNotListen() {
        Bootstrap first = listening(List.of("n1", "n2"));

        assertThat(first.on("n2", new Empty(N2.incarnation()))).anyMatch(Persist.class::isInstance);
    }
}
