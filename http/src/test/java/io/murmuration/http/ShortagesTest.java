package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each refusal names what is short, and asks for a delay that fits. */
final class ShortagesTest {
    private static final String BECAUSE = "The command was not applied, because ";
    private static final String KEYS = BECAUSE + "the group retains 1,200 idempotency keys and has no room for another."
            + " Retry when older keys have expired, or change retainingKeys.";

    /** The sentences without a code are those of released nodes. */
    static Stream<Arguments> refusals() {
        return Stream.of(
                arguments(KEYS, "idempotency key", 10),
                arguments(RefusalCause.withDelay(KEYS, 90_500), "idempotency key", 91),
                arguments(RefusalCause.withDelay(KEYS, -5), "idempotency key", 1),
                arguments(RefusalCause.withDelay(KEYS, 86_400_000), "idempotency key", 3600),
                arguments(BECAUSE + "it emits an effect and secret is full. [retry-after-ms=9000]", "of effects", 1),
                arguments(BECAUSE + "it emits an effect and 3 timers wait to emit.", "of effects", 1),
                arguments(BECAUSE + "the leader has no memory for what it adds. secret", "no memory for more data", 10),
                arguments(BECAUSE + "the group has no disk space for what it adds. secret", "no disk space", 10),
                arguments(BECAUSE + "group secret has no disk space for its log (last refusal)", "no disk space", 10),
                arguments(BECAUSE + "it must follow the upgrade of the state. secret", "upgrade", 10),
                arguments(BECAUSE + "its fold has not returned on secret, and could", "has not returned", 10),
                arguments("The command's result uses A.B, which the release on secret lacks, and no", "rollout", 10),
                arguments(
                        "Stored values of secret may have fields that the leader's release would drop.", "rollout", 10),
                arguments(RefusalCause.QUEUE_HELD.reason("secret"), "held up", 1),
                arguments(RefusalCause.LOG_FULL.reason("secret"), "log is full", 1),
                arguments(RefusalCause.NO_MEMORY_FOR_REQUESTS.reason("secret"), "memory for pending requests", 1),
                arguments(RefusalCause.WAITERS_FULL.reason("secret"), "waiting query", 1),
                arguments(RefusalCause.ROUTE_CHANGING.reason("secret"), "starting or stopping", 1),
                arguments("Group secret gets more commands than it can answer", "overloaded", 1));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void theProblemNamesTheShortageWithoutItsDetails(String reason, String named, int seconds) throws IOException {
        Duration after = RefusalCause.retryAfter(reason, Duration.ofMillis(100));

        ProblemResponse response = ProblemResponse.of(new NotAppliedException.Overloaded(reason, after), "/buy")
                .orElseThrow();

        assertThat(new Wire.Reply(response.status(), response.headers(), response.body()).summary())
                .isEqualTo("503 overloaded not-applied");
        assertThat(Wire.JSON.readTree(response.body()).get("detail").asText())
                .contains(named)
                .doesNotContain("secret");
        assertThat(response.headers()).containsEntry("Retry-After", String.valueOf(seconds));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewKeyIsRefusedUntilTheOldestExpires(boolean sharded) throws IOException {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(Gate.Add.class, (sum, add, meta) -> Applied.of(sum + 1, sum + 1))
                .retainingKeys(Duration.ofMinutes(10), 8 << 10)
                .refusingKeysWhenFull()
                .covering(Gate.Add.class);
        GroupClient client = sharded
                ? TestNode.NODE.start(ShardedGroup.of(
                        "full-key-shards", machine, Gate.Add.class, Gate.Add::key, new ShardSettings(2, 1)))
                : TestNode.NODE.start(Group.of("full-keys", machine));
        client.ask(new Gate.Add("a", ""), Gate.LONG).toCompletableFuture().join();
        HttpServer server = TestNode.empty(client, "").command(Gate.Add.class).bind();
        Wire.Reply reply;
        int sent = 0;
        do {
            reply = Wire.post(
                    server.port(),
                    "/add",
                    "{\"key\":\"a\",\"padding\":\"\"}",
                    "Idempotency-Key: " + "k".repeat(200) + sent++);
        } while (reply.status() == 200 && sent < 1_000);
        server.stop().toCompletableFuture().join();

        assertThat(reply.body()).contains("no room for another idempotency key");
        assertThat(Integer.valueOf(reply.headers().get("Retry-After"))).isBetween(530, 600);
    }
}
