package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cpu")
class UnevaluatedChecksTest {
    record Buy(String item, boolean mails) implements Command<Void> {}

    record Mail() {}

    private static final StateMachine<Long> SHOP = StateMachine.startingFrom(0L)
            .emitting(Mail.class)
            .on(
                    Buy.class,
                    (sold, buy, meta) ->
                            buy.mails() ? Applied.of(sold + 1).emit("mail", new Mail()) : Applied.of(sold + 1))
            .coveringAll(List.of(Buy.class));

    private static final SimulatedCluster<Long> SERVICE = SimulatedCluster.of(
                    ShardedGroup.of("shop", SHOP, Buy.class, Buy::item, ShardSettings.ofShards(2)))
            .withoutEncoding()
            .nodes(3);

    private static Workload buying(boolean mails) {
        return (random, caller) -> new Buy("item-" + random.nextInt(9), mails);
    }

    @Test
    void aRangeFailsOnlyIfNoSeedEvaluatesACheck() {
        for (SimulatedCluster<Long> plain : List.of(SimulatedCluster.of(SHOP).withoutEncoding(), SERVICE)) {
            SimulatedCluster<Long> cluster = plain.faults()
                    .lasting(Duration.ofMillis(1))
                    .always("any", sold -> true)
                    .handling(Mail.class, (mail, delivery) -> CompletableFuture.completedFuture(null));

            assertThat(cluster.run(buying(false)).unevaluatedChecks())
                    .singleElement()
                    .asString()
                    .contains("Mail) was never evaluated");
            assertThatThrownBy(() -> cluster.runSeeds(1, 2, seed -> buying(false)))
                    .isInstanceOf(Violation.class)
                    .hasMessageContainingAll("seeds 1 to 2", "Mail) was never evaluated");
            assertThat(cluster.runSeeds(1, 3, seed -> buying(seed == 2)).unevaluatedChecks())
                    .isEmpty();
        }
    }

    @Test
    void aRunThatEndsBeforeItsServiceStartsStillAppliesCommands() {
        assertThatThrownBy(() -> SERVICE.lasting(Duration.ofNanos(1))
                        .always("never", sold -> false)
                        .run(buying(false)))
                .hasMessageContaining("\"never\" is not true");
    }

    @Test
    @Tag("slow")
    void aRecoveryThatLosesNoSentCommandDoesNotSkipAtEnd() {
        SimulatedCluster<Long> cluster =
                SERVICE.faults(Fault.LOST_MAJORITY, Fault.RESTORE_FROM_COPY).atEnd("never", all -> false);

        LongStream.rangeClosed(1, 8)
                .forEach(seed -> assertThatThrownBy(() -> cluster.seed(seed).run(buying(false)))
                        .hasMessageContaining("\"never\" is not true at the end"));
    }

    @Test
    @Tag("slow")
    @Timeout(600) // It searches up to 100 seeds of a service first.
    void theCommandFailsARangeThatSkipsAtEnd() {
        long seed = LongStream.rangeClosed(1, 100)
                .filter(each -> !BuiltInMachine.SHARDS
                        .run(each, cluster -> cluster)
                        .unevaluatedChecks()
                        .isEmpty())
                .findFirst()
                .orElseThrow();
        StringWriter out = new StringWriter();

        int exit = Simulate.commandLine()
                .setOut(new PrintWriter(out))
                .execute("--machine", "shards", "--threads", "2", "--seeds", seed + ".." + seed);

        assertThat(exit).isEqualTo(1);
        assertThat(out.toString()).contains("atEnd(\"money is conserved\") was never evaluated");
    }
}
