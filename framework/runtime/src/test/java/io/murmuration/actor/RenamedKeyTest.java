package io.murmuration.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.GroupSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenamedKeyTest {
    private static Config with(String settings) {
        return ConfigFactory.parseString("murmuration { node = n1, members = [n1], " + settings + " }")
                .withFallback(ConfigFactory.defaultReference());
    }

    private static int minBusyGroups(Config config) {
        return config.getInt(RenamedKey.MIN_BUSY_GROUPS.in(config, Config::getInt));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "priority = 0                         | true  | false",
                "found = never                        | false | false",
                "found = once                         | true  | true",
                "bootstrap-mode = never               | false | false",
                "bootstrap-mode = once                | true  | true",
                "bootstrap-mode = once, found = once  | true  | true"
            })
    void eitherKeySetsTheBootstrapMode(String keys, boolean mayBootstrap, boolean once) {
        GroupSettings settings = GroupSettings.from(with(keys));

        assertThat(settings.mayBootstrap()).isEqualTo(mayBootstrap);
        assertThat(settings.bootstrapsOnce()).isEqualTo(once);
    }

    @Test
    void eitherKeySetsTheNumberOfBusyGroups() {
        Config property = ConfigFactory.parseMap(Map.of("murmuration.gather-from-groups", "4"));

        assertThat(minBusyGroups(with(""))).isEqualTo(16);
        assertThat(minBusyGroups(with("batching.min-busy-groups = 0"))).isZero();
        assertThat(minBusyGroups(property.withFallback(with("")))).isEqualTo(4);
        assertThat(minBusyGroups(property.withFallback(with("batching.min-busy-groups = 4"))))
                .isEqualTo(4);
    }

    @Test
    void refusesContradictoryValuesEvenIfOneIsTheDefault() {
        assertThatThrownBy(() -> GroupSettings.from(with("bootstrap-mode = never, found = when-empty")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("murmuration.bootstrap-mode is never (String: 1), but its deprecated name murmuration.found"
                        + " is when-empty (String: 1). Set only murmuration.bootstrap-mode.");
        assertThatThrownBy(() -> minBusyGroups(with("batching.min-busy-groups = 16, gather-from-groups = 0")))
                .hasMessageContainingAll("min-busy-groups is 16", "gather-from-groups is 0");
    }

    @ParameterizedTest
    @CsvSource({"found = never", "bootstrap-mode = never"})
    void anOverrideWinsOverEitherKey(String key) {
        Config config =
                RenamedKey.BOOTSTRAP_MODE.override("once", "--bootstrap").withFallback(with(key));

        assertThat(GroupSettings.from(config).bootstrapsOnce()).isTrue();
    }

    @Test
    void theDeprecatedKeyWorksInAConfigurationThatHasLostItsOrigins() {
        Config copied = ConfigFactory.parseString(
                with("found = never").withOnlyPath("murmuration").root().render());

        assertThat(GroupSettings.from(copied).mayBootstrap()).isFalse();
    }
}
