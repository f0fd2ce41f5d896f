package io.murmuration.benchmarks;

import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A node of {@link OverloadBenchmark}. Its fold waits instead of computing, which leaves the processors to callers. */
final class OverloadNode {
    static final String FOLD_MICROS = "benchmark.fold-micros";
    static final String ENTITIES = "benchmark.entities";

    record Count(long value) {}

    record Add(String key) implements Command<Long> {}

    private OverloadNode() {}

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<?> group = node.start(
                    Group.of("counts", machine(node.system().settings().config())));
            int port =
                    HttpApi.of(node.system(), group).command(Add.class).bind().port();
            JvmChild.serve(request -> switch (request) {
                case "port" -> CompletableFuture.completedFuture(String.valueOf(port));
                case "term" -> group.status().thenApply(status -> String.valueOf(status.term()));
                case CounterNode.LEADER -> group.status().thenApply(status -> String.valueOf(status.leader()));
                default ->
                    group.ask(new Add(request))
                            .handle((count, failure) -> Peak.Outcome.of(failure).name());
            });
            JvmChild.ready("");
        });
    }

    private static StateMachine<?> machine(Config config) {
        long nanos = TimeUnit.MICROSECONDS.toNanos(config.getLong(FOLD_MICROS));
        return config.getBoolean(ENTITIES)
                ? Entities.startingFrom(new Count(0), Add.class, Add::key)
                        .on(Add.class, (count, add, meta) -> next(count, nanos))
                        .build()
                : StateMachine.startingFrom(new Count(0))
                        .on(Add.class, (count, add, meta) -> next(count, nanos))
                        .covering(Add.class);
    }

    private static Applied<Count, Long> next(Count count, long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return Applied.of(new Count(count.value() + 1), count.value() + 1);
    }
}
