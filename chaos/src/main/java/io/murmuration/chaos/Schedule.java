package io.murmuration.chaos;

import static io.murmuration.chaos.ChaosFault.DELAY;
import static io.murmuration.chaos.ChaosFault.KILL;
import static io.murmuration.chaos.ChaosFault.MEMBERSHIP;
import static io.murmuration.chaos.ChaosFault.ONE_WAY;
import static io.murmuration.chaos.ChaosFault.PARTITION;
import static io.murmuration.chaos.ChaosFault.PAUSE;
import static io.murmuration.chaos.ChaosFault.RESTART;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The endless sequence of faults that a run's settings determine. It consists of rounds, each with every selected kind
 * once, in random order but with the lasting ones last. After the first round, a fault may have a second one inside it.
 *
 * <p>A kill resets a process's threads, descriptors and heap. So after its first rounds, a long run has no more full
 * restarts, and spares one node from kills and wipes.
 */
final class Schedule {
    /** The shortest run that spares a node. */
    static final Duration LONG_RUN = Duration.ofMinutes(10);

    /** How long a lasting fault holds: 30 election timeouts by default. */
    static final Duration LASTING = Duration.ofSeconds(15);

    /** The faults that may happen inside another. Neither undoes the other, and the inner one loses no disk. */
    private static final Map<ChaosFault, List<ChaosFault>> INNER = Map.of(
            PARTITION, List.of(KILL, PAUSE),
            ONE_WAY, List.of(KILL, PAUSE),
            DELAY, List.of(KILL, PAUSE),
            MEMBERSHIP, List.of(KILL, PAUSE, PARTITION));

    /**
     * One fault.
     *
     * @param atLeader whether it hits the node that then leads, in preference to the first candidate
     * @param candidates all nodes, in the order in which they are chosen
     * @param size how many nodes a kill or a partition hits; a minority
     * @param variant a number from 0 to 99, for the direction of a block or the length of a delay
     * @param hold how long the fault lasts once it is confirmed
     * @param spared the node that must not be killed, if any
     * @param inner the fault that happens while this one holds, if any
     */
    record Step(
            ChaosFault kind,
            boolean atLeader,
            List<String> candidates,
            int size,
            int variant,
            Duration hold,
            @Nullable String spared,
            @Nullable Step inner) {}

    private final Settings settings;
    private final Random random;
    private final String spared;
    private final Deque<ChaosFault> remaining = new ArrayDeque<>();
    private int round;

    Schedule(Settings settings) {
        this.settings = settings;
        // Random's sequence is the same on every JDK, but its first numbers are alike for adjacent seeds.
        this.random = new Random(new SplittableRandom(settings.seed()).nextLong());
        this.spared = settings.names().get(random.nextInt(settings.nodes()));
    }

    Step next() {
        if (remaining.isEmpty()) {
            round++;
            List<ChaosFault> kinds = new ArrayList<>(settings.faults());
            if (spares()) {
                kinds.remove(RESTART);
            }
            List<ChaosFault> lasting = new ArrayList<>(kinds);
            kinds.removeIf(ChaosFault::isLasting);
            lasting.removeAll(kinds);
            Collections.shuffle(kinds, random);
            remaining.addAll(kinds);
            Collections.shuffle(lasting, new Random(settings.seed() + round));
            remaining.addAll(lasting);
        }
        ChaosFault kind = remaining.remove();
        List<ChaosFault> inner = INNER.getOrDefault(kind, List.of()).stream()
                .filter(settings.faults()::contains)
                .toList();
        boolean nests = round > 1 && !inner.isEmpty() && random.nextBoolean();
        return step(kind, nests ? step(inner.get(random.nextInt(inner.size())), null) : null);
    }

    /** A round takes about three minutes, so the full restarts end within the first third or so. */
    private boolean spares() {
        return settings.duration().compareTo(LONG_RUN) >= 0
                && round > settings.duration().dividedBy(LONG_RUN)
                && settings.faults().stream().anyMatch(kind -> kind != RESTART);
    }

    private Step step(ChaosFault kind, @Nullable Step inner) {
        List<String> candidates = new ArrayList<>(settings.names());
        Collections.shuffle(candidates, random);
        // Now and then a fault outlasts the 5 s after which nodes close silent connections.
        int holdMillis = round == 1 ? 1_200 : random.nextInt(5) == 0 ? 7_000 : 200 + random.nextInt(2_800);
        return new Step(
                kind,
                random.nextInt(3) > 0,
                List.copyOf(candidates),
                1 + random.nextInt((settings.nodes() - 1) / 2),
                random.nextInt(100),
                kind.isLasting() ? LASTING : Duration.ofMillis(holdMillis),
                spares() ? spared : null,
                inner);
    }
}
