package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.ElectionMessage;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests liveness connections against real local ports with no node behind them. */
final class LivenessActorTest {
    private static final Duration T = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int LONG_MILLIS = 60_000;

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));
    private final TestProbe<ElectionMessage> election = kit.createTestProbe();
    private volatile Optional<String> address = Optional.empty();
    private ServerSocket server;
    private ActorRef<LivenessActor.Message> liveness;

    @BeforeEach
    void start() throws IOException {
        server = listen(0);
        address = Optional.of("127.0.0.1:" + server.getLocalPort());
        liveness = kit.spawn(LivenessActor.create(node -> address, T));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        kit.shutdownTestKit();
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket listening = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        listening.setSoTimeout(LONG_MILLIS);
        return listening;
    }

    private void near(String... nodes) {
        liveness.tell(new LivenessActor.Near("bank", election.ref(), List.of(nodes)));
    }

    private void die(Socket connection) throws IOException {
        // As the kernel does: the port is closed before the connections are.
        server.close();
        connection.close();
    }

    @Test
    void repeatsTheDownHintWhileAClosedPeerRefusesConnections() throws IOException {
        near("n2");

        die(server.accept());

        for (int told = 0; told < 3; told++) {
            election.expectMessage(LONG, new ElectionMessage.Gone("n2"));
        }
    }

    @Test
    void aConnectTimeoutIsNoProofThatAProcessIsGone() throws IOException {
        server.close();
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server.setSoTimeout(LONG_MILLIS);
        address = Optional.of("127.0.0.1:" + server.getLocalPort());
        near("n2");
        Socket connection = server.accept();
        List<Socket> backlog = new ArrayList<>();
        try {
            assumeTrue(fillBacklog(backlog), "this kernel refuses connections when a backlog is full");

            connection.close();

            election.expectNoMessage(T.multipliedBy(5));
        } finally {
            for (Socket socket : backlog) {
                socket.close();
            }
        }
    }

    /** Connects until an attempt times out, as it does with an overloaded or partitioned node. */
    private boolean fillBacklog(List<Socket> backlog) throws IOException {
        while (backlog.size() < 200) {
            Socket socket = new Socket();
            backlog.add(socket);
            try {
                socket.connect(server.getLocalSocketAddress(), (int) T.toMillis());
            } catch (SocketTimeoutException full) {
                return true;
            } catch (ConnectException refused) {
                return false;
            }
        }
        return false;
    }

    @Test
    void tellsARefusalFromTheKernelsTimeoutInAnyLanguage() {
        Duration soon = Duration.ofMillis(3);

        assertThat(LivenessConnection.isRefusal(new ConnectException("Connection refused"), LONG))
                .isTrue();
        assertThat(LivenessConnection.isRefusal(new ConnectException("Verbindungsaufbau abgelehnt"), soon))
                .isTrue();
        assertThat(LivenessConnection.isRefusal(new ConnectException("Connection timed out"), soon))
                .isFalse();
        assertThat(LivenessConnection.isRefusal(new ConnectException("Die Wartezeit ist abgelaufen"), LONG))
                .isFalse();
        assertThat(LivenessConnection.isRefusal(new NoRouteToHostException("No route to host"), soon))
                .isFalse();
    }

    @Test
    void sendsNoDataAndGivesNoDownHintIfThePeerAcceptsAReconnect() throws IOException {
        near("n2");
        Socket first = server.accept();
        first.setSoTimeout((int) T.toMillis());
        assertThatThrownBy(() -> first.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

        first.close();
        Socket second = server.accept();

        election.expectNoMessage(T);
        die(second);
        election.expectMessage(LONG, new ElectionMessage.Gone("n2"));
    }

    @Test
    void nodeThatWasNeverReachedIsRetriedAndNotReportedDown() throws IOException {
        int port = server.getLocalPort();
        server.close();
        near("n2");

        election.expectNoMessage(T.multipliedBy(2));
        server = listen(port);

        die(server.accept());
        election.expectMessage(LONG, new ElectionMessage.Gone("n2"));
    }

    @Test
    void nodeOfUnknownAddressIsFoundWhenItIsKnown() throws IOException {
        Optional<String> later = address;
        address = Optional.empty();
        near("n2");

        election.expectNoMessage(T);
        address = later;

        die(server.accept());
        election.expectMessage(LONG, new ElectionMessage.Gone("n2"));
    }

    @Test
    void connectionIsClosedWhenNoGroupNeedsIt() throws IOException {
        near("n2");
        Socket connection = server.accept();
        connection.setSoTimeout(LONG_MILLIS);

        near();

        assertThat(connection.getInputStream().read()).isEqualTo(-1);
        server.close();
        election.expectNoMessage(T);
    }

    @Test
    void connectionIsClosedWhenTheElectionHasEnded() throws IOException {
        near("n2");
        Socket connection = server.accept();
        connection.setSoTimeout(LONG_MILLIS);

        election.stop();

        assertThat(connection.getInputStream().read()).isEqualTo(-1);
    }
}
