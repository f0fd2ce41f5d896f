package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real DNS server on 127.0.0.1 that knows only the records that it is given, and forwards nothing. */
final class Dnsmasq implements AutoCloseable {
    private final Path program = program();
    private final Path log;
    private final int port = FreePorts.take(1).get(0);
    private @Nullable Process process;

    /** Skips the test if dnsmasq is not installed, except in CI. */
    Dnsmasq(Path directory) {
        this.log = directory.resolve("dnsmasq.log");
    }

    private static Path program() {
        Optional<Path> found = Stream.of("/usr/sbin", "/usr/local/sbin", "/opt/homebrew/sbin", "/usr/bin")
                .map(directory -> Path.of(directory, "dnsmasq"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent() || "true".equals(System.getenv("CI")), "dnsmasq is not installed");
        return found.orElseThrow(() -> new AssertionError("CI must install dnsmasq."));
    }

    /** The options that make a node's DNS discovery ask this server and no other. */
    List<String> options() {
        return List.of(
                "-Dpekko.io.dns.async-dns.nameservers=[\"127.0.0.1:" + port + "\"]",
                "-Dpekko.io.dns.async-dns.search-domains=[]");
    }

    /** Replaces all records, given as options such as {@code --host-record=tally.test,127.0.0.2}. */
    void serve(List<String> records) throws IOException {
        close();
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--no-daemon",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--local=/#/",
                "--bind-interfaces",
                "--listen-address=127.0.0.1",
                "--port=" + port));
        command.addAll(records);
        Process started = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        process = started;
        await().atMost(TallyNodes.LONG)
                .until(() -> !started.isAlive() || Files.readString(log).contains("started"));
        assertThat(started.isAlive()).as(Files.readString(log)).isTrue();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
