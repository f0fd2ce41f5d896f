package io.murmuration.actor.driver;

import static io.murmuration.core.log.Logs.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Members;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartModeTest {

    private static ReplicaLifecycle.Settings settings(String node, String found) {
        return new ReplicaLifecycle.Settings(
                node, List.of("n1"), !found.equals("never"), false, new GroupDriver.Settings("g", 1, List.of()));
    }

    @Test
    void warnsOnlyTheInitialMemberOfAGrownGroupThatWouldBootstrapAgain() {
        Members grown = members("n1", "n2", "n3");

        assertThat(StartMode.risk(settings("n1", "when-empty"), grown)).contains("murmuration.bootstrap-mode = never");
        assertThat(StartMode.risk(settings("n1", "when-empty"), members("n1"))).isNull();
        assertThat(StartMode.risk(settings("n1", "never"), grown)).isNull();
        assertThat(StartMode.risk(settings("n2", "when-empty"), grown)).isNull();
    }
}
