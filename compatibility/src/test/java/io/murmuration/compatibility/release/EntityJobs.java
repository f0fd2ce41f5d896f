package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** {@link Jobs} as entities, in one group or sharded, started over HTTP. */
record EntityJobs(GroupClient client, URI server) implements JobsNode.Target {
    static final String GROUP = "plain-entities";
    static final String SERVICE = "sharded-entities";
    static final int SHARDS = 2;

    /** Enough that entities stay small, or each job would cost more than the one before. */
    private static final int ENTITIES = 512;

    record DoneBy(String entity, Jobs.Step step) implements Query<List<Integer>> {}

    static List<JobsNode.Target> startOn(MurmurationNode node) {
        GroupClient group = node.start(
                Group.of(GROUP, machine()).handling(Jobs.Work.class, (work, delivery) -> Jobs.perform(work)));
        GroupClient service = node.start(ShardedGroup.of(SERVICE, machine(), ShardSettings.ofShards(SHARDS))
                .handling(Jobs.Work.class, (work, delivery) -> Jobs.perform(work)));
        return Stream.of(group, service)
                .<JobsNode.Target>map(client -> new EntityJobs(
                        client,
                        HttpApi.of(node.system(), client)
                                .command(Jobs.Start.class)
                                .bind()
                                .uri()))
                .toList();
    }

    /** Every other job has its key in quotes. */
    @Override
    public CompletionStage<?> start(int job) {
        String key = job % 2 == 0 ? "job-" + job : "\"job-" + job + "\"";
        return Requests.send(
                        Requests.post(server, "/start", "{\"job\":" + job + "}").header("Idempotency-Key", key))
                .thenApply(response -> {
                    if (response.statusCode() != 200) {
                        throw new IllegalStateException("HTTP " + response.statusCode() + " " + response.body());
                    }
                    return response.body();
                });
    }

    @Override
    public CompletionStage<?> done(Jobs.Step step) {
        return JobsNode.joined(
                IntStream.range(0, ENTITIES).mapToObj(entity -> client.query(new DoneBy("e" + entity, step))));
    }

    private static StateMachine<Entities<Jobs>> machine() {
        return Entities.startingFrom(new Jobs(TreePMap.empty()), Jobs.Change.class, EntityJobs::entityOf)
                .on(Jobs.Start.class, (jobs, start, meta) -> jobs.start(start, meta, true))
                .on(Jobs.Finish.class, (jobs, finish, meta) -> Applied.of(jobs.plus(meta.index(), finish)))
                .answering(DoneBy.class, DoneBy::entity, (jobs, query) -> jobs.withStep(query.step))
                .emitting(Jobs.Work.class)
                .emitting(Jobs.Finish.class)
                .build(DoneBy.class);
    }

    /** Only the sent command goes to another entity than the job's. */
    private static String entityOf(Jobs.Change change) {
        int number = change instanceof Jobs.Finish finish
                ? finish.job() + (finish.step() == Jobs.Step.SENT ? 1 : 0)
                : ((Jobs.Start) change).job();
        return "e" + number % ENTITIES;
    }
}
