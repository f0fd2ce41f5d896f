package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records the caller of a new group's first commands, without waiting until the group is ready. */
@Tag("slow")
final class FirstCallerTest {
    @Test
    void aCommandWaitsForTheActivation(@TempDir Path data) throws IOException {
        try (MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "-Dmurmuration.node=n1",
                "-Dmurmuration.members.0=n1",
                "-Dmurmuration.addresses.n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.data-dir=" + data,
                "-Dmurmuration.ask-timeout=40s",
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.http.port=0"))) {
            assertDeposits(node, node.start(Group.of("group", Wallets.machine())));
            assertDeposits(node, node.start(ShardedGroup.of("service", Wallets.machine(), new ShardSettings(2, 1))));
        }
    }

    private static void assertDeposits(MurmurationNode node, GroupClient client) throws IOException {
        try (HttpServer server = HttpApi.of(node.system(), client)
                .command(Wallets.Deposit.class)
                .bearerTokens(Optional::of)
                .recordingCallers()
                .bind()) {
            String ann = "Authorization: Bearer ann";
            Wire.Reply keyed = Wire.post(server.port(), "/deposit", "{\"wallet\":\"a\"}", ann, "Idempotency-Key: k");
            assertThat(keyed.summary()).isEqualTo("200 1");
            Wire.Reply plain = Wire.post(server.port(), "/deposit", "{\"wallet\":\"b\"}", ann);
            assertThat(plain.summary()).isEqualTo("200 1");
        }
    }
}
