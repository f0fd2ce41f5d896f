package io.murmuration.actor.driver;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.AttemptLimit;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.TestCodec;
import io.murmuration.core.apply.leader.LeaderPort.Attempt;
import io.murmuration.core.apply.leader.LeaderPort.InvalidResult;
import io.murmuration.core.apply.leader.LeaderPort.ResultRefused;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

/** What a handler's exception or stage means for its attempt. */
@SuppressWarnings("FutureReturnValueIgnored") // nests futures on purpose
class EffectRunnerTest {
    private static final TestCodec CODEC = new TestCodec();

    record Mail(String text) implements Serializable {}

    record Note(String text) implements Command<Long>, Serializable {}

    private final IOException down = new IOException("down");
    private EffectRunner runner;
    private boolean performed;

    private Attempt attempt(int number) {
        ManagedState.Effect effect =
                new ManagedState.Effect("k", new UUID(1, 2), 3, 4, CODEC.encode(new Mail("hello")));
        return new Attempt(7, new UUID(5, 6), effect, number, 0, "it timed out", performed);
    }

    private CompletableFuture<MachineMessage> run(int number, EffectHandler<Mail> handler) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .emitting(Mail.class)
                .fold(Note.class, (count, note) -> count + 1)
                .covering(Note.class);
        CompletableFuture<MachineMessage> outcome = new CompletableFuture<>();
        runner = new EffectRunner(Group.of("g", machine).handling(Mail.class, handler), CODEC, 1 << 16, Runnable::run);
        runner.start(attempt(number), outcome::complete);
        return outcome;
    }

    private static MachineMessage delivered(String note) {
        return new MachineMessage.Delivered(7, note == null ? null : CODEC.encode(new Note(note)));
    }

    private static String errorOf(CompletableFuture<MachineMessage> outcome) {
        return ((MachineMessage.NotDelivered)
                        outcome.orTimeout(20, TimeUnit.SECONDS).join())
                .error();
    }

    @Test
    void anyErrorFailsTheAttemptAtOnce() {
        for (Error error : List.of(new ServiceConfigurationError("a"), new OutOfMemoryError("b"), new Error("c"))) {
            CompletableFuture<MachineMessage> outcome = run(1, (mail, delivery) -> {
                throw error;
            });

            assertThat(outcome).isDone();
            assertThat(errorOf(outcome)).isEqualTo(error.toString());
        }
    }

    @Test
    void aNestedStageOrFutureThatFailsIsRetried() {
        FutureTask<Object> task = new FutureTask<>(() -> {
            throw down;
        });
        task.run();

        for (Object inner : List.of(
                failedFuture(down),
                completedFuture(CompletableFuture.failedStage(down)),
                task,
                scala.concurrent.Future$.MODULE$.failed(down))) {
            assertThat(errorOf(run(1, (mail, delivery) -> completedFuture(inner))))
                    .isEqualTo(down.toString());
        }
    }

    @Test
    void theInnermostValueIsTheResult() throws Exception {
        FutureTask<Object> task = new FutureTask<>(() -> completedFuture(new Note("sent")));

        CompletableFuture<MachineMessage> outcome = run(1, (mail, delivery) -> completedFuture(task));
        assertThat(outcome).isNotDone();
        task.run();

        assertThat(outcome.get(30, TimeUnit.SECONDS)).isEqualTo(delivered("sent"));
    }

    @Test
    void nullAndDoneCompleteAnEffectWithoutAResult() {
        assertThat(run(1, (mail, delivery) -> completedFuture(null))).isCompletedWithValue(delivered(null));
        assertThat(run(1, (mail, delivery) -> completedFuture(Done.done()))).isCompletedWithValue(delivered(null));
    }

    @Test
    void anyOtherValueIsInvalidAndNeverGivenUp() {
        AttemptLimit<Mail> limit = new AttemptLimit<>(1, (mail, error) -> new Note("not sent"));
        for (Object value : List.of(
                "secret",
                false,
                503,
                new Mail("secret"),
                Optional.empty(),
                Optional.of(new Note("secret")),
                List.of(new Note("secret")),
                List.of(failedFuture(down)),
                down)) {
            EffectHandler<Mail> direct = (mail, delivery) -> completedFuture(value);
            EffectHandler<Mail> nested = (mail, delivery) -> completedFuture(completedFuture(value));

            for (EffectHandler<Mail> handler : List.of(direct, nested, limit.on(direct))) {
                assertThat(run(1, handler).join()).isInstanceOfSatisfying(MachineMessage.NotDelivered.class, ended -> {
                    assertThat(ended.cause()).isInstanceOf(InvalidResult.class);
                    assertThat(ended.error())
                            .contains(value.getClass().getName())
                            .doesNotContain("secret");
                });
            }
        }
    }

    @Test
    void aStageThatContainsItselfFails() {
        CompletableFuture<Object> cycle = new CompletableFuture<>();
        cycle.complete(cycle);

        assertThat(errorOf(run(1, (mail, delivery) -> cycle))).contains("nested more than 64");
    }

    @Test
    void abandoningAnAttemptCancelsTheInnerStage() {
        CompletableFuture<Object> inner = new CompletableFuture<>();
        CompletableFuture<MachineMessage> outcome = run(1, (mail, delivery) -> completedFuture(inner));

        runner.abandon(attempt(1));

        assertThat(inner).isCancelled();
        assertThat(outcome).isNotDone();
    }

    private static MachineMessage givenUp(String note) {
        return new MachineMessage.Delivered(7, CODEC.encode(new Note(note)), null, true);
    }

    @Test
    void theLastAttemptEndsWithTheCommandOfTheLimit() {
        AttemptLimit<Mail> limit = new AttemptLimit<>(2, (mail, error) -> new Note(mail.text() + ", " + error));
        EffectHandler<Mail> failing = limit.on((mail, delivery) -> failedFuture(down));
        EffectHandler<Mail> working = limit.on((mail, delivery) -> completedFuture(null));

        assertThat(errorOf(run(1, failing))).isEqualTo(down.toString());
        assertThat(run(2, failing)).isCompletedWithValue(givenUp("hello, " + down));
        assertThat(run(2, working)).isCompletedWithValue(delivered(null));
        assertThat(run(3, working)).isCompletedWithValue(givenUp("hello, it timed out"));
    }

    @Test
    void anEffectWhoseResultCannotBeLoggedIsNeverGivenUp() {
        EffectHandler<Mail> verbose = new AttemptLimit<Mail>(1, (mail, error) -> new Note("not sent"))
                .on((mail, delivery) -> completedFuture(new Note("x".repeat(1 << 17))));

        assertThat(((MachineMessage.NotDelivered) run(1, verbose).join()).cause())
                .isInstanceOf(ResultRefused.class);
        performed = true;

        assertThat(errorOf(run(2, verbose))).contains("command-bytes-max");
    }

    @Test
    void aLimitWithoutACommandLosesNoEffect() {
        AttemptLimit<Mail> limit = new AttemptLimit<>(1, (mail, error) -> null);

        assertThat(errorOf(run(1, limit.on((mail, delivery) -> failedFuture(down)))))
                .contains("returned null");
    }
}
