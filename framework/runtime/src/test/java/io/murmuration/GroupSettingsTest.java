package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSettingsTest {
    private static GroupSettings with(String more) {
        return GroupSettings.from(ConfigFactory.parseString("murmuration { node = n1, members = [n1, n2] }\n" + more)
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    }

    @Test
    void takesTheDefaultsOfTheReferenceConfiguration() {
        GroupSettings settings = with("");

        assertThat(settings.electionTimeout().toMillis()).isEqualTo(500);
        assertThat(settings.commandBytesMax()).isEqualTo(131_072);
        assertThat(settings.mayBootstrap()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"unset, true, false", "when-empty, true, false", "once, true, true", "never, false, false"})
    void readsTheBootstrapMode(String mode, boolean mayBootstrap, boolean once) {
        GroupSettings settings = with("murmuration.bootstrap-mode = " + mode);

        assertThat(settings.mayBootstrap()).isEqualTo(mayBootstrap);
        assertThat(settings.bootstrapsOnce()).isEqualTo(once);
    }

    @Test
    void zeroDisablesTheWatchHistory() {
        assertThat(with("").watchBytesMax()).isEqualTo(16 << 20);
        assertThat(with("murmuration.watch-bytes-max = 0").watchBytesMax()).isZero();
    }

    @Test
    void theRemedyForAMalformedValueFitsItsKey() {
        assertThatThrownBy(() -> with("murmuration.ask-timeout = ten"))
                .hasMessageContaining("murmuration.ask-timeout")
                .hasMessageNotContaining("node names");
    }

    @Test
    void namesAMissingReferenceFileAsTheCause() {
        assertThatThrownBy(() -> GroupSettings.from(ConfigFactory.parseString("murmuration.node = n1")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("The reference.conf of murmuration-framework is missing");
    }

    @ParameterizedTest
    @CsvSource({
        "murmuration.command-bytes-max = 131073, command-bytes-max",
        "murmuration.hold = [timer], murmuration.hold contains",
        "murmuration.hold = on, murmuration.hold contains",
        "murmuration.hold.timers = false, murmuration.hold contains",
        "murmuration.command-bytes-max = 0, command-bytes-max",
        "murmuration.command-bytes-max = 4 GiB, murmuration.command-bytes-max is 4294967296",
        "murmuration.tail-bytes-max = 9223372036854775807, murmuration.tail-bytes-max (9223372036854775807)",
        "murmuration.snapshot-every-bytes = 9223372036854775807, snapshot-every-bytes (9223372036854775807)",
        "murmuration.election-timeout = 49 ms, election-timeout",
        "murmuration.node = \"\", murmuration.node",
        "murmuration.members = [], murmuration.members",
        "'murmuration.members = [n1, n1]', twice",
        "murmuration.bootstrap-mode = always, when-empty",
        "murmuration.log-bytes-max = 1 KiB, log-bytes-max",
        "murmuration.watch-bytes-max = 1 KiB, watch-bytes-max",
        "murmuration.watch-bytes-max = 2 GiB, watch-bytes-max",
        "murmuration.ask-timeout = 0 s, ask-timeout",
        "'murmuration.members = \"n1,n2\"', murmuration.members has type STRING rather than LIST; use the format",
        "murmuration.priority = high, murmuration.priority has type STRING rather than NUMBER; use the format",
        "murmuration.election-timeout = soon, 'murmuration.election-timeout'",
        "murmuration.node = null, murmuration.node",
        "pekko.remote.artery.advanced.maximum-frame-size = 128 KiB, maximum-frame-size is 131072 bytes",
        "pekko.remote.artery.advanced.maximum-frame-size = 163839, at least 160 KiB"
    })
    void refusesWhatCannotWorkAndNamesTheKey(String wrong, String named) {
        assertThatThrownBy(() -> with(wrong))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(named);
    }
}
