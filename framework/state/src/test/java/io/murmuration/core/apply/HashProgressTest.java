package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A comparison of a table that takes minutes to hash, on a manual clock. */
class HashProgressTest {

    private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
    private static final int ENTITIES = 10;

    record Put(String key) implements Command<Long> {}

    private static final class Immutables implements Codec {
        @Override
        public Encoded encode(Object value) {
            return Till.CODEC.encode(value);
        }

        @Override
        public Object decode(Encoded encoded) {
            return Till.CODEC.decode(encoded);
        }

        @Override
        public boolean isImmutable(Object state) {
            return true;
        }

        @Override
        public byte[] hashState(Object state, BooleanSupplier cancelled) {
            return (state instanceof Long ? state.toString() : "").getBytes(StandardCharsets.UTF_8);
        }
    }

    private final Deque<HashWanted> requests = new ArrayDeque<>();
    private final HashCollector collector = new HashCollector(
            new UUID(7, 7), List.of("n1"), TICK_NANOS, (node, request) -> requests.add(HashWanted.in(request)));
    private final List<HashJob> jobs = new ArrayList<>();
    private Machine<Entities<Long>> machine;
    private long now;

    @BeforeEach
    void start() {
        StateMachine<Entities<Long>> counters = Entities.startingFrom(0L, Put.class, Put::key)
                .fold(Put.class, (count, put) -> count + 1)
                .build();
        EntityState<Long> state = (EntityState<Long>) counters.initial();
        for (long n = 1; n <= ENTITIES; n++) {
            state = state.with(state.table().slot("key" + n).with(n, 0));
        }
        machine = new Machine<>(
                new Blueprint<>("counters", Till.SELF, counters, new Immutables(), MachineSettings.DEFAULT),
                Till.MEMBERS,
                state);
        collector.start();
        runs(Duration.ofSeconds(1));
    }

    private void runs(Duration time) {
        for (long end = now + time.toNanos(); now < end; now += TICK_NANOS) {
            collector.tick();
            while (!requests.isEmpty()) {
                perform(machine.hashWanted("n1", requests.remove(), now));
                perform(machine.expireHashRequests(now));
            }
        }
    }

    private void perform(List<Effect> effects) {
        assertThat(Till.only(Effect.CancelHash.class, effects)).isEmpty();
        Till.only(Effect.Hash.class, effects).forEach(hash -> jobs.add(hash.job()));
        Till.only(Effect.ReportHash.class, effects).forEach(each -> collector.received("n1", each.report()));
    }

    @Test
    void aHashThatTakesTenMinutesReportsItsProgressAndIsNeverRestarted() {
        List<String> progress = new ArrayList<>();

        // The job asks before each entity whether it is cancelled.
        HashJob.Result result = jobs.get(0).run(() -> {
            runs(Duration.ofMinutes(1));
            assertThat(collector.isComplete()).isFalse();
            progress.add(collector.progress());
            return false;
        });
        perform(machine.hashed(result));

        assertThat(progress)
                .hasSize(ENTITIES)
                .startsWith("n1 has hashed 0 of 10 entities")
                .endsWith("n1 has hashed 9 of 10 entities");
        assertThat(jobs).hasSize(1);
        assertThat(collector.progress()).isEmpty();
        assertThat(collector.finish().hashes()).containsOnlyKeys("n1");
    }

    @Test
    void aTimeoutSaysHowFarAMemberWas() {
        assertThat(collector.finish().unanswered())
                .containsEntry("n1", "It was still hashing its state (0 of 10 entities). Retry with a longer timeout.");
    }
}
