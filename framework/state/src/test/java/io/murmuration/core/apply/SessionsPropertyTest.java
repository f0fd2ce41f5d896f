package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Sessions.Bounds;
import io.murmuration.core.apply.Sessions.Gateway;
import io.murmuration.core.apply.Sessions.Table;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload.Proposed;
import io.murmuration.core.model.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the session table with a naive implementation of the same rules. Each failure reports its seed. */
class SessionsPropertyTest {
    private static final int STEPS = 20_000;
    private static final int LIVES = 9;

    /** A naive model of the table that uses linear searches. */
    private static final class Model {
        private final Bounds bounds;
        private final boolean forgetsBySize;
        /** Ordered by use, with the most recent last. */
        private final List<Open> open = new ArrayList<>();

        private final List<Snapshot.Gone> gone = new ArrayList<>();
        private long nowMillis;

        private Model(Bounds bounds, boolean forgetsBySize) {
            this.forgetsBySize = forgetsBySize;
            this.bounds = bounds;
        }

        private static final class Open {
            private final long number;
            private final Gateway gateway;
            private final TreeMap<Long, Outcome> outcomes = new TreeMap<>();
            private long lowest = 1;
            private long usedMillis;

            private Open(long number, Gateway gateway) {
                this.number = number;
                this.gateway = gateway;
            }
        }

        private @Nullable Open find(long session) {
            for (Open each : open) {
                if (each.number == session) {
                    open.remove(each);
                    open.add(each);
                    return each;
                }
            }
            return null;
        }

        private @Nullable Open use(long session) {
            Open used = find(session);
            if (used != null) {
                used.usedMillis = nowMillis;
            }
            return used;
        }

        private long bytes() {
            return open.stream()
                    .flatMap(each -> each.outcomes.values().stream())
                    .mapToLong(outcome -> 96 + ReplyLimits.size(outcome.reply()))
                    .sum();
        }

        private void drop() {
            Open first = open.remove(0);
            gone.add(new Snapshot.Gone(first.number, first.gateway.life(), first.gateway.node()));
            if (gone.size() > bounds.sessions()) {
                gone.remove(0);
            }
        }

        private void shrink() {
            while (open.size() > bounds.sessions()) {
                drop();
            }
            if (forgetsBySize) {
                free(this::bytes, bounds.bytes(), Model::forget);
            } else {
                free(
                        () -> open.stream()
                                .mapToLong(each -> each.outcomes.size())
                                .sum(),
                        bounds.bytes() / 256,
                        Model::forget);
                free(
                        this::bytes,
                        bounds.bytes(),
                        each -> each.outcomes.replaceAll((sequence, outcome) -> evicted(outcome)));
            }
        }

        private void free(LongSupplier used, long limit, Consumer<Open> release) {
            if (used.getAsLong() > limit) {
                for (Open each : open.subList(0, open.size() - 1)) {
                    if (used.getAsLong() > limit - limit / 8 && !each.outcomes.isEmpty()) {
                        release.accept(each);
                    }
                }
            }
        }

        private static void forget(Open session) {
            session.lowest = Math.max(session.lowest, session.outcomes.lastKey() + 1);
            session.outcomes.clear();
        }

        private static Outcome evicted(Outcome outcome) {
            return ReplyLimits.size(outcome.reply()) > ReplyLimits.size(Reply.Unencodable.EVICTED)
                    ? new Outcome(outcome.sequence(), outcome.index(), Reply.Unencodable.EVICTED)
                    : outcome;
        }

        private void at(long elapsedMillis) {
            nowMillis = elapsedMillis;
            while (!open.isEmpty()
                    && nowMillis - open.get(0).usedMillis > bounds.idle().toMillis()) {
                drop();
            }
        }

        private long open(long index, Gateway gateway) {
            for (Open each : open) {
                if (each.gateway.life().equals(gateway.life())) {
                    use(each.number);
                    return each.number;
                }
            }
            open.add(new Open(index, gateway));
            use(index);
            shrink();
            return index;
        }

        private @Nullable Outcome answered(Proposed proposed) {
            Open session = use(proposed.session());
            if (session == null) {
                return new Outcome(proposed.sequence(), 0, new Reply.SessionUnknown());
            }
            session.lowest = Math.max(
                    session.lowest, Math.max(proposed.lowest(), Math.max(proposed.sequence(), 0) - Sessions.WINDOW));
            session.outcomes.headMap(session.lowest).clear();
            return proposed.sequence() < session.lowest
                    ? new Outcome(proposed.sequence(), 0, new Reply.Forgotten())
                    : session.outcomes.get(proposed.sequence());
        }

        private void remember(long session, Outcome outcome) {
            Open holder = use(session);
            if (holder != null) {
                holder.outcomes.putIfAbsent(outcome.sequence(), outcome);
                shrink();
            }
        }

        private @Nullable Gateway gateway(long session) {
            Open holder = find(session);
            if (holder != null) {
                return holder.gateway;
            }
            return gone.stream()
                    .filter(each -> each.session() == session)
                    .map(each -> new Gateway(each.life(), each.node()))
                    .findFirst()
                    .orElse(null);
        }

        private Table table() {
            return new Table(
                    open.stream()
                            .map(each -> new Snapshot.Session(
                                    each.number,
                                    each.gateway.life(),
                                    each.gateway.node(),
                                    each.lowest,
                                    each.usedMillis,
                                    List.copyOf(each.outcomes.values())))
                            .toList(),
                    gone);
        }
    }

    private static Gateway gateway(int number) {
        return new Gateway(new UUID(0, number), "n" + number);
    }

    private static Proposed command(long session, long[] highest, Random random) {
        int of = (int) (session % highest.length);
        long sequence = highest[of] + 1;
        if (random.nextInt(5) == 0) {
            sequence -= random.nextInt(40);
        } else if (random.nextInt(400) == 0) {
            sequence += random.nextInt(2 * Sessions.WINDOW);
        }
        highest[of] = Math.max(highest[of], sequence);
        long lowest = random.nextInt(3) == 0 ? sequence - random.nextInt(50) : 1;
        return new Proposed(session, sequence, lowest, new Encoded(1, "", new byte[0]));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    @DisplayName("the table equals its model after each step, and so does one that goes on from a snapshot")
    void matchesItsModelAlsoAfterASnapshotRestore(long seed) {
        Random random = new Random(seed);
        Bounds bounds = new Bounds(1 + random.nextInt(LIVES), 500 + random.nextInt(40_000), Duration.ofMillis(300));
        boolean forgetsBySize = seed % 2 == 0;
        Model model = new Model(bounds, forgetsBySize);
        Sessions first = new Sessions(bounds);
        Sessions restored = new Sessions(bounds);
        long[] highest = new long[LIVES];
        List<Long> numbers = new ArrayList<>(List.of(1L));
        long elapsed = 0;

        for (int index = 1; index <= STEPS; index++) {
            // Time does not advance for most entries, and occasionally jumps beyond a session's idle limit.
            elapsed += random.nextInt(4) == 0 ? random.nextInt(random.nextInt(50) == 0 ? 400 : 30) : 0;
            first.forgetBySize(forgetsBySize);
            restored.forgetBySize(forgetsBySize);
            model.at(elapsed);
            first.at(new LogTime(0, elapsed));
            restored.at(new LogTime(0, elapsed));

            long session = numbers.get(Math.max(0, numbers.size() - 1 - random.nextInt(LIVES + 2)));
            int action = random.nextInt(20);
            if (action == 0) {
                Gateway gateway = gateway(random.nextInt(LIVES));
                long number = model.open(index, gateway);
                assertThat(List.of(first.open(index, gateway), restored.open(index, gateway)))
                        .as("seed %s, index %s", seed, index)
                        .containsOnly(number);
                numbers.remove(number);
                numbers.add(number);
            } else if (action == 1) {
                Gateway gateway = model.gateway(session);
                assertThat(first.gateway(session))
                        .as("seed %s, index %s", seed, index)
                        .isEqualTo(gateway);
                assertThat(restored.gateway(session))
                        .as("seed %s, index %s", seed, index)
                        .isEqualTo(gateway);
            } else {
                Proposed proposed = command(session, highest, random);
                Outcome answered = model.answered(proposed);
                assertThat(first.answered(proposed))
                        .as("seed %s, index %s", seed, index)
                        .isEqualTo(answered);
                assertThat(restored.answered(proposed))
                        .as("seed %s, index %s", seed, index)
                        .isEqualTo(answered);
                if (answered == null) {
                    Outcome outcome = new Outcome(
                            proposed.sequence(),
                            index,
                            new Reply.Replied(new Encoded(1, "", new byte[random.nextInt(forgetsBySize ? 100 : 320)])));
                    model.remember(session, outcome);
                    first.remember(session, outcome);
                    restored.remember(session, outcome);
                }
            }

            assertThat(List.of(first.bytes(), restored.bytes()))
                    .as("seed %s, index %s", seed, index)
                    .containsOnly(model.bytes());
            if (random.nextInt(50) == 0) {
                Table table = model.table();
                assertThat(first.table()).as("seed %s, index %s", seed, index).isEqualTo(table);
                assertThat(restored.table())
                        .as("seed %s, index %s", seed, index)
                        .isEqualTo(table);
                restored = new Sessions(bounds, table, elapsed);
            }
        }
    }
}
