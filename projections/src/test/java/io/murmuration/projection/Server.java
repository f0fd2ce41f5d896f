package io.murmuration.projection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A server process on loopback that a test can stop and start again. */
final class Server implements AutoCloseable {
    final int port;
    private final Path folder;
    private final List<String> command;
    private final String signal;
    private final Thread hook = new Thread(this::stop);
    private Process process;

    private Server(int port, Path folder, List<String> command, String signal) throws IOException {
        this.port = port;
        this.folder = folder;
        this.command = command;
        this.signal = signal;
        Runtime.getRuntime().addShutdownHook(hook);
        start();
    }

    static Server postgres() throws IOException {
        String initdb = Nodes.run(
                        0,
                        List.of(
                                "sh",
                                "-c",
                                "(command -v initdb; ls /usr/lib/postgresql/*/bin/initdb | sort -V)"
                                        + " 2>/dev/null | tail -n 1"))
                .strip();
        assumeFalse(initdb.isEmpty(), "PostgreSQL is not installed.");
        Path folder = Files.createTempDirectory(Path.of("/tmp"), "postgres");
        int port = FreePorts.take(1).get(0);
        List<String> user = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            Nodes.run(0, List.of("chown", "nobody", folder.toString()));
            user.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        String data = folder.resolve("data").toString();
        Nodes.run(
                0,
                Stream.concat(
                                user.stream(),
                                Stream.of(
                                        initdb,
                                        "-D",
                                        data,
                                        "-U",
                                        "test",
                                        "-A",
                                        "trust",
                                        "-E",
                                        "UTF8",
                                        "--locale=C",
                                        "-N"))
                        .toList());
        user.addAll(List.of(
                Path.of(initdb).resolveSibling("postgres").toString(),
                "-D",
                data,
                "-h",
                "127.0.0.1",
                "-p",
                String.valueOf(port),
                "-k",
                ""));
        return new Server(port, folder, user, "QUIT");
    }

    /** Further settings override the usual ones, and may use {@code ${port}}. */
    static Server kafka(String... more) throws IOException {
        Path folder = Files.createTempDirectory("kafka");
        List<Integer> ports = FreePorts.take(2);
        String settings = Files.writeString(folder.resolve("server.properties"), """
    process.roles=broker,controller
    node.id=1
    listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
    controller.listener.names=CONTROLLER
    controller.quorum.voters=1@127.0.0.1:%2$d
    log.dirs=%3$s/data
    num.partitions=3
    transaction.state.log.num.partitions=1
    transaction.state.log.replication.factor=1
    transaction.state.log.min.isr=1
    log.cleaner.dedupe.buffer.size=2097152
    %4$s
    """.formatted(
                        ports.get(0),
                        ports.get(1),
                        folder,
                        String.join("\n", more).replace("${port}", ports.get(0).toString())))
                .toString();
        Nodes.run(0, Nodes.java("kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qk", "-c", settings));
        return new Server(ports.get(0), folder, Nodes.java("kafka.Kafka", settings), "KILL");
    }

    void start() throws IOException {
        Path log = folder.resolve("log");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await().atMost(Nodes.LONG).ignoreException(ConnectException.class).until(() -> {
            if (!process.isAlive()) {
                throw new IllegalStateException(Files.readString(log));
            }
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            }
        });
    }

    /** Ends it like a crash. */
    void stop() {
        try {
            if (process.isAlive()) {
                Nodes.run(0, List.of("sh", "-c", "kill -s " + signal + " " + process.pid()));
                Nodes.join(process.onExit());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        Runtime.getRuntime().removeShutdownHook(hook);
        stop();
        Nodes.run(0, List.of("rm", "-r", folder.toString()));
    }
}
