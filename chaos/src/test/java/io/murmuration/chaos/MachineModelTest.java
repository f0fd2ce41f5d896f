package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.ProductionCodec;
import io.murmuration.testkit.history.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineModelTest {
    /** Replies whether the sum is even, so that neither commands nor replies identify a call. */
    record Add(int amount) implements Command<Boolean> {}

    private static final StateMachine<Long> MACHINE = StateMachine.startingFrom(0L)
            .on(Add.class, (sum, add, meta) -> Applied.of(sum + add.amount(), (sum + add.amount()) % 2 == 0))
            .covering(Add.class);
    private static final Values VALUES = new Values(ProductionCodec.of(MACHINE));

    private final List<Call> calls = new ArrayList<>();
    private final List<AppliedEntry> log = new ArrayList<>();
    private long sum;

    /** Applies a command at the next index, and returns its node's answer. */
    private String apply(int amount) {
        sum += amount;
        Meta meta = new Meta(log.size() + 1, 1, Instant.EPOCH, Duration.ZERO);
        Add add = new Add(amount);
        log.add(new AppliedEntry(meta, VALUES.encode(add), VALUES.digest(add), VALUES.digest(sum % 2 == 0)));
        return "ok 0 " + VALUES.digest(sum % 2 == 0) + " reply";
    }

    private void ask(int amount, long from, long to, String answer) {
        call(VALUES.digest(new Add(amount)), from, to, answer);
    }

    private void read(long from, long to, long index, long seen) {
        call("", from, to, "ok " + index + " " + VALUES.digestOfState(seen) + " " + seen);
    }

    private void call(String identity, long from, long to, String answer) {
        calls.add(new Call("n1", identity, "Add", from, from, null, 0, "", "").completed(answer, to));
    }

    private Verdict check() {
        return new MachineModel<>(MACHINE, VALUES).check(calls, log).verdict();
    }

    private void assertViolated(String text) {
        Verdict verdict = check();
        assertThat(verdict.kind()).isEqualTo(Verdict.Kind.VIOLATED);
        assertThat(verdict.explanation()).contains(text);
    }

    @Test
    void acceptsValidHistoriesOfEqualCommandsWithUnknownOutcomes() {
        for (int seed = 0; seed < 50; seed++) {
            calls.clear();
            log.clear();
            sum = 0;
            Random random = new Random(seed);
            apply(7); // as a timer would
            for (long now = 1_000; now < 4_000; now += 10) {
                long from = now - random.nextInt(random.nextBoolean() ? 10 : 300);
                long to = now + random.nextInt(random.nextBoolean() ? 10 : 300);
                int amount = 1 + random.nextInt(2);
                switch (random.nextInt(8)) {
                    case 0 -> ask(amount, from, to, "fail refused");
                    case 1 -> ask(amount, from, to, "unknown lost");
                    case 2 -> ask(amount, from, from, "unknown " + apply(amount));
                    case 3, 4 -> read(from, to, log.size(), sum);
                    default -> ask(amount, from, to, apply(amount));
                }
            }

            Verdict verdict = check();
            assertThat(verdict.kind()).as("seed %d: %s", seed, verdict).isEqualTo(Verdict.Kind.LINEARIZABLE);
        }
    }

    @Test
    void checksTheRepliesAndTheNumberOfEntities() {
        StateMachine<Entities<Long>> entities = Entities.startingFrom(0L, Add.class, add -> "k" + add.amount())
                .on(Add.class, (value, add, meta) -> Applied.of(value + add.amount(), (value + add.amount()) % 2 == 0))
                .build();
        Entities<Long> one = entities.apply(
                        entities.initial(), new Add(1), new Meta(1, 1, Instant.EPOCH, Duration.ZERO))
                .state();
        ask(1, 0, 1, apply(1));
        call("", 2, 3, "ok 1 " + VALUES.digestOfState(one) + " one");
        assertThat(new MachineModel<>(entities, VALUES)
                        .check(calls, log)
                        .verdict()
                        .kind())
                .isEqualTo(Verdict.Kind.LINEARIZABLE);

        call("", 4, 5, "ok 1 " + VALUES.digestOfState(entities.initial()) + " none");

        assertThat(new MachineModel<>(entities, VALUES)
                        .check(calls, log)
                        .verdict()
                        .kind())
                .isEqualTo(Verdict.Kind.VIOLATED);
    }

    @Test
    void findsAStaleRead() {
        ask(1, 0, 1, apply(1));
        ask(2, 2, 3, apply(2));
        read(4, 5, 1, 1);

        assertViolated("Stale read");
    }

    @Test
    void findsAStateThatTheLogDoesNotGive() {
        ask(1, 0, 1, apply(1));
        read(2, 3, 1, 5);

        assertViolated("Wrong answer");
    }

    @Test
    void findsAWrongReply() {
        apply(1);
        ask(1, 0, 1, "ok 0 " + VALUES.digest(true) + " true");

        assertViolated("Wrong answer");
    }

    @Test
    void findsACommandThatWasAppliedTwice() {
        apply(1);
        ask(1, 0, 1, apply(1));

        assertViolated("Double effect");
    }

    @Test
    void findsARefusedCommandThatWasApplied() {
        ask(1, 0, 1, "fail " + apply(1));

        assertViolated("reported as failed");
    }

    @Test
    void findsALostWrite() {
        ask(1, 0, 1, apply(1));
        log.clear();

        assertViolated("Lost write");
    }

    @Test
    void mergesTheLogsOfAllProcessesAndFindsWhereTheyDiffer(@TempDir Path directory) throws IOException {
        apply(1);
        apply(2);
        AppliedEntry second = log.get(1);
        Files.writeString(directory.resolve("n1.1"), log.get(0).line() + "2 1 19");
        Files.writeString(directory.resolve("n2.1"), second.line());
        Files.writeString(
                directory.resolve("n3.1"),
                new AppliedEntry(second.meta(), second.command(), second.identity(), "0").line());
        List<String> violations = new ArrayList<>();

        assertThat(AppliedEntry.merge(directory, VALUES, violations::add)).isEqualTo(log);
        assertThat(violations).singleElement().asString().contains("differ at index 2", "n3.1", "Add[amount=2]");
    }
}
