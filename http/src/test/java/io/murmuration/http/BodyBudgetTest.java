package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.stream.KillSwitch;
import org.junit.jupiter.api.Test;

final class BodyBudgetTest {
    private static final int BODY = 40_000;

    private final List<String> aborted = new ArrayList<>();
    private long now;
    private final BodyBudget budget = new BodyBudget(2 * BODY, () -> now);

    private KillSwitch connection(String name) {
        return new KillSwitch() {
            @Override
            public void shutdown() {
                throw new AssertionError("A truncated body must not look complete.");
            }

            @Override
            public void abort(Throwable why) {
                aborted.add(name);
            }
        };
    }

    private BodyBudget.Outgoing answer(String key, int size) {
        return budget.share(key, () -> new byte[size], connection(key));
    }

    @Test
    void callersShareAnAnswerUntilTheLastHasReadIt() {
        byte[] bytes = new byte[BODY];
        new Random(1).nextBytes(bytes);
        BodyBudget.Outgoing first = budget.share("a", () -> bytes, connection("a"));
        BodyBudget.Outgoing second = answer("a", BODY);
        first.close();
        first.close();
        assertThat(budget.held()).isEqualTo(BODY);

        ByteArrayOutputStream read = new ByteArrayOutputStream();
        second.forEachRemaining(piece -> read.writeBytes(piece.toArray()));

        assertThat(read.toByteArray()).isEqualTo(bytes);
        assertThat(budget.held()).isZero();
    }

    @Test
    void onlyACallerThatHasStoppedReadingMakesRoom() {
        BodyBudget.Outgoing slow = answer("slow", BODY);
        BodyBudget.Outgoing stalled = answer("stalled", BODY);
        now += BodyBudget.STALLED_NANOS;
        slow.next();

        answer("third", BODY);

        assertThatThrownBy(() -> answer("fourth", BODY)).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> budget.reserve(1)).isInstanceOf(Refusal.class);
        assertThat(aborted).containsExactly("stalled");
        assertThatThrownBy(stalled::next).hasMessageContaining("does not read");
        assertThat(answer("small", BodyBudget.SMALL_BYTES).next().size()).isEqualTo(BodyBudget.SMALL_BYTES);
    }

    @Test
    void theReplyToACommandIsNeverRefused() {
        answer("first", BODY);
        answer("second", BODY);

        budget.force(new byte[2 * BODY], connection("reply"));
        assertThat(aborted).isEmpty();

        budget.force(new byte[BODY], connection("next reply"));
        assertThat(aborted).containsExactly("first");
        assertThat(budget.held()).isEqualTo(4 * BODY);
    }

    @Test
    void requestsThatFillTheBudgetCostNoReplyItsConnection() {
        budget.reserve(2 * BODY);

        budget.force(new byte[BODY], connection("first"));
        budget.force(new byte[BODY], connection("second"));

        assertThat(aborted).isEmpty();
    }

    @Test
    void anAnswerAboveTheBudgetPassesAlone() {
        answer("huge", 3 * BODY);

        assertThatThrownBy(() -> answer("other", BODY)).isInstanceOf(Refusal.class);
    }

    @Test
    void onlyTheDefaultNumberOfCallersShrinksWithTheHeap() {
        Config defaults = ConfigFactory.load().getConfig("murmuration.http");
        Config chosen = ConfigFactory.parseString("waiters-max = 2048").withFallback(defaults);

        assertThat(HttpSettings.callersMax(defaults, "waiters-max", 640 << 20)).isEqualTo(2048);
        assertThat(HttpSettings.callersMax(defaults, "waiters-max", 320 << 20)).isEqualTo(1024);
        assertThat(HttpSettings.callersMax(chosen, "waiters-max", 320 << 20)).isEqualTo(2048);
    }

    @Test
    void connectionsFitIntoTheDirectMemoryUnlessTheCallersNeedMore() {
        Config all = ConfigFactory.load();
        HttpSettings settings = HttpSettings.from(all, ConfigFactory.parseString("requests-max=400, waiters-max=800"));

        assertThat(settings.connectionsMax(all, 1 << 30)).isEqualTo(2400);
        assertThat(settings.connectionsMax(all, 256 << 20)).isEqualTo(1536);
        assertThat(settings.connectionsMax(all, 64 << 20)).isEqualTo(1500);
    }

    @Test
    void aQueryDoesNotCostASlowCallerItsReplyAndAStopWaitsForIt() {
        BodyBudget.Outgoing reply = budget.force(new byte[2 * BODY], connection("reply"));
        CompletableFuture<Void> sent = budget.sent();
        now += BodyBudget.STALLED_NANOS;

        assertThatThrownBy(() -> answer("query", BODY)).isInstanceOf(Refusal.class);

        assertThat(sent).isNotDone();
        reply.forEachRemaining(piece -> {});
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void theBodiesOfOneShardLeaveRoomForThoseOfAnother() {
        long body = budget.bytesMax() / 16;
        for (int held = 0; held < 12; held++) {
            budget.reserve(body);
            budget.assign(held, "stopped", body, false);
        }
        assertThatThrownBy(() -> budget.assign(12, "stopped", body, false)).isInstanceOf(Refusal.class);

        budget.reserve(body);
        budget.assign(13, "healthy", body, true);
        budget.unassign(0);
        budget.unassign(1);
        budget.assign(14, "stopped", body, false);
    }

    @Test
    void waitingCommandsLeaveHalfOfTheBudget() {
        budget.assign(1, "one", BODY, true);

        assertThatThrownBy(() -> budget.assign(2, "another", 1, true)).isInstanceOf(Refusal.class);
        budget.unassign(2);
        budget.assign(3, "another", BODY, false);
    }
}
