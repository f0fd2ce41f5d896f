package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers and rows through the production codec and dry runs. */
final class AnswersKitTest {
    private static final Table<String> TEXTS = Table.of("texts", String.class);

    sealed interface Problem {}

    record Missing(Set<String> names) implements Problem {}

    enum Closed implements Problem {
        TODAY
    }

    sealed interface Change {
        String key();
    }

    record Ask(String key, String text) implements Change, Command<Void> {}

    record Echo(String key, String text) implements Change, Command<Optional<List<String>>>, Rejects<Problem> {}

    record Fill(String key, int rows, int bytes) implements Change, Command<Void> {}

    record Heard(String answers) {}

    private static final StateMachine<Entities<Heard>> MACHINE = Entities.startingFrom(
                    new Heard(""), Change.class, Change::key)
            .table(TEXTS)
            .on(Ask.class, (heard, ask, meta) -> Applied.of(heard).request("k", new Echo("other", ask.text())))
            .on(Echo.class, AnswersKitTest::echo)
            .onAnswer(
                    Echo.class,
                    (heard, rows, echo, answer, meta) -> Applied.of(new Heard(
                            heard.answers() + answer.outcome() + " " + answer.reply() + " " + answer.rejection())))
            .onRows(Fill.class, (heard, rows, fill, meta) -> {
                IntStream.range(0, fill.rows()).forEach(n -> rows.put(TEXTS, "r" + n, "x".repeat(fill.bytes())));
                return Applied.of(heard);
            })
            .build();

    private static Applied<Heard, Optional<List<String>>> echo(Heard heard, Echo echo, Meta meta) {
        return switch (echo.text()) {
            case "missing" -> Applied.rejectedWith(heard, new Missing(Set.of("a")));
            case "closed" -> Applied.rejectedWith(heard, Closed.TODAY);
            case "no" -> Applied.rejected(heard, "No.");
            case "empty" -> Applied.of(heard, Optional.empty());
            default -> Applied.of(heard, Optional.of(List.of(echo.text())));
        };
    }

    private final StateMachineTestKit<Entities<Heard>> kit = StateMachineTestKit.of(MACHINE);

    @ParameterizedTest
    @CsvSource({
        "hi, ACCEPTED Optional[[hi]] null",
        "empty, ACCEPTED Optional.empty null",
        "missing, REJECTED null Missing[names=[a]]",
        "closed, REJECTED null TODAY",
        "no, REJECTED null null"
    })
    void theSenderGetsTheTypedResultInOneGroupAndAcrossShards(String text, String expected) {
        assertThat(kit.when(new Ask("a", text))
                        .thenEmitted(new Echo("other", text))
                        .and()
                        .whenDelivered("k")
                        .and()
                        .whenDelivered("answer/k")
                        .state()
                        .find("a"))
                .contains(new Heard(expected));
        var service = ShardedGroup.of("s", MACHINE, ShardSettings.ofShards(5));
        assertThat(StateMachineTestKit.of(service)
                        .given(new Ask("a", text))
                        .deliverAll()
                        .states()
                        .get(service.shardOf("a"))
                        .find("a"))
                .contains(new Heard(expected));
    }

    record Pass(String key, List<String> route) implements Command<Void> {
        Pass next() {
            return new Pass(
                    route.get(0), route.subList(1, route.size()).stream().toList());
        }
    }

    @Test
    void aRefusalReachesItsSenderAcrossShards() {
        var machine = Entities.startingFrom(new Heard(""), Pass.class, Pass::key)
                .on(Pass.class, (heard, pass, meta) -> Applied.of(heard).request("k", pass.next()))
                .onAnswer(
                        Pass.class,
                        (heard, rows, pass, answer, meta) ->
                                Applied.of(new Heard(answer.outcome() + " " + answer.refused())))
                .build();
        var service = ShardedGroup.of("s", machine, ShardSettings.ofShards(5));
        var settled = StateMachineTestKit.of(service)
                .given(new Pass("a", List.of("b", "")))
                .deliverAll();

        assertThat(settled.states().get(service.shardOf("a")).find("a")).contains(new Heard("REJECTED true"));
    }

    @Test
    void aShardGivesNoReceiptForARefusedCommand() {
        var machine = Entities.startingFrom(new Heard(""), Pass.class, Pass::key)
                .on(Pass.class, (heard, pass, meta) -> Applied.of(heard).emit("k", pass.next()))
                .emitting(Pass.class)
                .build();
        var service = ShardedGroup.of("s", machine, ShardSettings.ofShards(1));
        var shard = ShardMachine.of(service);
        Meta meta = new Meta(1, 1, Instant.EPOCH, Duration.ZERO);
        Pass first = new Pass("a", List.of("b", ""));
        var sent = (Action.Emit)
                shard.apply(shard.initial(), first, meta).actions().get(0);
        Command<?> envelope = (Command<?>) sent.effect();

        assertThatThrownBy(() -> shard.apply(shard.initial(), envelope, meta))
                .hasMessageContaining("key of the receiving entity");
        assertThatThrownBy(StateMachineTestKit.of(service).given(first)::deliverAll)
                .hasMessageContainingAll("its sender retries it", "key of the receiving entity");
    }

    @Test
    void tooManyBytesAreRefusedWithTheCause() {
        Map.<Command<?>, String>of(
                        new Fill("a", 1, 140_000),
                        "the limit is 131,072",
                        new Fill("a", 50, 100_000),
                        "writes more than 4,194,304 bytes",
                        new Ask("a", "x".repeat(70_000)),
                        "half of murmuration.command-bytes-max")
                .forEach((command, cause) -> {
                    assertThatThrownBy(() -> kit.given(command)).hasMessageContaining(cause);
                    assertThat(kit.when(command).state()).isEqualTo(MACHINE.initial());
                });
    }

    @ParameterizedTest
    @CsvSource({"request, $Echo threw", "answer, $Echo's answer threw"})
    void anErrorNamesTheRequestedCommand(String failing, String expected) {
        var machine = Entities.startingFrom(new Heard(""), Change.class, Change::key)
                .on(Ask.class, (heard, ask, meta) -> Applied.of(heard).request("k", new Echo("other", ask.text())))
                .on(Echo.class, (heard, echo, meta) -> {
                    if (echo.text().equals("request")) {
                        throw new IllegalStateException("broken");
                    }
                    return echo(heard, echo, meta);
                })
                .onAnswer(Echo.class, (heard, rows, echo, answer, meta) -> {
                    throw new IllegalStateException("broken");
                })
                .on(Fill.class, (heard, fill, meta) -> Applied.of(heard))
                .rejectingOnException()
                .build();
        var asked = StateMachineTestKit.of(ShardedGroup.of("s", machine, ShardSettings.ofShards(5)))
                .given(new Ask("a", failing));

        assertThatThrownBy(asked::deliverAll)
                .hasMessageContainingAll(expected, "broken")
                .hasMessageNotContaining("internal");
    }
}
