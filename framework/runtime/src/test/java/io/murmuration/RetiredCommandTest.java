package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reply that an idempotency key keeps must stay readable only while a retry could receive it. */
final class RetiredCommandTest {
    private static final AtomicBoolean STRICT = new AtomicBoolean();
    private static ActorTestKit kit;

    sealed interface Change {
        String key();
    }

    record Pay(String key) implements Change, Command<Receipt> {}

    record Repair(String key) implements Change, Command<List<Repaired>> {}

    record Repaired(long before) {}

    record Receipt(long amount) {
        Receipt {
            if (STRICT.get()) {
                throw new IllegalArgumentException("It is too small.");
            }
        }
    }

    private static Group<?> withRepair() {
        return Group.of(
                "accounts",
                Entities.startingFrom(0L, Change.class, Change::key)
                        .on(Pay.class, (sum, pay, meta) -> Applied.of(sum + 1, new Receipt(1)))
                        .on(Repair.class, (sum, repair, meta) -> Applied.of(7L, List.of(new Repaired(sum))))
                        .build());
    }

    private static Group<?> withoutRepair() {
        return Group.of(
                "accounts",
                Entities.startingFrom(0L, Pay.class, Pay::key)
                        .on(Pay.class, (sum, pay, meta) -> Applied.of(sum + 1, new Receipt(1)))
                        .build());
    }

    @BeforeAll
    static void startSystem(@TempDir Path directory) {
        kit = ActorTestKit.create(
                "retired",
                ConfigFactory.parseMap(Map.of(
                                "murmuration.node", "n1",
                                "murmuration.members", List.of("n1"),
                                "murmuration.data-dir", directory.toString(),
                                "murmuration.ask-timeout", "30 s",
                                "pekko.actor.provider", "local"))
                        .withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(50, TimeUnit.SECONDS).join();
    }

    @Test
    void onlyTheRepliesOfCurrentCommandsAreReported() {
        Murmuration node = Murmuration.get(kit.system());
        Replica<?> first = node.start(withRepair());
        result(first.ask("payment", new Pay("a")));
        result(first.ask("repair", new Repair("a")));
        result(node.stop("accounts"));

        STRICT.set(true);
        try {
            Replica<?> next = node.start(withoutRepair());
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(result(next.explain()).describe())
                            .contains("replies of idempotency keys 1,", "too small"));
        } finally {
            STRICT.set(false);
        }
    }

    @Test
    void noReplyCountsAsRetiredIfAnEarlierCommandHasANewOne() {
        Encoded reply =
                Murmuration.codec(kit.system(), withRepair()).encodeReply(List.of(new Repaired(1)), new Repair("a"));
        Codec next = Murmuration.codec(kit.system(), withoutRepair());

        assertThat(next.retiredReplies(any -> true)).accepts(reply);
        assertThat(next.retiredReplies(Repair.class.getName()::equals))
                .as("a new command")
                .accepts(reply);
        assertThat(next.retiredReplies(Pay.class.getName()::equals)).rejects(reply);
    }
}
