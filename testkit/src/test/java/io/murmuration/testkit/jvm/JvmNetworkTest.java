package io.murmuration.testkit.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JvmNetworkTest {
    private final List<String> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    private JvmNetwork network;

    @BeforeEach
    void addThreeNodes() {
        network = JvmNetwork.in(directory);
        List.of("a", "b", "c").forEach(this::add);
    }

    @Test
    void faultsAddUpAndHealingANodeLeavesTheOthers() {
        network.block("a", "b");
        network.partition(List.of("c"));
        assertThat(blocked()).containsExactly("ab", "ac", "bc", "ca", "cb");

        network.heal("a");
        assertThat(blocked()).containsExactly("bc", "cb");
        network.heal();
        assertThat(blocked()).isEmpty();
    }

    @Test
    void anIsolatedNodeStaysSoWhenAnotherIsHealed() {
        network.isolate("a");
        network.isolate("b");

        network.heal("a");

        assertThat(blocked()).containsExactly("ab", "ba", "bc", "cb");
    }

    @Test
    void laterNodesJoinTheRestAndInheritTheCommonDelay() {
        network.partition(List.of("a", "b"));
        network.isolate("c");
        network.delay(Duration.ofNanos(5));
        network.heal("b");

        add("d");
        add("e");

        assertThat(blocked()).filteredOn(pair -> pair.contains("d")).containsExactly("ad", "cd", "da", "dc");
        NetworkRules rules = new NetworkRulesFile(directory).read();
        assertThat(rules.delayNanos(rules.id("d"), rules.id("e"))).isEqualTo(5);
        assertThat(rules.delayNanos(rules.id("e"), rules.id("a"))).isEqualTo(5);
        assertThat(rules.delayNanos(rules.id("e"), rules.id("b"))).isZero();
    }

    @Test
    void badInputIsRefusedAndChangesNothing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.partition(List.of("a", "x")))
                .withMessage("The network has no node \"x\"; use one of [a, b, c].");
        assertThatIllegalArgumentException().isThrownBy(() -> network.isolate("x"));
        assertThatIllegalArgumentException().isThrownBy(() -> network.heal("x"));
        assertThatIllegalArgumentException().isThrownBy(() -> network.partition(List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> network.block("a", "a"));
        assertThatIllegalArgumentException().isThrownBy(() -> network.exempt(0));
        assertThatIllegalArgumentException().isThrownBy(() -> network.delay("a", "b", Duration.ofDays(1_000_000)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.delay(Duration.ofMillis(-1)))
                .withMessage("The delay is PT-0.001S; use a delay from zero to one hour.");
        assertThatIllegalStateException()
                .isThrownBy(() -> JvmNetwork.in(directory.resolve("a=b")).jvmOptions("a"))
                .withMessageContaining("Choose another directory");
        assertThat(blocked()).isEmpty();
    }

    @Test
    void aDirectoryHasOneRelayWhichEndsWhenItIsDeleted() throws IOException {
        assertThat(JvmNetwork.in(directory).jvmOptions("a")).isEqualTo(network.jvmOptions("a"));
        int port = Relay.of(directory.toRealPath()).port();
        assertThat(listens(port)).isTrue();

        Files.delete(directory.resolve("changes"));

        await().atMost(Duration.ofSeconds(30)).until(() -> !listens(port));
    }

    private static boolean listens(int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(RelayClient.loopback(port));
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }

    private void add(String node) {
        nodes.add(node);
        network.add(node);
    }

    /** As another process would see them. */
    private List<String> blocked() {
        JvmNetwork other = JvmNetwork.in(directory);
        return nodes.stream()
                .flatMap(from ->
                        nodes.stream().filter(to -> other.isBlocked(from, to)).map(to -> from + to))
                .toList();
    }
}
