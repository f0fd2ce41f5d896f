package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with 256 MB, and nearly as many callers as it accepts, who send at once and read only the status. */
@Tag("slow")
final class SmallHeapIT {
    private static final int CALLERS = 1_400;
    private static final int SIZE = 200_000;
    private static final Duration LONG = Duration.ofMinutes(2);

    record Edit(String padding) implements Command<Integer> {}

    /** Its answer is mutable, so each waiter gets a copy. */
    record Text(int reader) implements Query<List<String>> {}

    /** The node. It takes the port, and ends with its standard input. */
    public static void main(String[] arguments) throws IOException {
        Replica<Integer> board = TestNode.NODE.start(Group.of(
                "board",
                StateMachine.startingFrom(0)
                        .on(Edit.class, (edition, edit, meta) -> Applied.of(edition + 1, edition))
                        .answering(Text.class, (edition, text) -> new ArrayList<>(List.of(edition + "x".repeat(SIZE))))
                        .covering(Edit.class, Text.class)));
        TestNode.empty(board, "port = " + arguments[0])
                .command(Edit.class)
                .query(Text.class)
                .bind();
        Runtime.getRuntime().halt(System.in.read());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/text/events?reader=0",
                "/text/events?reader=N",
                "/text?reader=0&wait=1",
                "/text?reader=N",
                "/edit"
            })
    void theNodeKeepsServing(String path, @TempDir Path folder) throws IOException {
        int port = FreePorts.take(1).get(0);
        Process node = start(port, folder.resolve("log"));
        List<Socket> callers = new ArrayList<>();
        try {
            awaitServing(port);
            String body = path.equals("/edit") ? "{\"padding\":\"" + "x".repeat(120_000) + "\"}" : "";
            for (int n = 0; n < CALLERS; n++) {
                Socket caller = new Socket();
                callers.add(caller);
                caller.setReceiveBufferSize(4_096);
                caller.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                new Wire(caller).send(body.isEmpty() ? "GET" : "POST", path.replace("N", "" + n), body);
            }
            assertThat(callers.stream().map(SmallHeapIT::status)).contains("HTTP/1.1 200");
            for (int edition = 0; edition < 3; edition++) {
                awaitServing(port);
            }
        } finally {
            node.destroyForcibly();
            for (Socket caller : callers) {
                caller.close();
            }
            assertThat(Files.readAllLines(folder.resolve("log")))
                    .filteredOn(line -> line.contains("OutOfMemoryError"))
                    .isEmpty();
        }
    }

    private static String status(Socket caller) {
        try {
            caller.setSoTimeout((int) LONG.toMillis());
            return new String(caller.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        } catch (SocketTimeoutException silent) {
            throw new AssertionError("A caller got no response.", silent);
        } catch (IOException evicted) {
            return evicted.toString();
        }
    }

    private static void awaitServing(int port) {
        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> Wire.post(port, "/edit", "{\"padding\":\"\"}").status() == 200);
        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> Wire.get(port, "/text?reader=0").body().length() > SIZE);
    }

    private static Process start(int port, Path log) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        // On loopback, the kernel would otherwise take each whole response.
                        "-Dpekko.http.server.socket-options.so-send-buffer-size=16384",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapIT.class.getName(),
                        String.valueOf(port))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }
}
