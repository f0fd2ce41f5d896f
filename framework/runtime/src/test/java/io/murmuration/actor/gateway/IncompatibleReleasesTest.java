package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class IncompatibleReleasesTest {
    private static final long T = 1_000;
    private static final List<String> VOTERS = List.of("n1", "n2", "n3");

    private final List<Wire> sent = new ArrayList<>();
    private final IncompatibleReleases client = on("client");

    private IncompatibleReleases on(String node) {
        return new IncompatibleReleases(node, Duration.ofNanos(T), (to, wire) -> sent.add(wire));
    }

    private void hearFrom(String node, long now) {
        IncompatibleReleases member = on(node);
        member.report(new GatewayMessage.Incompatible(7, true, "A table is missing."));
        UUID id = new UUID(1, 1);
        member.receive(new Wire(null, new Peer("client", id), new ClientRpc.IsAt(id, "127.0.0.1:1")), now);
        assertThat(client.receive(sent.remove(0), now)).isTrue();
    }

    @Test
    void aClientBlamesTheReleaseOnlyWhileItCostsTheMajority() {
        hearFrom("n2", 0);
        assertThat(client.cause(VOTERS, 0)).isEmpty();

        hearFrom("n3", 2 * T);
        assertThat(client.cause(VOTERS, 2 * T))
                .isEqualTo("The release on n2 cannot use the stored data. A table is missing.");
        assertThat(client.cause(VOTERS, 5 * T)).isEmpty();
    }

    @Test
    void aSearchGivesTheOtherMembersTimeToAnswer() {
        for (long now = 0; now < 10 * T; now += T) {
            hearFrom("n2", now);
            assertThat(client.causeOfFailedSearch(now)).isEmpty();
        }
        assertThat(client.causeOfFailedSearch(10 * T)).contains("A table is missing.");
    }

    @Test
    void theCauseOutlastsRestartsUntilALaterRunPassesItsIndex() {
        IncompatibleReleases member = on("n1");
        member.replicaUp(applied(7));
        member.report(new GatewayMessage.Incompatible(7, true, "A fold has changed."));
        member.replicaDown(false);
        member.replicaUp(applied(6));
        assertThat(member.own()).endsWith("A fold has changed.");

        member.replicaDown(false);
        member.replicaUp(applied(7));
        member.replicaDown(false);
        assertThat(member.own()).isEmpty();
    }

    private static MachineActivity applied(long index) {
        MachineActivity activity = new MachineActivity(() -> 0);
        activity.waits(MachineActivity.Kind.READING, index, index);
        return activity;
    }
}
