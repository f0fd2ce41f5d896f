package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.client.PendingCommand.Batch;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the backlog and in-flight commands of {@link CommandTracker} with a simple tree-based model. */
class CommandBacklogTest {
    private static final int RETRY_AFTER = 400;

    private final CommandBacklog backlog = new CommandBacklog();
    private final SendWindow inFlight = new SendWindow(1_000_000_000, Crowd.NONE);
    private final TreeMap<Long, PendingCommand> all = new TreeMap<>();
    private final TreeMap<Long, PendingCommand> unsent = new TreeMap<>();
    private final TreeMap<Request, PendingCommand> deadlines = new TreeMap<>(Request.BY_DEADLINE);
    private long lastNumber;
    private long nextSequence = 1;
    private long nextBatch = 1;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void matchesATreeMapModel(int seed) {
        Random random = new Random(seed);

        for (int now = 0; now < 20_000; now++) {
            step(random, now);

            assertThat(backlog.size()).as("seed %d, step %d", seed, now).isEqualTo(all.size());
            assertThat(backlog.isEmpty()).isEqualTo(all.isEmpty());
            assertThat(backlog.lowestOr(nextSequence)).isEqualTo(all.isEmpty() ? nextSequence : all.firstKey());
            assertThat(backlog.oldest())
                    .isSameAs(all.isEmpty() ? null : all.firstEntry().getValue());
            assertThat(backlog.bytes())
                    .isEqualTo(all.values().stream()
                            .mapToLong(command -> command.command.size())
                            .sum());
            assertThat(backlog.nextToExpire())
                    .isSameAs(
                            deadlines.isEmpty() ? null : deadlines.firstEntry().getValue());
            assertThat(backlog.anySent()).isEqualTo(all.values().stream().anyMatch(command -> command.session != 0));
            assertThat(unsent()).as("seed %d, step %d", seed, now).isEqualTo(List.copyOf(unsent.values()));
            long sequence = Math.max(0, nextSequence - random.nextInt(3_300));
            assertThat(backlog.bySequence(sequence)).isSameAs(all.get(sequence));
            assertThat(inFlight.retryAt() == Deadline.NEVER).isEqualTo(all.size() == unsent.size());
        }
    }

    private void step(Random random, long now) {
        int dice = random.nextInt(100);
        if (dice < 60) {
            for (int i = random.nextInt(8);
                    i > 0 && nextSequence - backlog.lowestOr(nextSequence) <= 3 * CommandTracker.WINDOW;
                    i--) {
                long timeout = random.nextInt(10) == 0 ? random.nextInt(2_000) : 1_000;
                add(new PendingCommand(
                        new Request(++lastNumber, now, now + timeout),
                        Driver.commandOf(random.nextInt(100)),
                        nextSequence++));
            }
        } else if (dice < 75) {
            List<PendingCommand> some =
                    unsent().stream().limit(1 + random.nextInt(64)).toList();
            if (!some.isEmpty()) {
                inFlight.sent(new Batch(nextBatch++, now, RETRY_AFTER), some);
                for (PendingCommand command : some) {
                    command.session = 1;
                    unsent.remove(command.sequence);
                }
            }
        } else if (dice < 80) {
            // Some of the commands in flight are rejected.
            List<PendingCommand> refused = all.values().stream()
                    .filter(command -> command.batch != null && random.nextInt(8) == 0)
                    .toList();
            for (PendingCommand command : refused) {
                inFlight.release(command);
                sendAgain(command);
            }
        } else if (dice < 98) {
            // Mostly the first ones, as a leader answers.
            List<PendingCommand> open = new ArrayList<>(all.values());
            int from = random.nextInt(20) == 0 && !open.isEmpty() ? random.nextInt(open.size()) : 0;
            open.stream().skip(from).limit(random.nextInt(32)).forEach(this::remove);
        } else if (random.nextInt(4) == 0) {
            inFlight.releaseAll();
            backlog.sendAllAgain();
            unsent.putAll(all);
        } else if (random.nextInt(10) == 0) {
            assertThat(backlog.removeAll()).isEqualTo(List.copyOf(all.values()));
            inFlight.releaseAll();
            all.clear();
            unsent.clear();
            deadlines.clear();
            nextSequence = 1;
        }
        inFlight.overdue(now).forEach(this::sendAgain);
    }

    private void sendAgain(PendingCommand command) {
        backlog.sendAgain(command);
        unsent.put(command.sequence, command);
    }

    private void add(PendingCommand command) {
        backlog.add(command);
        all.put(command.sequence, command);
        unsent.put(command.sequence, command);
        deadlines.put(command.request, command);
    }

    private void remove(PendingCommand command) {
        inFlight.release(command);
        backlog.remove(command);
        all.remove(command.sequence);
        unsent.remove(command.sequence);
        deadlines.remove(command.request);
    }

    private List<PendingCommand> unsent() {
        List<PendingCommand> waiting = new ArrayList<>();
        for (@Nullable PendingCommand next = backlog.firstUnsent(); next != null; next = backlog.unsentAfter(next)) {
            waiting.add(next);
        }
        return waiting;
    }
}
