package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsCheckTest {
    private static final Config DEFAULTS = ConfigFactory.defaultReference();

    sealed interface Change extends Command<Long> {}

    record Add(long amount) implements Change {}

    sealed interface Question extends Query<Long> {}

    record Sum() implements Question {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            addresses                                           | nowhere | an object
            addresses.n2                                        | nowhere | host:port
            election-timeout                                    | soon    | a duration
            reset-silent-connections                            | maybe   | on or off
            links.enabled                                       | null    | on or off
            links.port                                          | 70000   | 0 to 65535
            links.bind-port                                     | -1      | 0 to 65535, or empty
            accept-missing-hashes                               | shop    | a list
            entities.key-bytes-max                              | -1      | not negative
            waiters.bytes-max                                   | much    | a size
            journal.segment-bytes                               | 0       | 1 byte to 1 GiB
            journal.replay-filter.mode                          | ignore  | fail, warn
            journal.recovery-event-timeout                      | 0       | a positive duration
            snapshot-store.circuit-breaker.call-timeout         | -1s     | 0 or more
            loops.loops.parallelism-max                         | 0       | 1 or more
            loops.loops.turn-max                                | -1ms    | 0 or more
            effects-dispatcher.fork-join-executor.parallelism-max | 0     | 1 or more
            storage-dispatcher.thread-pool-executor.fixed-pool-size | 0   | 1 or more, or off
            lookup-dispatcher.thread-pool-executor.keep-alive-time | 0    | a positive duration
            elastic.check-interval                              | 0       | a positive duration
            elastic.busy-timeout                                | -1s     | or off
            elastic.threads-max                                 | -1      | 0 or more
            snapshot-dispatcher.elastic.sized-by                | cores   | fork-join-executor or
            """)
    void aBadValueIsRefusedWithItsKeyAndTheValidValues(String key, String value, String valid) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsCheck.requireValid(with(key + " = " + value)))
                .withMessageStartingWith("murmuration." + key + " is ")
                .withMessageContainingAll(value, valid);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "links { port = \"0\", bind-port = 7000, enabled = yes }",
                "loops { throughput = 0, loops { turn-max = 0, parallelism-min = 0 } }",
                "loops.loops.parallelism-factor = 0",
                "machine-dispatcher.throughput-deadline-time = -1ms",
                "machine-dispatcher = my-dispatcher",
                "elastic { busy-timeout = 0, threads-max = 0 }",
                "lookup-dispatcher.thread-pool-executor { fixed-pool-size = off }",
                "lookup-dispatcher.thread-pool-executor { allow-core-timeout = off, keep-alive-time = 0 }",
                "journal { replay-filter.mode = OFF, circuit-breaker.call-timeout = 0 }",
                "accept-missing-hashes.0 = shop"
            })
    void anUnusualValueThatWorksIsAccepted(String settings) {
        assertThatCode(() -> SettingsCheck.requireValid(with(settings))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"found, never, bootstrap-mode", "gather-from-groups, 0, batching.min-busy-groups"})
    void aFormerKeyIsRefusedWithItsCurrentName(String former, String value, String current) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsCheck.requireValid(with(former + " = " + value)))
                .withMessageStartingWith("murmuration." + former + " (")
                .withMessageEndingWith("Rename it to murmuration." + current + ".");
    }

    @Test
    void aPoolWithoutThreadsIsRefused() {
        Config none = with("loops.loops { parallelism-min = 0, parallelism-factor = 0 }");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsCheck.requireValid(none))
                .withMessageContainingAll("murmuration.loops.loops.parallelism-factor", "parallelism-min");
    }

    /** Fails for a new dispatcher, or a new key of one, that has no rule. */
    @Test
    void eachKeyOfAPoolOrPluginHasARule() {
        List<String> keys = DEFAULTS.getConfig("murmuration").entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(key -> key.matches("(.*-dispatcher|loops|elastic|journal|snapshot-store)\\..*"))
                .filter(key -> !key.matches(".*(type|executor|class|dispatcher)"))
                .toList();

        assertThat(keys)
                .isNotEmpty()
                .allSatisfy(key -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> SettingsCheck.requireValid(with(key + " = nonsense")))
                        .withMessageStartingWith("murmuration." + key + " is "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "links.enabled",
                "dispatcher",
                "journal-plugin",
                "snapshot-plugin",
                "journal.class",
                "journal.replay-dispatcher",
                "snapshot-store.io-dispatcher",
                "found",
                "loops.executor",
                "machine-dispatcher.executor",
                "effects-dispatcher.type",
                "entities.hash-dispatcher.executor"
            })
    void anUnknownNameFailsTheStartOfAGroup(String key, @TempDir Path folder) {
        Group<Long> group = Group.of(
                "sum",
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + add.amount())
                        .answering(Sum.class, (sum, question) -> sum)
                        .covering(Change.class, Question.class));
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseMap(Map.of("murmuration.data-dir", folder.toString()))
                .withFallback(with("node = n1, members = [n1], " + key + " = nonsense")));
        try {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Murmuration.get(kit.system()).start(group))
                    .withMessageContaining("murmuration." + key);
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void aSerializerWhoseClassIsMissingFailsTheStart() {
        String missing = "io.murmuration.actor.RecordSerializer";
        Config config = ConfigFactory.parseMap(Map.of("pekko.actor.serializers.murmuration-record", missing))
                .withFallback(with("node = n1, members = [n1]"));

        assertThatThrownBy(() -> {
                    ActorTestKit kit = ActorTestKit.create(config);
                    try {
                        Murmuration.get(kit.system()).client("sum", Change.class);
                    } finally {
                        kit.shutdownTestKit();
                    }
                })
                .hasStackTraceContaining("ClassNotFoundException: " + missing);
    }

    private static Config with(String settings) {
        return ConfigFactory.parseString(settings).atKey("murmuration").withFallback(DEFAULTS);
    }
}
