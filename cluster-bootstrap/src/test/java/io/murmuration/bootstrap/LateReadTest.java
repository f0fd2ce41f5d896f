package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of read that misses its deadline on a single-node group reports the real cause. */
final class LateReadTest {
    private static final Duration SHORT = Duration.ofSeconds(2);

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
    void namesTheReadFunctionOrFoldThatIsInTheWay() {
        MurmurationNode node = nodes.start("n1", "n1", "-Dmurmuration.ask-timeout=2s");
        MurmurationNode remote = nodes.start("n2", "n1", "-Dmurmuration.bootstrap.storage=off");
        Map<String, Replica<Long>> replicas = new HashMap<>();
        Map<String, GroupClient> clients = new HashMap<>();
        for (String name : List.of("reading", "folding")) {
            replicas.put(name, node.start(nodes.counter(name)));
            clients.put(name, remote.client(name, LocalNodes.Change.class, LocalNodes.Question.class));
            add(clients.get(name));
        }
        CompletionStage<?> slow = replicas.get("reading").readIndexed(nodes::block, SHORT);
        replicas.get("folding").ask(new LocalNodes.Hang(), LONG);
        nodes.awaitBlocked(2);

        List<CompletionStage<?>> behindRead = reads(replicas.get("reading"), clients.get("reading"));
        List<CompletionStage<?>> behindFold = reads(replicas.get("folding"), clients.get("folding"));

        assertFails(slow, "its own function is still running");
        behindRead.forEach(read -> assertFails(read, "behind other read functions or queries"));
        behindFold.forEach(read -> assertFails(read, "while this node folded earlier commands"));
    }

    private static List<CompletionStage<?>> reads(Replica<Long> replica, GroupClient client) {
        return List.of(
                replica.read(sum -> sum),
                replica.readIndexed(sum -> sum, SHORT),
                replica.readLocal(sum -> sum),
                replica.query(new LocalNodes.Sum(), SHORT),
                client.query(new LocalNodes.Sum(), SHORT));
    }

    private static void assertFails(CompletionStage<?> read, String cause) {
        assertThat(read)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotAppliedException.class)
                .withMessageContaining(cause)
                .withMessageNotContainingAny("lags", "majority");
    }
}
