package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IsLeaderTest {
    private LocalNodes nodes;

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void followsElectionsTransfersStopsAndTheLossOfTheQuorum() {
        Murmuration n1 = Murmuration.get(nodes.startPlain("n1", ConfigFactory.empty()));
        Replica<Long> one = n1.start(nodes.counter("sums"));
        assertThat(one.isLeader()).as("alone, without a quorum").isFalse();
        Murmuration n2 = Murmuration.get(nodes.startPlain("n2", ConfigFactory.empty()));
        Replica<Long> two = n2.start(nodes.counter("sums"));
        add(one);

        result(one.admin().transferLeadership("n1", LONG));
        await().atMost(LONG).until(() -> one.isLeader() && !two.isLeader());
        result(one.admin().transferLeadership("n2", LONG));
        await().atMost(LONG).until(() -> !one.isLeader() && two.isLeader());

        result(n2.stop("sums"));
        assertThat(two.isLeader()).as("stopped").isFalse();
        await().atMost(LONG).until(() -> !one.isLeader());
    }

    @Test
    void isFalseWhileTheReplicaIsDownAfterAFailure() {
        AtomicBoolean broken = new AtomicBoolean();
        Replica<Long> replica = nodes.start("n1", "n1")
                .start(Group.of(
                        "sums",
                        StateMachine.startingFrom(0L)
                                .fold(LocalNodes.Add.class, (sum, add) -> {
                                    if (broken.get()) {
                                        throw new IllegalStateException("planted: this fold fails");
                                    }
                                    return sum + add.amount();
                                })
                                .covering(LocalNodes.Add.class)));
        add(replica);
        await().atMost(LONG).until(replica::isLeader);

        broken.set(true);
        CompletionStage<Long> sum = replica.ask(new LocalNodes.Add(1), LONG);
        await().atMost(LONG).until(() -> result(replica.status()).role().equals("stopped") && !replica.isLeader());

        broken.set(false);
        assertThat(result(sum)).isEqualTo(2);
        await().atMost(LONG).until(replica::isLeader);
    }
}
