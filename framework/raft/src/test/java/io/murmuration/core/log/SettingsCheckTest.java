package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.one;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Notice;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SettingsCheckTest {

    private final ReplicatedLog log = ActivatedLogs.leader();

    private List<Effect> announce(String node, String... names) {
        return log.receive(peer(node), new LogRpc.TypesKnown(1, 0, Set.of(names)), 0);
    }

    @Test
    void aDifferenceIsReportedOnceAndSuspendsTheLeaseUntilItIsGone() {
        List<Effect> first = announce("f", "setting:timeout=200 ms");

        assertThat(one(first, Effect.Warn.class).what()).contains("timeout is 200 ms on f and 500 ms on l");
        assertThat(first).contains(new Effect.SuspendLease(1, true));
        assertThat(announce("f", "setting:timeout=200 ms")).isEmpty();
        assertThat(log.view(0).leading().settingsDiffer())
                .extracting(Notice::node)
                .containsExactly("f");

        assertThat(announce("f", "setting:timeout=500 ms")).containsExactly(new Effect.SuspendLease(1, false));
        assertThat(log.view(0).leading().settingsDiffer()).isEmpty();
    }

    @Test
    void aBuildThatAnnouncesNoSettingsIsNotReported() {
        assertThat(announce("f", "io.example.Add")).isEmpty();
    }

    @Test
    void aFollowerAnnouncesAsSoonAsItsElectionKnowsTheLeader() {
        ReplicatedLog follower = ActivatedLogs.restarted("f", 1, EntryId.NONE, List.of(), 0);

        assertThat(sent(follower.follow(1, "l"), "l", LogRpc.TypesKnown.class)
                        .get(0)
                        .types())
                .contains("setting:timeout=500 ms");
    }
}
