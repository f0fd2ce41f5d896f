package io.murmuration.http;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The job queue of the guide. */
record JobQueue(List<Job> jobs) {
    record Job(long id, String payload) {}

    record Full(int capacity) {}

    sealed interface Change {}

    record Submit(String payload) implements Change, Command<Long>, Rejects<Full> {}

    record Take() implements Change, Command<Optional<Job>> {}

    record Length() implements Query<Integer> {}

    static StateMachine<JobQueue> machine() {
        return StateMachine.startingFrom(new JobQueue(List.of()))
                .on(Submit.class, (queue, submit, meta) -> queue.add(new Job(meta.index(), submit.payload())))
                .on(Take.class, (queue, take, meta) -> queue.take())
                .answering(Length.class, (queue, length) -> queue.jobs().size())
                .rejectingOnException()
                .covering(Change.class, Length.class);
    }

    private Applied<JobQueue, Long> add(Job job) {
        List<Job> longer = Stream.concat(jobs.stream(), Stream.of(job)).toList();
        return longer.size() > 100
                ? Applied.rejectedWith(this, new Full(100))
                : Applied.of(new JobQueue(longer), job.id());
    }

    private Applied<JobQueue, Optional<Job>> take() {
        List<Job> rest = jobs.stream().skip(1).toList();
        return Applied.of(new JobQueue(rest), jobs.stream().findFirst());
    }

    static HttpServer serve(MurmurationNode node) {
        // sample serve begins
        Replica<JobQueue> jobs = node.start(Group.of("jobs", JobQueue.machine()));
        HttpServer server = HttpApi.of(node.system(), jobs)
                .command(Submit.class)
                .query(Length.class)
                .commandWhen(Take.class, take -> new Length(), length -> length > 0)
                .bind();
        // sample serve ends
        return server;
    }
}
