package io.murmuration.actor.group;

import static io.murmuration.core.log.Logs.members;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.GroupSettings;
import io.murmuration.core.model.Members;
import org.junit.jupiter.api.Test;

class StartModeTest {

    private static GroupSettings settings(String node, String found) {
        return GroupSettings.from(ConfigFactory.parseString(
                        "murmuration { node = %s, members = [n1], found = %s }".formatted(node, found))
                .withFallback(ConfigFactory.defaultReference()));
    }

    @Test
    void warnsOnlyTheFounderOfAGrownGroupThatWouldBootstrapAgain() {
        Members grown = members("n1", "n2", "n3");

        assertThat(StartMode.risk(settings("n1", "when-empty"), grown)).contains("murmuration.found = never");
        assertThat(StartMode.risk(settings("n1", "when-empty"), members("n1"))).isNull();
        assertThat(StartMode.risk(settings("n1", "never"), grown)).isNull();
        assertThat(StartMode.risk(settings("n2", "when-empty"), grown)).isNull();
    }
}
