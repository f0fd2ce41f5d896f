package io.murmuration.tool;

import static org.awaitility.Awaitility.await;

import io.murmuration.bootstrap.InstalledPrograms;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A real SeaweedFS that listens only on 127.0.0.1, and sends no telemetry. */
final class S3Server implements AutoCloseable {
    private static final List<String> SERVERS = List.of("s3", "master", "volume", "filer");

    private final List<Integer> ports = FreePorts.take(8);
    private final String secret = UUID.randomUUID().toString();
    private final Path log;
    private final Process process;

    /** Skips the test if the program is not installed, except in CI. */
    S3Server(Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                InstalledPrograms.find("weed").toString(),
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=16",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=identities.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (int at = 0; at < SERVERS.size(); at++) {
            command.add("-" + SERVERS.get(at) + ".port=" + ports.get(2 * at));
            command.add("-" + SERVERS.get(at) + ".port.grpc=" + ports.get(2 * at + 1));
        }
        Files.writeString(Files.createDirectory(directory).resolve("identities.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "test", "secretKey": "%s"}]}]}
                """.formatted(secret));
        this.log = directory.resolve("weed.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        this.process = builder.start();
    }

    void awaitListening() {
        await("the S3 server, whose log is " + log)
                .atMost(AdminNodes.LONG.multipliedBy(2))
                .failFast(() -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), ports.get(0)).close());
    }

    /** With an endpoint and static keys, rclone contacts no other host. */
    String rcloneConfiguration(String remote) {
        return """
                [%s]
                type = s3
                provider = SeaweedFS
                endpoint = http://127.0.0.1:%d
                env_auth = false
                access_key_id = test
                secret_access_key = %s
                """.formatted(remote, ports.get(0), secret);
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        // No option moves these Unix sockets.
        for (int at = 0; at < SERVERS.size(); at++) {
            Files.deleteIfExists(
                    Path.of("/tmp", "seaweedfs-" + SERVERS.get(at) + "-grpc-" + ports.get(2 * at + 1) + ".sock"));
        }
    }
}
