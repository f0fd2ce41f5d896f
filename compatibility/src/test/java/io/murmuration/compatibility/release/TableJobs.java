package io.murmuration.compatibility.release;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * {@link Jobs} as a sharded service in which each step puts an indexed row and publishes an event. The step
 * {@code SENT} is the answer to a request to another kind. Each worker has a partition, and calls another entity in it
 * for the step {@code START}. That entity is so large that its changes are logged as deltas.
 */
record TableJobs(GroupClient client, FeedConsumer<Jobs.Finish> consumer) implements JobsNode.Target {
    static final String SERVICE = "sharded-tables";
    static final int SHARDS = 2;

    /** The system property of a release that has other replies and row keys, but the same machine version. */
    static final String CHANGED = "jobs.changed";

    /** How the replies of that release begin. */
    static final String CHANGED_REPLY = "00000000-0000-0000-";

    private static final boolean IS_CHANGED = Boolean.getBoolean(CHANGED);
    private static final int WORKERS = 16;
    private static final Table<Jobs.Finish> DONE = Table.of("done", Jobs.Finish.class);
    private static final Index<Jobs.Finish, Jobs.Step> BY_STEP = DONE.index("step", Jobs.Finish::step);

    /** Only a called entity has terms, which end with its last job. */
    record Worker(String terms) {}

    record Permit(int requests) {}

    /** Replies how often it was applied. */
    record Approve(int job) implements Command<Integer> {}

    record WithStep(Jobs.Step step, Optional<String> next) implements Query<RowPage<Jobs.Finish>> {}

    static JobsNode.Target startOn(MurmurationNode node) {
        GroupClient service = node.start(ShardedGroup.of(SERVICE, machine(), ShardSettings.ofShards(SHARDS))
                .handling(Jobs.Work.class, (work, delivery) -> Jobs.perform(work)));
        return new TableJobs(service, new FeedConsumer<>(Feed.of(service, Jobs.Finish.class), node));
    }

    @Override
    public CompletionStage<?> start(int job) {
        return client.ask("job-" + job, new Jobs.Start(job), JobsNode.TIMEOUT);
    }

    /** Reads the index. */
    @Override
    public CompletionStage<?> done(Jobs.Step step) {
        return doneFrom(step, Optional.empty());
    }

    private CompletionStage<String> doneFrom(Jobs.Step step, Optional<String> position) {
        return client.query(new WithStep(step, position), JobsNode.TIMEOUT)
                .thenCompose(page -> page.next().isEmpty()
                        ? CompletableFuture.completedFuture(page.values().toString())
                        : doneFrom(step, page.next()).thenApply(rest -> page.values() + rest));
    }

    /** Lists the events after each shard's offset, as their shard, offset, step and job. */
    CompletionStage<String> events(List<String> offsets) {
        return CompletableFuture.supplyAsync(
                () -> consumer.after(offsets::get).stream()
                        .map(event -> event.shard() + " " + event.offset() + " "
                                + event.value().step() + " " + event.value().job())
                        .collect(Collectors.joining(JobsNode.SEPARATOR)),
                task -> new Thread(task).start());
    }

    private static StateMachine<Entities<Worker>> machine() {
        EntityBuilder<Permit> permits = Entities.startingFrom(
                        new Permit(0), Approve.class, approve -> "p" + approve.job)
                .on(
                        Approve.class,
                        (permit, approve, meta) -> Applied.of(new Permit(permit.requests + 1), permit.requests + 1));
        return Entities.startingFrom(new Worker(""), Jobs.Change.class, TableJobs::workerOf)
                .partitionedAt('/')
                .calling(Jobs.Finish.class)
                .table(DONE)
                .index(BY_STEP)
                .onRows(Jobs.Start.class, TableJobs::begin)
                .onRows(Jobs.Finish.class, TableJobs::finish)
                .onAnswer(
                        Approve.class,
                        (worker, rows, approve, answer, meta) -> Objects.equals(answer.reply(), 1)
                                ? note(Applied.of(worker), rows, new Jobs.Finish(approve.job, Jobs.Step.SENT), meta)
                                : Applied.of(worker))
                .pagingRows(
                        WithStep.class, query -> BY_STEP.is(query.step).continuingAt(query.next), (page, query) -> page)
                .emitting(Jobs.Work.class)
                .kind("permits", permits)
                .publishing(Jobs.Finish.class, Duration.ofDays(1), 64 << 20)
                .build();
    }

    /** The request waits behind the effect, so that some are pending at every restart. */
    private static Applied<Worker, UUID> begin(Worker worker, Rows rows, Jobs.Start start, Meta meta) {
        UUID reply = IS_CHANGED ? new UUID(0, meta.index()) : meta.id();
        rows.call(new Jobs.Finish(start.job(), Jobs.Step.START));
        return Applied.of(worker, reply)
                .schedule("timer-" + meta.index(), Jobs.DELAY, new Jobs.Finish(start.job(), Jobs.Step.TIMER))
                .emit(start.key(), new Jobs.Work(start.job()))
                .request(start.key(), new Approve(start.job()));
    }

    private static Applied<Worker, Void> finish(Worker worker, Rows rows, Jobs.Finish finish, Meta meta) {
        Worker next = isCalled(finish) ? new Worker("terms ".repeat(1_000) + finish.job()) : worker;
        return note(Applied.of(next), rows, finish, meta);
    }

    private static boolean isCalled(Jobs.Change change) {
        return change instanceof Jobs.Finish finish && finish.step() == Jobs.Step.START;
    }

    private static <R> Applied<Worker, R> note(Applied<Worker, R> result, Rows rows, Jobs.Finish step, Meta meta) {
        rows.put(DONE, (IS_CHANGED ? "changed-" : "") + meta.index(), step);
        return result.publish(step);
    }

    private static String workerOf(Jobs.Change change) {
        int job = change instanceof Jobs.Finish finish ? finish.job() : ((Jobs.Start) change).job();
        return "w" + job % WORKERS + (isCalled(change) ? "/called" : "");
    }
}
