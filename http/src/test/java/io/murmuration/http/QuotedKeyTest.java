package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QuotedKeyTest {
    private int port;

    @Test
    void aKeyIsTheSameWithAndWithoutQuotes(@TempDir Path data) throws IOException {
        try (MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "-Dmurmuration.node=n1",
                "-Dmurmuration.members.0=n1",
                "-Dmurmuration.addresses.n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.data-dir=" + data,
                "-Dmurmuration.ask-timeout=40s",
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.http.port=0"))) {
            Replica<Counters> counters = node.start(Group.of("counters", Counters.machine()));
            // These overlap, and begin before the group is ready.
            var overlapping = Stream.of("k", "\"k\"", "k", "\"k\"")
                    .map(key -> counters.ask(IdempotencyKeys.scoped("", key), new Counters.Add("n", 1)))
                    .toList();
            assertThat(overlapping)
                    .map(reply -> reply.toCompletableFuture().join())
                    .containsOnly(1L);
            port = HttpApi.of(node.system(), counters)
                    .command(Counters.Add.class)
                    .bind()
                    .port();

            requireOneKey(1, "\"2\"", "a", "\"a\"", "\"a\";v=1", "  \"a\" ");
            requireOneKey(1, "\"3\"", "\"b\\\\\"", "b\\");
            requireOneKey(1, "\"4\"", '"' + "c".repeat(256) + '"', "c".repeat(256));
            requireOneKey(1, "\"5\"", "\"\\\"a\\\"\"");
            requireOneKey(-6, "Negative[current=5]", "d");
            requireOneKey(1, "\"6\"", "\"a", "\"a");
            requireOneKey(-6, "Negative[current=5]", "\"d\"");
            requireOneKey(2, "key-reused", "\"a\"", "b\\");
            requireOneKey(1, "1 to 256 printable", "", '"' + "c".repeat(257) + '"');
            requireOneKey(1, "\"7\"", "\"e\";v=1", "e", "\"e\"", "\"e\";v=2");
        }
    }

    private void requireOneKey(long amount, String answer, String... headers) throws IOException {
        for (String header : headers) {
            Wire.Reply reply = Wire.post(port, "/add", Wire.add("n", amount), "Idempotency-Key: " + header);
            assertThat(reply.body()).as(header).contains(answer);
        }
    }
}
