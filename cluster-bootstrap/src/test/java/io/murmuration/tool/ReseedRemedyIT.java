package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that a replica names when its results differ, on a node that has another group. */
@Tag("slow")
@Tag("parallel")
final class ReseedRemedyIT {
    /** Replicas compare every 4,096 entries. */
    private static final int MORE_THAN_ONE_ROUND = 4_200;

    private final AtomicLong bonusOfN3 = new AtomicLong();

    @Test
    void copiesAnotherStateAfterAChangedReplayAndAfterADivergence(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            Replica<Long> first = start(nodes, "n1");
            start(nodes, "n2");
            Replica<Long> third = start(nodes, "n3");
            await().atMost(LONG).until(() -> result(third.status()).featureLevel() == FeatureLevel.LATEST);
            result(first.ask(new AdminNodes.Add(1), LONG));
            result(third.read(sum -> sum));
            nodes.stop("n3");

            bonusOfN3.set(1);
            start(nodes, "n3");
            String changed = nodes.awaitFinding("n3", "gives other results");
            nodes.follow("n3", changed, "reseed").exits(0);
            nodes.follow("n3", changed, "verify").exits(0);

            IntStream.range(0, MORE_THAN_ONE_ROUND)
                    .mapToObj(n -> first.ask(new AdminNodes.Add(1), LONG))
                    .toList()
                    .forEach(AdminNodes::result);
            String diverged = nodes.awaitFinding("n3", "has diverged from the majority");
            bonusOfN3.set(0);
            nodes.follow("n3", nodes.follow("n3", diverged, "reseed").exits(0).out(), "verify")
                    .exits(0);
        }
    }

    private Replica<Long> start(AdminNodes nodes, String name) {
        AtomicLong bonus = name.equals("n3") ? bonusOfN3 : new AtomicLong();
        MurmurationNode node = nodes.start(name);
        node.start(counter("other"));
        return node.start(Group.of(
                "sums",
                StateMachine.startingFrom(0L)
                        .fold(AdminNodes.Add.class, (sum, add) -> sum + add.amount() + bonus.get())
                        .covering(AdminNodes.Add.class)));
    }
}
