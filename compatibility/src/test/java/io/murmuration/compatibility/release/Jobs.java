package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.pcollections.TreePMap;

/**
 * A state machine in which each job sets a timer, emits an effect and, in a sharded service, sends a command.
 *
 * @param done each step that was applied, by log index
 */
record Jobs(TreePMap<Long, Finish> done) {
    static final String GROUP = "plain";
    static final String SERVICE = "sharded";
    static final int SHARDS = 3;

    /** How long timers and effects are pending. */
    static final Duration DELAY = Duration.ofSeconds(1);

    enum Step {
        START,
        TIMER,
        EFFECT,
        SENT
    }

    sealed interface Change {
        String key();
    }

    /** Replies with an id that a second application would not repeat. */
    record Start(int job) implements Change, Command<UUID> {
        @Override
        public String key() {
            return "job-" + job;
        }
    }

    /** Its key differs from the job's, so that it is mostly sent to another shard. */
    record Finish(int job, Step step) implements Change, Command<Void> {
        @Override
        public String key() {
            return "target-" + job;
        }
    }

    record Work(int job) {}

    /** Returns a job once for each time that the step was applied for it. */
    record Done(Step step) implements Query<List<Integer>> {}

    static Group<Jobs> group() {
        return Group.of(GROUP, machine(false)).handling(Work.class, (work, delivery) -> perform(work));
    }

    static ShardedGroup<Jobs> service() {
        return ShardedGroup.of(SERVICE, machine(true), Change.class, Change::key, new ShardSettings(SHARDS, 3))
                .handling(Work.class, (work, delivery) -> perform(work));
    }

    private static StateMachine<Jobs> machine(boolean sends) {
        StateMachine.Builder<Jobs> builder =
                StateMachine.startingFrom(new Jobs(TreePMap.empty())).emitting(Work.class);
        return (sends ? builder.emitting(Finish.class) : builder)
                .on(Start.class, (jobs, start, meta) -> jobs.start(start, meta, sends))
                .on(Finish.class, (jobs, finish, meta) -> Applied.of(jobs.plus(meta.index(), finish)))
                .answering(Done.class, (jobs, query) -> jobs.withStep(query.step))
                .covering(Change.class, Done.class);
    }

    Applied<Jobs, UUID> start(Start start, Meta meta, boolean sends) {
        Applied<Jobs, UUID> started = Applied.of(plus(meta.index(), new Finish(start.job, Step.START)), meta.id())
                .schedule("timer-" + meta.index(), DELAY, new Finish(start.job, Step.TIMER))
                .emit("work-" + start.job, new Work(start.job));
        return sends ? started.emit("sent-" + start.job, new Finish(start.job, Step.SENT)) : started;
    }

    List<Integer> withStep(Step step) {
        return done.values().stream()
                .filter(finish -> finish.step == step)
                .map(Finish::job)
                .toList();
    }

    static CompletionStage<Finish> perform(Work work) {
        return new CompletableFuture<Finish>()
                .completeOnTimeout(new Finish(work.job, Step.EFFECT), DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }

    Jobs plus(long index, Finish finish) {
        return new Jobs(done.plus(index, finish));
    }
}
