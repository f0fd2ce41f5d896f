package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A removed replica, whose log names only a member that has left since. */
final class GroupDriverTest {
    private static final UUID GROUP = new UUID(7, 7);
    private static final Peer SELF = new Peer("n1", new UUID(0, 1));
    private static final Peer LEADER = new Peer("n3", new UUID(0, 3));
    private static final Members IN_LOG = Members.voting(List.of(new Peer("n2", new UUID(0, 2))));
    private static final Members CURRENT = Members.voting(List.of(LEADER));

    private final List<Members> toldToGateway = new ArrayList<>();
    private final GroupDriver driver = running();

    private GroupDriver running() {
        Recovered journal = new Recovered(SELF.incarnation(), GROUP, Ballot.NONE, EntryId.NONE, IN_LOG, List.of());
        Bootstrap core = new Bootstrap("n1", List.of("n1"), false, SELF.incarnation(), new UUID(0, 8), new UUID(0, 9));
        GroupDriver started = new GroupDriver(new GroupDriver.Settings("g", 1_000, List.of()), core, journal, host());
        started.start();
        started.startFrom(StartingPoint.of(journal, EntryId.NONE, Members.NONE), null);
        started.receive(new GroupMessage.MembersAre(IN_LOG));
        return started;
    }

    private GroupDriver.Host host() {
        Class<?> type = GroupDriver.Host.class;
        return (GroupDriver.Host) Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof GatewayMessage.MembersAre news) {
                        toldToGateway.add(news.members());
                    }
                    return switch (method.getName()) {
                        case "nanos", "millis" -> 0L;
                        case "nodes" -> List.of();
                        default -> null;
                    };
                });
    }

    private void leaderDescribes(UUID group) {
        driver.receive(
                new Wire(group, LEADER, new FoundingRpc.Leads(group, CURRENT, new EntryId(9, 2), Lineage.EMPTY)));
    }

    @Test
    void itsGatewayLearnsTheCurrentMembersFromTheLeader() {
        leaderDescribes(GROUP);

        assertThat(toldToGateway).containsExactly(IN_LOG, CURRENT);
    }

    @Test
    void aLeaderOfAnotherGroupIsIgnored() {
        leaderDescribes(new UUID(8, 8));

        assertThat(toldToGateway).containsExactly(IN_LOG);
    }

    @Test
    void theLogCountsAgainOnceTheReplicaFollowsALeader() {
        leaderDescribes(GROUP);
        driver.receive(new GroupMessage.LeaderKnown(true));
        leaderDescribes(GROUP);

        assertThat(toldToGateway).containsExactly(IN_LOG, CURRENT, IN_LOG);
    }
}
