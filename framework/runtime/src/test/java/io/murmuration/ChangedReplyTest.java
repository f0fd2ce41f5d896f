package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A retry gets a kept reply only as the type that its command declares now. */
@SuppressWarnings("SameNameButDifferent") // two releases of the same types
final class ChangedReplyTest {

    record Receipt(long amount) {}

    static final class Before {
        sealed interface Change {}

        record Pay() implements Change, Command<Long> {}

        record Count() implements Change, Command<Integer> {}

        record Name() implements Change, Command<List<Integer>> {}

        record Sum() implements Change, Command<List<Integer>> {}

        record Close() implements Change, Command<Void> {}
    }

    static final class After {
        sealed interface Change {}

        record Pay() implements Change, Command<Receipt> {}

        record Count() implements Change, Command<Long> {}

        record Name() implements Change, Command<List<String>> {}

        record Sum() implements Change, Command<List<Long>> {}

        record Close() implements Change, Command<Receipt> {}

        record Other() implements Change, Command<List<Integer>> {}
    }

    private static Group<?> before() {
        return Group.of(
                "g",
                Entities.startingFrom(0L, Before.Change.class, any -> "key")
                        .on(Before.Pay.class, (sum, any, meta) -> Applied.of(sum, 1L))
                        .on(Before.Count.class, (sum, any, meta) -> Applied.of(sum, 2))
                        .on(Before.Name.class, (sum, any, meta) -> Applied.of(sum, List.of(3)))
                        .on(Before.Sum.class, (sum, any, meta) -> Applied.of(sum, List.of(4)))
                        .on(Before.Close.class, (sum, any, meta) -> Applied.of(sum))
                        .build());
    }

    private static Group<?> after() {
        return Group.of(
                "g",
                Entities.startingFrom(0L, After.Change.class, any -> "key")
                        .on(After.Pay.class, (sum, any, meta) -> Applied.of(sum, new Receipt(0)))
                        .on(After.Count.class, (sum, any, meta) -> Applied.of(sum, 0L))
                        .on(After.Name.class, (sum, any, meta) -> Applied.of(sum, List.of("")))
                        .on(After.Sum.class, (sum, any, meta) -> Applied.of(sum, List.of(0L)))
                        .on(After.Close.class, (sum, any, meta) -> Applied.of(sum, new Receipt(0)))
                        .on(After.Other.class, (sum, any, meta) -> Applied.of(sum, List.of(0)))
                        .build());
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
    }

    private static Object ask(GroupClient client, Command<?> command) {
        return result(client.ask(command.getClass().getSimpleName(), command));
    }

    @Test
    void aKeptReplyIsWidenedOrLost(@TempDir Path directory) {
        String alias = "pekko.serialization.jackson.murmuration-cbor.aliases { \"%s\" = \"%s\" }"
                .formatted(After.class.getName(), Before.class.getName());
        ActorTestKit kit = ActorTestKit.create(
                "replies",
                ConfigFactory.parseMap(Map.of(
                                "murmuration.node", "n1",
                                "murmuration.members", List.of("n1"),
                                "murmuration.data-dir", directory.toString(),
                                "murmuration.ask-timeout", "30 s",
                                "pekko.actor.provider", "local"))
                        .withFallback(ConfigFactory.parseString(alias))
                        .withFallback(ConfigFactory.load()));
        try {
            Murmuration node = Murmuration.get(kit.system());
            Replica<?> first = node.start(before());
            Stream.<Command<?>>of(
                            new Before.Pay(),
                            new Before.Count(),
                            new Before.Name(),
                            new Before.Sum(),
                            new Before.Close())
                    .forEach(command -> ask(first, command));
            result(node.stop("g"));

            Replica<?> next = node.start(after());
            assertThat(ask(next, new After.Count())).isEqualTo(2L);
            assertThat(ask(next, new After.Sum())).isEqualTo(List.of(4L));
            Stream.<Command<?>>of(new After.Pay(), new After.Name(), new After.Close())
                    .forEach(command -> assertThatThrownBy(() -> ask(next, command), "%s", command)
                            .hasCauseInstanceOf(OutcomeUnknownException.ReplyLost.class));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
