package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.Orders.Expire;
import io.murmuration.testkit.Orders.Expired;
import io.murmuration.testkit.Orders.Notified;
import io.murmuration.testkit.Orders.Reserve;
import io.murmuration.testkit.Orders.Reserved;
import io.murmuration.testkit.Orders.Shortage;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Effects, idempotency keys and the kinds of rejection. */
class StateMachineTestKitOrdersTest {
    private static final Duration HOLD = Duration.ofMinutes(15);

    private final StateMachineTestKit<Integer> kit = with(UnaryOperator.identity());

    record Foreign() implements Command<Void> {}

    private static StateMachineTestKit<Integer> with(UnaryOperator<StateMachine.Builder<Integer>> option) {
        return StateMachineTestKit.of(option.apply(Orders.builder()).covering(Orders.Change.class));
    }

    @Test
    void followsAReservationUntilItExpires() {
        StateMachineTestKit.of(Orders.machine())
                .when(new Reserve("o1", 3))
                .thenTimer("o1", Duration.ofMinutes(15), new Expire("o1", 3))
                .thenEmitted(new Reserved("o1"))
                .and()
                .whenTimePasses(Duration.ofMinutes(15))
                .thenFired(new Expire("o1", 3))
                .thenState(stock -> stock == 5)
                .thenUndelivered("o1", new Reserved("o1"), new Expired("o1"))
                .and()
                .whenDelivered("o1")
                .thenUndelivered("o1", new Expired("o1"));
    }

    @Test
    void answersARetryWithTheFirstReply() {
        StateMachineTestKit.of(Orders.machine())
                .when("request-1", new Reserve("o1", 3))
                .thenReply(2)
                .and()
                .when("request-1", new Reserve("o1", 3))
                .thenReply(2)
                .thenEmitted()
                .and()
                .when("request-1", new Reserve("o1", 1))
                .thenKeyReused()
                .and()
                .when("request-2", new Reserve("o2", 3))
                .thenRejectedWith(new Shortage(2));
    }

    @Test
    void listsEffectsInTheOrderOfEmissionWithStableIds() {
        var after = kit.given(new Reserve("a", 1), new Reserve("b", 1), new Reserve("a", 1));

        assertThat(after.effects())
                .extracting(PendingEffect::key, PendingEffect::index, PendingEffect::value)
                .containsExactly(
                        tuple("a", 1L, new Reserved("a")),
                        tuple("b", 2L, new Reserved("b")),
                        tuple("a", 3L, new Reserved("a")));
        assertThat(after.effects().get(1).id())
                .isEqualTo(new Meta(2, 1, StateMachineTestKit.START, Duration.ZERO).id(-1));
        assertThat(after.whenDelivered("a").and().effects())
                .isEqualTo(after.effects().subList(1, 3));
    }

    @Test
    void appliesAnEffectsResult() {
        var after = kit.given(new Reserve("a", 1))
                .whenDelivered("a", new Notified("a"))
                .thenSucceeded()
                .thenNoTimer("a")
                .thenUndelivered("a")
                .and();

        assertThatThrownBy(() -> after.whenDelivered("a")).hasMessage("No effect with the key \"a\" is pending.");
    }

    @Test
    void retainsKeysForTheirTimeWithOrWithoutEncoding() {
        var brief = with(builder -> builder.retainingKeys(Duration.ofMinutes(1), 4_096));
        for (var each : List.of(brief, brief.withoutEncoding())) {
            var used = each.when("k", new Reserve("a", 1)).and().passing(Duration.ofMinutes(1));

            used.when("k", new Reserve("a", 1)).thenReply(4).thenState(stock -> stock == 4);
            used.when("k", new Reserve("b", 1)).thenKeyReused();
            used.passing(Duration.ofMillis(1)).when("k", new Reserve("a", 1)).thenReply(3);
        }
    }

    @Test
    void dropsTheOldestKeysAtTheByteLimit() {
        var full = with(builder -> builder.retainingKeys(Duration.ofDays(1), 4_096));
        for (int key = 0; key < 15; key++) {
            full = full.when("k" + key, new Notified("a")).and();
        }

        full.when("k14", new Reserve("a", 1)).thenKeyReused();
        full.when("k0", new Reserve("a", 1)).thenReply(4);
    }

    @Test
    void repeatsEveryKindOfFirstOutcome() {
        var used = with(StateMachine.Builder::rejectingOnException)
                .when("void", new Notified("a"))
                .and()
                .when("typed", new Reserve("a", 6))
                .and()
                .when("threw", new Reserve("a", -1))
                .and()
                .given(new Expire("a", 10));

        used.when("void", new Notified("a")).thenSucceeded();
        used.when("typed", new Reserve("a", 6)).thenRejectedWith(new Shortage(5));
        used.when("threw", new Reserve("a", -1)).thenFoldThrew(IllegalArgumentException.class);
        assertThatThrownBy(() -> used.when("", new Notified("a"))).hasMessageContaining("1 to 256 characters");
    }

    @Test
    void rejectsOnAnExceptionOnlyUnderThePolicy() {
        var rejecting = with(StateMachine.Builder::rejectingOnException);

        rejecting
                .when(new Reserve("a", -1))
                .thenFoldThrew(IllegalArgumentException.class)
                .thenState(stock -> stock == 5)
                .and()
                .when(new Reserve("a", 1))
                .thenReply(4);
        assertThatThrownBy(() -> rejecting.given(new Reserve("a", -1)))
                .hasMessageContaining("must succeed")
                .hasRootCauseMessage("negative");
        assertThatThrownBy(() -> rejecting.when(new Foreign())).hasMessageStartingWith("No fold for");
        assertThatThrownBy(() -> kit.when(new Reserve("a", -1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("negative");
        assertThatThrownBy(() -> kit.given(new Reserve("a", 1)).whenDelivered("a", new Reserve("a", -1)))
                .hasMessageContaining("would stop every replica")
                .hasRootCauseMessage("negative");
    }

    @Test
    void refusesCommandsAndParksTimersAtTheBacklogLimit() {
        with(builder -> builder.limitingEffects(10, 1 << 20))
                .given(new Reserve("a", 1))
                .when("k", new Reserve("a", 1))
                .thenOverloaded()
                .thenState(stock -> stock == 4)
                .and()
                .whenTimePasses(HOLD)
                .thenOverloaded()
                .thenFired()
                .thenTimer("a", Duration.ZERO, new Expire("a", 1))
                .and()
                .whenDelivered("a")
                .thenNoTimer("a")
                .and()
                .whenDelivered("a")
                .and()
                .when("k", new Reserve("a", 1))
                .thenReply(4);
    }

    @Test
    void failedAssertionsReportExpectedAndActual() {
        var then = kit.when(new Reserve("a", 1));

        assertThatThrownBy(then::thenEmitted)
                .hasMessage("After Reserve[order=a, count=1] the emitted effects were expected to be [], but were"
                        + " [Reserved[order=a]].");
        assertThatThrownBy(() -> then.thenTimer("a", Duration.ZERO, new Expire("a", 1)))
                .hasMessageContaining("but were [PendingTimer[key=a, remaining=PT15M");
        assertThatThrownBy(() -> then.thenNoTimer("a")).hasMessageContaining("expected to be []");
        assertThatThrownBy(() -> then.thenUndelivered("b", new Reserved("a"))).hasMessageEndingWith("but were [].");
        assertThatThrownBy(() -> then.thenFired(new Reserve("a", 1))).hasMessageEndingWith("but were [].");
        assertThatThrownBy(then::thenKeyReused).hasMessageEndingWith("but the reply was 4.");
        assertThatThrownBy(then::thenOverloaded).hasMessageEndingWith("but the reply was 4.");
        assertThatThrownBy(() -> then.thenFoldThrew(Exception.class)).hasMessageEndingWith("but the reply was 4.");
        assertThatThrownBy(() -> then.thenRejectedWith(4)).hasMessageEndingWith("but the reply was 4.");
        assertThatThrownBy(() -> kit.when(new Reserve("a", 6)).thenSucceeded())
                .hasMessageEndingWith("to succeed, but was rejected: Shortage[available=5]");
        assertThatThrownBy(() -> kit.whenTimePasses(HOLD).thenReply(1))
                .hasMessage("A command was expected to reply 1, but the passing of PT15M applied none.");
    }
}
