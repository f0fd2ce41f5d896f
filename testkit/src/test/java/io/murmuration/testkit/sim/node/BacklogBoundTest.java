package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Payload;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However many tenants have a receiver that hangs, the backlog keeps its limits, and a quiet tenant is served. */
@NullMarked
final class BacklogBoundTest {
    sealed interface Change {
        String tenant();
    }

    record Send(String tenant, String key, int count) implements Change, Command<Void> {}

    record Later(String tenant, Send send) implements Change, Command<Void> {}

    record Mail(String tenant) {}

    private int keys;

    private static StateMachine<Entities<Integer>> machine(int effects, long bytes) {
        return Entities.startingFrom(0, Change.class, Change::tenant)
                .partitionedAt('/')
                .scopingEffectKeys()
                .emitting(Mail.class)
                .limitingEffects(effects, bytes)
                .on(
                        Send.class,
                        (sum, send, meta) -> Applied.of(sum)
                                .withActions(IntStream.range(0, send.count())
                                        .mapToObj(n -> new Action.Emit(send.key() + n, new Mail(send.tenant())))
                                        .toList()))
                .on(
                        Later.class,
                        (sum, later, meta) ->
                                Applied.of(sum).schedule("t" + meta.index(), Duration.ofMillis(1), later.send()))
                .build();
    }

    private static LoneLeader leader(int effects, long bytes) {
        LoneLeader leader = new LoneLeader(machine(effects, bytes), false);
        leader.hangs = mail -> !((Mail) mail).tenant().equals("quiet");
        return leader;
    }

    private Send send(String tenant, int count, int padding) {
        return new Send(tenant, "k".repeat(padding) + keys++ + "-", count);
    }

    private static boolean admits(LoneLeader leader, Send send) {
        return !(leader.ask(null, send) instanceof Payload.Aborted);
    }

    private int flood(LoneLeader leader, String tenant, int padding) {
        int admitted = 0;
        while (admits(leader, send(tenant, 1, padding))) {
            admitted++;
        }
        return admitted;
    }

    @Test
    void tenantsThatEachTakeAllTheyCanStayWithinTheLimit() {
        LoneLeader leader = leader(1_000, 1 << 30);
        IntStream.range(0, 20).forEach(n -> flood(leader, "loud" + n, 0));
        assertThat(flood(leader, "next", 0)).isGreaterThanOrEqualTo(2);
        IntStream.range(20, 200).forEach(n -> flood(leader, "loud" + n, 0));
        assertThat(leader.view().effects()).isLessThan(1_000);
        assertThat(admits(leader, send("quiet", 1, 0))).isTrue();

        IntStream.range(200, 500).forEach(n -> flood(leader, "loud" + n, 0));
        assertThat(leader.view().effects()).isEqualTo(1_000);
    }

    @Test
    void tenantsThatFillTheBacklogTogetherLeaveAnotherAboutAsMuchAsEachOfThemHolds() {
        LoneLeader leader = leader(4_000, 1 << 30);
        IntStream.range(0, 1_000).forEach(n -> admits(leader, send("loud" + n % 50, 4, 0)));

        assertThat(leader.view().effects()).isBetween(2_000, 2_300);
        assertThat(admits(leader, send("quiet", 30, 0))).isTrue();
    }

    @Test
    void tenantsWithLargeEffectsStayWithinTheLimitInBytes() {
        LoneLeader leader = leader(100_000, 400_000);
        for (int n = 0; n < 40; n++) {
            flood(leader, "loud" + n, 3_000);
            flood(leader, "loud" + n, 0);
        }
        assertThat(admits(leader, send("quiet", 1, 0))).isTrue();
        IntStream.range(40, 200).forEach(n -> flood(leader, "loud" + n, 0));
        assertThat(leader.view().effectBytes()).isBetween(200_000L, 400_000L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noMixOfCommandsAndTimersExceedsALimit(long seed) {
        int effects = 200 << seed;
        LoneLeader leader = leader(effects, 300_000);
        Random random = new Random(seed);
        for (int n = 0; n < 1_500; n++) {
            String tenant = "loud" + random.nextInt(1 + n / 8);
            Send send = send(tenant, 1 + random.nextInt(3), random.nextInt(1 << random.nextInt(12)));
            leader.ask(null, n % 5 == 0 ? new Later(tenant, send) : send);
            leader.pass(n % 5 == 0 ? 2 : 0);
        }
        assertThat(leader.view().effects()).isLessThanOrEqualTo(effects);
        assertThat(leader.view().effectBytes()).isLessThanOrEqualTo(300_000);
        assertThat(leader.view().waits().backlogFull()).contains("small partitions");
    }

    @Test
    void oneKeyMayStillUseATenthOfTheWholeLimit() {
        LoneLeader leader = leader(100, 1 << 20);
        assertThat(IntStream.range(0, 20).filter(n -> admits(leader, new Send("loud", "k", 1))))
                .hasSize(10);
    }
}
