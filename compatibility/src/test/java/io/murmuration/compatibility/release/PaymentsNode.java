package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.JvmChild;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A child JVM that counts payments over HTTP, on any build since 0.3.0. It reports its ports when it is ready. */
final class PaymentsNode {
    sealed interface Change {}

    record Pay(boolean covered) implements Change, Command<Long>, Rejects<Uncovered> {}

    sealed interface Question {}

    record Count() implements Question, Query<Long> {}

    record Uncovered(long count) {}

    private static final StateMachine<Long> MACHINE = StateMachine.startingFrom(0L)
            .on(
                    Pay.class,
                    (count, pay, meta) -> pay.covered()
                            ? Applied.of(count + 1, count)
                            : Applied.rejectedWith(count + 1, new Uncovered(count)))
            .answering(Count.class, (count, query) -> count)
            .covering(Change.class, Question.class);

    private PaymentsNode() {}

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            List<GroupClient> clients = node.system()
                            .settings()
                            .config()
                            .getString("murmuration.node")
                            .startsWith("c")
                    ? List.of(node.client("group", Change.class, Question.class))
                    : List.of(
                            node.start(Group.of("group", MACHINE)),
                            node.start(ShardedGroup.of(
                                    "service", MACHINE, Change.class, pay -> "all", ShardSettings.ofShards(1))));
            JvmChild.serve(request -> CompletableFuture.supplyAsync(
                    () -> Murmuration.get(node.system()).replicas().stream()
                            .map(replica -> answer(replica, request))
                            .collect(Collectors.joining(" ")),
                    task -> new Thread(task).start()));
            JvmChild.ready(clients.stream()
                    .map(client -> String.valueOf(HttpApi.of(node.system(), client)
                            .command(Pay.class)
                            .bind()
                            .port()))
                    .collect(Collectors.joining(" ")));
        });
    }

    /** Transfers the leadership to a node, and returns the feature level. */
    private static String answer(Replica<?> replica, String leader) {
        return replica.admin()
                .transferLeadership(leader, FixtureNode.TIMEOUT)
                .thenCompose(done -> replica.status())
                .thenApply(status -> String.valueOf(status.featureLevel()))
                .toCompletableFuture()
                .join();
    }
}
