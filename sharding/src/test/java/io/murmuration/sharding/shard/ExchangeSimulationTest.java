package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.NotAppliedException;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Codecs;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/**
 * Runs shards over a network that loses, delays, repeats and reorders every request and loses replies, with leader
 * changes, small backlogs, cuts and restores. {@code -Dseeds=N} runs more seeds.
 */
class ExchangeSimulationTest {
    private static final int SHARDS = 3;
    private static final int STEPS = 1_500;

    /** A shard's money, and how often it has applied each part of each transfer. */
    record Books(long money, TreePMap<String, Integer> applied) {
        Books after(Part part, long amount) {
            return new Books(money + amount, applied.plus(part.name(), applied.getOrDefault(part.name(), 0) + 1));
        }
    }

    sealed interface Part extends Command<Void> {
        String account();

        int id();

        default String name() {
            return getClass().getSimpleName() + id();
        }
    }

    record Debit(String account, int id, String to, boolean refused) implements Part {}

    record Credit(String account, int id, String from, boolean refused) implements Part {}

    record Refund(String account, int id) implements Part {}

    private static final ShardedGroup<Books> SERVICE = ShardedGroup.of(
            "books",
            StateMachine.startingFrom(new Books(0, TreePMap.empty()))
                    .emitting(Credit.class)
                    .emitting(Refund.class)
                    .limitingEffects(20, 1 << 20)
                    .on(
                            Debit.class,
                            (books, debit, meta) -> Applied.of(books.after(debit, -debit.id()))
                                    .emit(
                                            "to-" + debit.to(),
                                            new Credit(debit.to(), debit.id(), debit.account(), debit.refused())))
                    .on(
                            Credit.class,
                            (books, credit, meta) -> credit.refused()
                                    ? Applied.<Books, Void>rejected(books.after(credit, 0), "refused")
                                            .emit("back-" + credit.from(), new Refund(credit.from(), credit.id()))
                                    : Applied.of(books.after(credit, credit.id())))
                    .on(Refund.class, (books, refund, meta) -> Applied.of(books.after(refund, refund.id())))
                    .covering(Part.class),
            Part.class,
            Part::account,
            ShardSettings.ofShards(SHARDS).withReplicationFactor(1));

    private static final Codec CODEC = Codecs.of(ShardMachine.of(SERVICE));

    @Test
    void appliesEachSentCommandOnceAndEveryUnbrokenCutConservesMoney() throws Exception {
        Map<String, Integer> seen = new TreeMap<>();
        for (int seed = 1; seed <= Integer.getInteger("seeds", 6); seed++) {
            try {
                new Run(seed, true, seen).run();
            } catch (AssertionError failure) {
                throw new AssertionError("Seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        System.out.println("Seen: " + seen);
        assertThat(seen)
                .containsKeys("DUPLICATE", "PAUSED", "REJECTED", "WRONG_SHARD", "restore", "cut", "broken cut")
                .containsKeys("full for Debit", "full for Envelope");
    }

    @Test
    void findsThatCutsWithoutAPauseAreInconsistent() {
        assertThatThrownBy(() -> {
                    for (int seed = 1; seed <= 5; seed++) {
                        new Run(seed, false, new HashMap<>()).run();
                    }
                })
                .hasMessageContaining("in a cut");
    }

    private static final class Run implements ShardClients {
        private final Random random;
        private final boolean pauses;
        private final Map<String, Integer> seen;
        private final List<SimulatedShard> shards = new ArrayList<>();
        private final List<Runnable> network = new ArrayList<>();
        private final List<Runnable> late = new ArrayList<>();
        private final DeliveryPause coordinator = new DeliveryPause(SHARDS, this, System::currentTimeMillis);
        private final Map<Integer, SimulatedShard.Backup> cut = new TreeMap<>();
        private List<SimulatedShard.Backup> lastCut;
        private CompletableFuture<?> waitingFor;
        private UUID pause;
        private boolean faults = true;
        private int down = -1;
        private int transfers;
        private long now = 1_000_000;

        Run(int seed, boolean pauses, Map<String, Integer> seen) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.pauses = pauses;
            this.seen = seen;
            ShardGroups groups = new ShardGroups(SERVICE, this);
            for (int shard = 0; shard < SHARDS; shard++) {
                shards.add(new SimulatedShard(groups.group(shard), CODEC, () -> now, id()));
            }
        }

        void run() throws Exception {
            for (int step = 0; step < STEPS; step++) {
                act();
                advance();
            }
            faults = false;
            down = -1;
            for (int step = 0; shards.stream().anyMatch(each -> !each.outbox().isEmpty()); step++) {
                assertThat(step).as("steps to empty the outboxes").isLessThan(5_000);
                advance();
            }
            while (!late.isEmpty()) {
                take(late).run();
            }
            check(shards.stream().map(SimulatedShard::backup).toList(), "at the end");
            shards.forEach(SimulatedShard::assertFollowerAgrees);
        }

        private void act() {
            if (chance(45)) {
                Debit debit = new Debit(account(), ++transfers, account(), chance(50));
                var _ = apply(SERVICE.shardOf(debit), debit);
            }
            if (chance(1)) {
                shards.get(random.nextInt(SHARDS)).elect();
            }
            if (chance(1)) {
                down = random.nextInt(2 * SHARDS);
            }
            if (chance(3) && !late.isEmpty()) {
                take(late).run();
            }
            if (chance(pause == null ? 2 : 12)) {
                continueCut();
            }
            if (lastCut != null && random.nextInt(500) == 0) {
                restore();
            }
        }

        private void advance() throws Exception {
            now += random.nextInt(20);
            shards.get(random.nextInt(SHARDS)).step();
            for (int count = random.nextInt(5); count > 0 && !network.isEmpty(); count--) {
                take(network).run();
            }
        }

        /** Pauses, backs up one shard, extends the pause or resumes, as a backup does. */
        private void continueCut() {
            if (waitingFor != null && !waitingFor.isDone()) {
                return;
            }
            if (pause == null) {
                pause = id();
                cut.clear();
                extend();
            } else if (cut.size() < SHARDS && !waitingFor.isCompletedExceptionally()) {
                int shard = random.nextInt(SHARDS);
                cut.put(shard, shards.get(shard).backup());
                if (chance(20)) {
                    extend();
                }
            } else {
                List<SimulatedShard.Backup> taken = List.copyOf(cut.values());
                waitingFor = coordinator
                        .resume(pause, Duration.ZERO)
                        .thenAccept(why -> cutEnded(taken, !pauses || why.isEmpty()))
                        .toCompletableFuture();
                pause = null;
            }
        }

        private void extend() {
            waitingFor = pauses
                    ? coordinator
                            .pause(pause, Duration.ofMillis(100 + random.nextInt(1_500)), Duration.ZERO)
                            .toCompletableFuture()
                    : CompletableFuture.completedFuture(null);
        }

        private void cutEnded(List<SimulatedShard.Backup> taken, boolean unbroken) {
            if (taken.size() == SHARDS) {
                count(unbroken ? "cut" : "broken cut");
                if (unbroken) {
                    lastCut = taken;
                    // Not in this stage, which would swallow a failure.
                    network.add(() -> check(taken, "in a cut"));
                }
            }
        }

        /** The old service is stopped first, so none of its messages remain. */
        private void restore() {
            count("restore");
            check(lastCut, "in a cut");
            shards.forEach(SimulatedShard::assertFollowerAgrees);
            network.clear();
            late.clear();
            pause = null;
            waitingFor = null;
            for (int shard = 0; shard < SHARDS; shard++) {
                shards.get(shard).restore(lastCut.get(shard), id());
            }
        }

        /** Judges by the application's own books, not by the sequence numbers. */
        private void check(List<SimulatedShard.Backup> backups, String when) {
            Map<String, Integer> applied = new HashMap<>();
            List<Envelope<?>> outboxes = new ArrayList<>();
            long money = 0;
            int gaps = 0;
            for (SimulatedShard.Backup backup : backups) {
                ShardState<?> state = (ShardState<?>) CODEC.decodeState(backup.state());
                Books books = (Books) state.content();
                money += books.money();
                books.applied().forEach((name, times) -> applied.merge(name, times, Integer::sum));
                outboxes.addAll(shards.get(0).outbox(backup.managed()));
                gaps += state.mailbox().received().ranges().values().stream()
                        .mapToInt(ranges -> ranges.size() - 1)
                        .sum();
            }
            Set<String> inFlight = new HashSet<>();
            for (Envelope<?> envelope : outboxes) {
                Part part = (Part) envelope.command();
                if (!applied.containsKey(part.name()) && inFlight.add(part.name())) {
                    money += part.id();
                }
            }
            applied.forEach((name, times) -> {
                assertThat(times).as("applications of %s %s", name, when).isOne();
                String credit = name.replaceFirst("\\D+", "Credit");
                assertThat(applied.containsKey(credit) || inFlight.contains(credit))
                        .as("%s exists %s", credit, when)
                        .isTrue();
            });
            assertThat(money).as("the money %s", when).isZero();
            assertThat(gaps).as("gaps between ranges %s", when).isLessThanOrEqualTo(inFlight.size());
        }

        @Override
        public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
            CompletableFuture<R> result = new CompletableFuture<>();
            Runnable lost = () -> result.completeExceptionally(new NotAppliedException.NoLeader("lost"));
            if (chance(10)) {
                late.add(() -> {
                    var _ = apply(shard, command);
                });
            }
            if (chance(2) && command instanceof Envelope) {
                var _ = apply((shard + 1) % SHARDS, command);
            }
            int loss = command instanceof Envelope ? 10 : 2;
            network.add(() -> {
                if ((shard == down && command instanceof Envelope) || chance(loss)) {
                    lost.run();
                    return;
                }
                var _ = apply(shard, command).whenComplete((reply, failure) -> {
                    Runnable answer = () -> {
                        var ignored = failure == null ? result.complete(reply) : result.completeExceptionally(failure);
                    };
                    boolean veryLate = command instanceof Envelope && chance(3);
                    (veryLate ? late : network).add(chance(loss) ? lost : answer);
                });
            });
            return result;
        }

        private <R> CompletableFuture<R> apply(int shard, Command<R> command) {
            CompletableFuture<R> result = shards.get(shard).ask(command);
            var _ = result.whenComplete((reply, failure) -> {
                if (failure instanceof NotAppliedException.Overloaded) {
                    count("full for " + command.getClass().getSimpleName());
                } else if (reply instanceof Envelope.Receipt receipt) {
                    count(receipt.name());
                }
            });
            return result;
        }

        private Runnable take(List<Runnable> messages) {
            return messages.remove(random.nextInt(messages.size()));
        }

        private boolean chance(int percent) {
            return faults && random.nextInt(100) < percent;
        }

        private String account() {
            return "a" + random.nextInt(12);
        }

        private UUID id() {
            return new UUID(random.nextLong(), random.nextLong());
        }

        private void count(String what) {
            seen.merge(what, 1, Integer::sum);
        }
    }
}
