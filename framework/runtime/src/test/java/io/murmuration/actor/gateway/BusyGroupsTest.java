package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.dispatch.NodeTimers;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.model.ClientRpc.Propose;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;

class BusyGroupsTest {
    private static final int HALF = BusyGroups.WINDOW / 2;

    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<String> flushed = new ArrayList<>();
    private long now;
    private BusyGroups node = denseFrom(2);

    @Test
    void noGroupWaitsWhileFewGroupsOrFewCommandsAreInFlight() {
        sending("a", BusyGroups.WINDOW);
        assertThat(member("b").admits(1)).isTrue();

        node = denseFrom(2);
        IntStream.range(0, BusyGroups.WINDOW).forEach(i -> sending("g" + i, 1));

        assertThat(timers).isEmpty();
    }

    @Test
    void groupsTakeTurnsInTheOrderInWhichTheyAsked() {
        Crowd a = sending("a", HALF);
        Crowd b = sending("b", HALF);
        Crowd c = waiting("c", 1);
        waiting("d", HALF);
        assertThat(c.admits(HALF)).as("it has gathered more").isFalse();

        a.leave();
        assertThat(flushed).containsExactly("c");
        assertThat(a.admits(1)).isFalse();
        assertThat(c.admits(HALF)).isTrue();

        b.leave();
        assertThat(flushed).containsExactly("c", "d");
    }

    @Test
    void groupsThatGetNoAnswerStopCountingAfterTwoTicks() {
        Crowd stuck = sending("a", HALF);
        sending("b", HALF);
        waiting("c", 1);
        timers.remove().run();
        waiting("d", 1);
        assertThat(flushed).isEmpty();

        timers.remove().run();

        assertThat(flushed).containsExactly("c", "d");
        assertThat(timers).isEmpty();
        stuck.leave();
        sending("e", BusyGroups.WINDOW - 2);
        waiting("f", 1);
    }

    @Test
    void noGroupWaitsLongerThanTwoTicks() {
        sending("a", HALF);
        sending("b", HALF);
        IntStream.range(0, 10).forEach(i -> waiting("g" + i, HALF));

        timers.remove().run();
        timers.remove().run();

        assertThat(flushed).hasSize(10);
    }

    @Test
    void aGroupThatSendsWithoutItsTurnLeavesTheQueue() {
        Crowd a = sending("a", HALF);
        sending("b", HALF);
        waiting("c", 1).join();

        a.leave();

        assertThat(flushed).isEmpty();
    }

    @Test
    void aGatewaySendsWhenItsTurnComes() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(BusyGroups.KEY + " = 1"));
        try {
            GatewayFixture fixture = new GatewayFixture(kit, new GatewayFixture.TextCodec()).inSession();
            node = BusyGroups.of(kit.system());
            sending("stuck", BusyGroups.WINDOW);

            var _ = fixture.replica.ask(new GatewayFixture.Add(1));

            assertThat(fixture.next("n2", Propose.class).proposals()).hasSize(1);
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void countsTheGatewaysOfOneNodeUntilTheyStop() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(BusyGroups.KEY + " = 2"));
        try {
            Crowd groups = BusyGroups.of(kit.system()).member(() -> {});

            GatewayFixture first = busy(kit);
            assertThat(groups.isDense()).isFalse();
            var _ = busy(kit);
            assertThat(groups.isDense()).isTrue();

            kit.stop(first.gateway);
            await().atMost(Duration.ofSeconds(30)).until(() -> !groups.isDense());
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void aRoundEndsAtItsLimitEvenIfItsTimerFiresEarly() {
        Crowd group = inRound("a");
        inRound("b");
        assertThat(group.awaitsRound(1, now)).isTrue();
        timers.remove().run();
        assertThat(flushed).isEmpty();

        now += 3_000;
        timers.remove().run();

        assertThat(flushed).containsExactly("a");
        assertThat(timers).isEmpty();
    }

    @Test
    void aGroupThatWaitsForARoundHoldsNoTurn() {
        sending("large", BusyGroups.WINDOW - 100);
        inRound("a");
        inRound("b");
        Crowd stopping = member("c");
        stopping.answered(1_000, 0, now);
        assertThat(stopping.admits(100)).isTrue();

        assertThat(stopping.awaitsRound(100, now)).isTrue();

        assertThat(member("d").admits(1)).isTrue();
    }

    @Test
    void zeroDisablesRounds() {
        node = denseFrom(0);
        inRound("a");

        assertThat(inRound("b").awaitsRound(1, now)).isFalse();
    }

    @Test
    void zeroMeansNever() {
        node = denseFrom(0);

        assertThat(sending("a", BusyGroups.WINDOW).isDense()).isFalse();
        assertThat(member("b").admits(1)).isTrue();
    }

    @Test
    void refusesANegativeNumber() {
        assertThatThrownBy(() -> denseFrom(-1))
                .hasMessageContainingAll(BusyGroups.KEY, "-1", "0 to disable" + " gathering");
    }

    private BusyGroups denseFrom(int groups) {
        return new BusyGroups(BusyGroups.Limits.of(groups), 1_000_000_000, new NodeTimers() {
            @Override
            public long nanos() {
                return now;
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                timers.add(task);
            }
        });
    }

    private Crowd member(String name) {
        return node.member(() -> flushed.add(name));
    }

    private Crowd sending(String name, int commands) {
        Crowd member = member(name);
        assertThat(member.admits(commands)).isTrue();
        member.join();
        return member;
    }

    private Crowd inRound(String name) {
        Crowd member = sending(name, 8);
        member.answered(1_000, 0, now);
        member.sent(8, now);
        return member;
    }

    private Crowd waiting(String name, int commands) {
        Crowd member = member(name);
        assertThat(member.admits(commands)).isFalse();
        return member;
    }

    private static GatewayFixture busy(ActorTestKit kit) {
        GatewayFixture fixture = new GatewayFixture(kit, new GatewayFixture.TextCodec()).inSession();
        var _ = fixture.replica.ask(new GatewayFixture.Add(1));
        fixture.next("n2", Propose.class);
        return fixture;
    }
}
